// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_REQUEST;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION;

import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RejectedRequestException;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.TopicAccess;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.AlterTopicsRequest;
import io.tidemark.v1.AlterTopicsResponse;
import io.tidemark.v1.CreateTopicInStateRequest;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.CreateTopicResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Creates topics in a state, and changes states, holds and names. See {@link AdminRequests}. */
public final class TopicStateRequests {
    private static final int TOPICS_MAX = 1_000;
    private static final int REQUEST_MAX_BYTES = 512 << 10;

    private final AdminBackend backend;
    private final TopicRequests topics;
    private final TopicCreation creation;

    /** Creates the operations of one broker. */
    public TopicStateRequests(AdminBackend backend) {
        this.backend = backend;
        this.topics = new TopicRequests(backend);
        this.creation = new TopicCreation(backend);
    }

    /** Creates a topic that has a status from the start. */
    public CompletionStage<CreateTopicResponse> createTopicInState(
            RequestContext context, CreateTopicInStateRequest request) {
        ControlLimits.check(request.getStatus().getSerializedSize(), REQUEST_MAX_BYTES, "bytes of status");
        TopicStatus status = request.getStatus();
        authorizeMirroring(context, status.getState());
        // A restore records its source, which no link acts on.
        boolean restore = status.getState() == TopicState.TOPIC_STATE_RESTORING;
        if (MirrorLinks.isLinkOwner(status.getOwner()) || (status.getOriginsCount() > 0 && !restore)) {
            requireClusterAlter(context);
        }
        UUID token = request.getRetryToken().isEmpty() ? UUID.randomUUID() : Uuids.of(request.getRetryToken());
        if (token.equals(Uuids.NONE)) {
            throw RejectedRequestException.invalid(
                    "INVALID_RETRY_TOKEN", "retry_token must have 16 bytes, not all zero");
        }
        // Half of the id identifies a retry. The rest is fresh, since an offline broker may hold the log of a purged
        // id.
        long mark = UUID.nameUUIDFromBytes(token.toString().getBytes(StandardCharsets.UTF_8))
                .getMostSignificantBits();
        UUID id = new UUID(mark, UUID.randomUUID().getLeastSignificantBits());
        // A backup holds the controller's mark of its source, which says nothing about a new topic.
        CreateTopicRequest topic = request.getTopic().toBuilder()
                .removeConfigs(TopicConfigs.DURABILITY_SWITCHED)
                .build();
        return topics.createTopic(
                context,
                request,
                topic,
                backend::kafkaConfigProblems,
                () -> new TopicStateCommands.Create(withDefaults(topic, id), request.getStatus(), 0),
                answer -> acceptRetry(answer, request.getTopic().getName(), mark));
    }

    private CompletionStage<CommandAnswer> acceptRetry(CommandAnswer answer, String name, long mark) {
        if (answer.error() != ErrorCode.ERROR_CODE_TOPIC_ALREADY_EXISTS) {
            return CompletableFuture.completedFuture(answer);
        }
        return backend.progress().reached(answer.index()).thenApply(image -> {
            UUID id = image.topicIds().get(name);
            return id != null && id.getMostSignificantBits() == mark
                    ? new CommandAnswer(ErrorCode.ERROR_CODE_UNSPECIFIED, "", answer.index(), -1, id, List.of(), -1)
                    : answer;
        });
    }

    /** Completes a request with this broker's defaults, such as the replication factor. Its configs follow Kafka's rules. */
    public ClusterCommand.CreateTopic withDefaults(CreateTopicRequest request, UUID topicId) {
        return creation.toKafkaCommand(request, topicId);
    }

    /** Changes topics, all or none. Besides Alter, each change needs the permissions for its effect. */
    public CompletionStage<AlterTopicsResponse> alterTopics(RequestContext context, AlterTopicsRequest request) {
        ControlLimits.check(request.getTopicsCount(), TOPICS_MAX, "topics");
        ControlLimits.check(request.getSerializedSize(), REQUEST_MAX_BYTES, "bytes");
        return alter(context, request).thenApply(answer -> AlterTopicsResponse.newBuilder()
                .setError(answer.error())
                .setErrorMessage(answer.message())
                .build());
    }

    private CompletionStage<CommandAnswer> alter(RequestContext context, AlterTopicsRequest request) {
        List<TopicAlteration> alterations = request.getTopicsList();
        Authorizer authorizer = backend.authorizer();
        ClusterImage image = backend.metadata().image();
        if (alterations.isEmpty()) {
            authorizer.require(context, Permission.CLUSTER_DESCRIBE, Authorizer.CLUSTER);
        }
        List<String> names = new ArrayList<>();
        for (TopicAlteration alteration : alterations) {
            UUID id = Uuids.of(alteration.getTopicId());
            TopicImage topic = image.topics().get(id);
            if (topic == null || authorizer.check(context, Permission.TOPIC_DESCRIBE, topic.name()) != null) {
                long brokerEpoch = backend.identity().brokerEpoch();
                boolean starting = brokerEpoch < 0 || image.index() < brokerEpoch;
                return AdminBackend.refuse(
                        starting ? ERROR_CODE_QUORUM_UNAVAILABLE : ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION,
                        "no topic with id " + id);
            }
            authorize(context, topic, alteration);
            names.add(topic.name());
            if (TopicAccess.isInternal(topic.name()) || TopicAccess.isInternal(alteration.getNewName())) {
                return AdminBackend.refuse(
                        ERROR_CODE_INVALID_REQUEST,
                        "the name and state of an internal topic cannot be changed or taken over");
            }
        }
        return backend.submit(new TopicStateCommands.Alter(alterations)).whenComplete((answer, failure) -> {
            if (!names.isEmpty()) {
                ErrorCode outcome = failure == null ? answer.error() : ErrorCode.ERROR_CODE_UNKNOWN_SERVER_ERROR;
                authorizer.audit().changedTopics(context, "AlterTopics", request, outcome, names);
            }
        });
    }

    private void authorize(RequestContext context, TopicImage topic, TopicAlteration alteration) {
        Authorizer authorizer = backend.authorizer();
        authorizer.require(context, Permission.TOPIC_ALTER, topic.name());
        authorizeMirroring(context, topic.state());
        authorizeMirroring(context, alteration.getState());
        String owner = topic.status().getOwner();
        boolean changesLink = alteration.hasOwner()
                && !alteration.getOwner().equals(owner)
                && (MirrorLinks.isLinkOwner(owner) || MirrorLinks.isLinkOwner(alteration.getOwner()));
        if (changesLink || alteration.getOriginsCount() > 0) {
            requireClusterAlter(context);
        }
        if (topic.status().getCleanupHeld() && alteration.hasCleanupHeld() && !alteration.getCleanupHeld()) {
            // Retention and compaction then remove the records that the hold has kept.
            authorizer.require(context, Permission.TOPIC_DELETE, topic.name());
        }
        if (alteration.hasNewName()) {
            authorizeRename(authorizer, context, topic.name(), alteration.getNewName());
        }
    }

    /** A rename must give nobody more than a copy and a deletion would. */
    static void authorizeRename(Authorizer authorizer, RequestContext context, String name, String newName) {
        authorizer.require(context, Permission.TOPIC_READ, name);
        authorizer.require(context, Permission.TOPIC_DELETE, name);
        authorizer.require(context, Permission.TOPIC_CREATE, newName);
        authorizer.require(context, Permission.TOPIC_WRITE, newName);
    }

    /** A link uses its own credentials on the origins of the topics that it owns. */
    private void requireClusterAlter(RequestContext context) {
        backend.authorizer().require(context, Permission.CLUSTER_ALTER, Authorizer.CLUSTER);
    }

    /** A mirror topic receives whichever source topic its status names, read with the link's credentials. */
    private void authorizeMirroring(RequestContext context, TopicState state) {
        if (state == TopicState.TOPIC_STATE_MIRROR || state == TopicState.TOPIC_STATE_PROMOTING) {
            requireClusterAlter(context);
        }
    }
}
