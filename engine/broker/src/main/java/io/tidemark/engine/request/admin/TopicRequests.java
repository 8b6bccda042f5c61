// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

import com.google.protobuf.Message;
import io.tidemark.engine.log.DiskHeadroom;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.PartitionRef;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RejectedRequestException;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.TopicAccess;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.control.ConfigNotes;
import io.tidemark.metadata.control.RackSpread;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ControllerTerms;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.Lifetimes;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.CreatePartitionsRequest;
import io.tidemark.v1.CreatePartitionsResponse;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.CreateTopicResponse;
import io.tidemark.v1.DeleteTopicRequest;
import io.tidemark.v1.DeleteTopicResponse;
import io.tidemark.v1.DescribeTopicsRequest;
import io.tidemark.v1.DescribeTopicsResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ListTopicsRequest;
import io.tidemark.v1.ListTopicsResponse;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.UndeleteTopicRequest;
import io.tidemark.v1.UndeleteTopicResponse;
import io.tidemark.wire.TopicStates;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Creates, lists and deletes topics. See {@link AdminRequests}. */
public final class TopicRequests {
    private final AdminBackend backend;
    private final Authorizer authorizer;
    private final TopicAccess topics;
    private final TopicCreation creation;

    TopicRequests(AdminBackend backend) {
        this.backend = backend;
        this.authorizer = backend.authorizer();
        this.topics = new TopicAccess(backend.metadata()::image, authorizer);
        this.creation = new TopicCreation(backend);
    }

    /** Creates a topic, or only validates the request. */
    public CompletionStage<CreateTopicResponse> createTopic(RequestContext context, CreateTopicRequest request) {
        return createTopic(
                context,
                request,
                request,
                configs -> backend.nativeConfigs(configs).problems(),
                () -> creation.toCommand(request),
                CompletableFuture::completedFuture);
    }

    /** As {@link #createTopic(RequestContext, CreateTopicRequest)}, with the configs that Kafka accepts. */
    public CompletionStage<CreateTopicResponse> createKafkaTopic(RequestContext context, CreateTopicRequest request) {
        return createTopic(
                context,
                request,
                request,
                backend::kafkaConfigProblems,
                () -> creation.toKafkaCommand(request, UUID.randomUUID()),
                CompletableFuture::completedFuture);
    }

    CompletionStage<CreateTopicResponse> createTopic(
            RequestContext context,
            Message audited,
            CreateTopicRequest request,
            Function<Map<String, String>, List<String>> configProblems,
            Supplier<ClusterCommand> command,
            Function<CommandAnswer, CompletionStage<CommandAnswer>> revise) {
        authorizer.require(context, Permission.TOPIC_CREATE, request.getName());
        TopicAccess.requireUnmoved(context, backend.metadata().image(), Stream.of(request.getName()));
        ControlLimits.check(request.getConfigsCount(), ControlLimits.CONFIGS_MAX, "configs");
        return backend.audited(
                        context,
                        audited,
                        create(context, request, configProblems.apply(request.getConfigsMap()), command)
                                .thenCompose(revise),
                        request.getValidateOnly())
                .thenApply(answer -> {
                    CreateTopicResponse.Builder response = CreateTopicResponse.newBuilder()
                            .setError(answer.error())
                            .setErrorMessage(answer.message());
                    UUID topicId = answer.topicId();
                    TopicImage topic = topicId == null
                            ? null
                            : backend.metadata().image().topics().get(topicId);
                    if (answer.isOk() && topic != null) {
                        response.setTopic(Descriptions.of(topic));
                    }
                    return response.build();
                });
    }

    private CompletionStage<CommandAnswer> create(
            RequestContext context,
            CreateTopicRequest request,
            List<String> problems,
            Supplier<ClusterCommand> command) {
        if (TopicAccess.isInternal(request.getName())) {
            return AdminBackend.refuse(
                    ErrorCode.ERROR_CODE_INVALID_TOPIC_NAME,
                    request.getName() + " is an internal topic, which is created on first use");
        }
        if (!problems.isEmpty()) {
            return ConfigRequests.refuse(problems);
        }
        boolean grows = request.getReplicationFactor() == 0 && request.getAssignmentCount() == 0;
        return request.getValidateOnly()
                ? backend.add(context, command.get(), grows, true)
                : backend.starting().settled().thenCompose(unused -> backend.add(context, command.get(), grows, false));
    }

    /** The partition count, replication factor and configs that a valid request results in. Its topic id is zero. */
    public ClusterCommand.CreateTopic withDefaults(CreateTopicRequest request) {
        return creation.toCommand(request, new UUID(0, 0));
    }

    /** Deletes a topic, named by name or id. */
    public CompletionStage<DeleteTopicResponse> deleteTopic(RequestContext context, DeleteTopicRequest request) {
        TopicAccess.Resolved target = topics.resolve(
                context,
                Permission.TOPIC_DELETE,
                new PartitionRef(request.getName(), request.getTopicId(), 0),
                request.hasGraceMs());
        if (target.error() == ErrorCode.ERROR_CODE_NOT_AUTHORIZED) {
            throw RejectedRequestException.denied(target.message());
        }
        TopicImage topic = target.topic();
        TopicAccess.requireUnmoved(
                context, backend.metadata().image(), Stream.of(topic == null ? request.getName() : topic.name()));
        CompletionStage<CommandAnswer> done =
                topic == null ? AdminBackend.refuse(target.error(), target.message()) : delete(context, request, topic);
        return done.thenApply(answer -> DeleteTopicResponse.newBuilder()
                .setError(answer.error())
                .setErrorMessage(answer.message())
                .build());
    }

    private CompletionStage<CommandAnswer> delete(
            RequestContext context, DeleteTopicRequest request, TopicImage topic) {
        Long graceMs = request.hasGraceMs() ? Long.valueOf(request.getGraceMs()) : backend.deleteGraceMs(topic);
        CompletionStage<CommandAnswer> done = deletesTopics()
                ? backend.submit(new ClusterCommand.DeleteTopic(topic.topicId(), graceMs))
                : AdminBackend.refuse(
                        ErrorCode.ERROR_CODE_INVALID_REQUEST,
                        "topic deletion is disabled: broker "
                                + backend.identity().brokerId()
                                + " has delete.topic.enable=false; restart the brokers without it");
        return backend.audited(
                context, request.toBuilder().setName(topic.name()).build(), done, false);
    }

    /** The node's {@code delete.topic.enable}. If false, a deletion fails as an invalid request. */
    public boolean deletesTopics() {
        return backend.deletesTopics();
    }

    /** Restores a deleted topic during its grace period. */
    public CompletionStage<UndeleteTopicResponse> undeleteTopic(RequestContext context, UndeleteTopicRequest request) {
        if (request.getTopicId().isEmpty()) {
            authorizer.require(context, Permission.TOPIC_CREATE, request.getName());
        }
        return undelete(context, request).thenApply(answer -> UndeleteTopicResponse.newBuilder()
                .setError(answer.error())
                .setErrorMessage(answer.message())
                .build());
    }

    private CompletionStage<CommandAnswer> undelete(RequestContext context, UndeleteTopicRequest request) {
        ClusterImage image = backend.metadata().image();
        List<TopicImage> found = TopicChanges.deleted(image, request.getName(), request.getTopicId());
        if (found.isEmpty()
                || authorizer.check(
                                context, Permission.TOPIC_CREATE, found.get(0).name())
                        != null) {
            return AdminBackend.refuse(
                    ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION,
                    "no such deleted topic; a topic can be restored only within its delete.grace.ms");
        }
        if (found.size() > 1) {
            return AdminBackend.refuse(
                    ErrorCode.ERROR_CODE_INVALID_REQUEST,
                    found.size() + " deleted topics are named " + request.getName()
                            + "; list the deleted topics, and choose one by its id");
        }
        TopicImage topic = found.get(0);
        String newName = request.getNewName().equals(topic.name()) ? "" : request.getNewName();
        if (!newName.isEmpty()) {
            TopicStateRequests.authorizeRename(authorizer, context, topic.name(), newName);
            if (image.featureLevel() < FeatureLevel.SAFE_DEFAULTS
                    || TopicAccess.isInternal(topic.name())
                    || TopicAccess.isInternal(newName)) {
                return AdminBackend.refuse(
                        ErrorCode.ERROR_CODE_INVALID_REQUEST,
                        "topic " + topic.name() + " cannot be restored as " + newName
                                + ": one of the names is internal, or an upgrade is unfinished; if its own name is taken,"
                                + " rename that topic first");
            }
        }
        ClusterCommand command = new ClusterCommand.UndeleteTopic(topic.topicId(), newName);
        return backend.audited(
                context,
                request.toBuilder().setName(topic.name()).build(),
                image.featureLevel() < FeatureLevel.SAFE_DEFAULTS
                        ? backend.submit(command)
                        : backend.add(context, command, false, false),
                false);
    }

    /** Adds partitions to a topic. */
    public CompletionStage<CreatePartitionsResponse> createPartitions(
            RequestContext context, CreatePartitionsRequest request) {
        return createPartitions(context, request, false);
    }

    /** Adds partitions to a topic, or only validates the request. */
    public CompletionStage<CreatePartitionsResponse> createPartitions(
            RequestContext context, CreatePartitionsRequest request, boolean validateOnly) {
        authorizer.require(context, Permission.TOPIC_ALTER, request.getTopic());
        TopicAccess.requireUnmoved(context, backend.metadata().image(), Stream.of(request.getTopic()));
        return backend.audited(context, request, addPartitions(context, request, validateOnly), validateOnly)
                .thenApply(answer -> CreatePartitionsResponse.newBuilder()
                        .setError(answer.error())
                        .setErrorMessage(answer.message())
                        .build());
    }

    private CompletionStage<CommandAnswer> addPartitions(
            RequestContext context, CreatePartitionsRequest request, boolean validateOnly) {
        if (TopicAccess.isInternal(request.getTopic())) {
            return AdminBackend.refuse(
                    ErrorCode.ERROR_CODE_INVALID_REQUEST,
                    "cannot add partitions to " + request.getTopic() + ": its coordinators would lose their state");
        }
        ClusterImage image = backend.metadata().image();
        TopicImage topic = image.topic(request.getTopic());
        if (topic != null && topic.state() != TopicState.TOPIC_STATE_WRITABLE) {
            return AdminBackend.refuse(
                    ErrorCode.ERROR_CODE_INVALID_REQUEST,
                    "topic " + topic.name() + " is in state " + TopicStates.label(topic.state())
                            + "; partitions can be added only where the topic is writable");
        }
        return topic == null
                ? AdminBackend.noSuchTopic(request.getTopic())
                : backend.add(context, TopicChanges.addPartitions(image, request), false, validateOnly);
    }

    /** Lists the live or the restorable topics that the caller may describe. */
    public ListTopicsResponse listTopics(RequestContext context, ListTopicsRequest request) {
        if (backend.isStarting()) {
            return ListTopicsResponse.newBuilder()
                    .setError(ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE)
                    .build();
        }
        ClusterImage image = backend.metadata().image();
        if (request.hasHistorySince()) {
            return ListTopicsResponse.newBuilder()
                    .setHistory(new ControllerTerms(image).since(request.getHistorySince()))
                    .build();
        }
        if (request.hasLifetimesSinceMs()) {
            return ListTopicsResponse.newBuilder()
                    .setLifetimes(
                            Lifetimes.since(image, request.getLifetimesSinceMs(), name -> isVisible(context, name)))
                    .build();
        }
        Stream<TopicImage> listed = request.getDeleted()
                ? TopicChanges.deleted(image).stream()
                : image.topicIds().values().stream()
                        .map(id -> Objects.requireNonNull(image.topics().get(id)));
        return ListTopicsResponse.newBuilder()
                .addAllTopics(listed.filter(topic -> isVisible(context, topic.name()))
                        .map(Descriptions::listing)
                        .toList())
                .build();
    }

    /** Describes the named topics, or all that the caller may describe. */
    public DescribeTopicsResponse describeTopics(RequestContext context, DescribeTopicsRequest request) {
        ControlLimits.check(request.getNamesCount(), ControlLimits.ENTRIES_MAX, "topics");
        if (request.getNamesCount() == 0 && backend.isStarting()) {
            return DescribeTopicsResponse.newBuilder()
                    .addTopics(Descriptions.notKnownYet(""))
                    .build();
        }
        ClusterImage image = backend.metadata().image();
        List<String> names = request.getNamesCount() > 0
                ? request.getNamesList()
                : image.topicIds().keySet().stream()
                        .filter(name -> isVisible(context, name))
                        .toList();
        List<PartitionKey> rackBroken = RackSpread.broken(image);
        DescribeTopicsResponse.Builder response =
                DescribeTopicsResponse.newBuilder().setMetadataIndex(image.index());
        ConfigNotes.BrokerLimits limits = new ConfigNotes.BrokerLimits(
                backend.identity().brokerId(),
                backend.maxMessageBytes(),
                DiskHeadroom.segmentLimitBytes(backend.diskTotalBytes().getAsLong()));
        Set<String> seen = new HashSet<>();
        long repeated = 0;
        for (String name : names) {
            TopicImage topic = image.topic(name);
            if (request.getNamesCount() > 0 && topics.check(context, Permission.TOPIC_DESCRIBE, name) != null) {
                response.addTopics(
                        TopicDescription.newBuilder().setName(name).setError(ErrorCode.ERROR_CODE_NOT_AUTHORIZED));
            } else if (topic == null) {
                response.addTopics(Descriptions.withMove(absent(name, image), image, context.network()));
            } else {
                repeated += seen.add(name) ? 0 : topic.partitions().size();
                ControlLimits.check(repeated, ControlLimits.ENTRIES_MAX, "partitions in repeated topics");
                var described = Descriptions.of(topic, rackBroken, ConfigNotes.of(topic, image, limits));
                response.addTopics(Descriptions.withMove(
                        Descriptions.withTiers(described, topic, image), image, context.network()));
            }
        }
        return response.build();
    }

    private boolean isVisible(RequestContext context, String topic) {
        return authorizer.allows(context, Permission.TOPIC_DESCRIBE, topic);
    }

    /** Until the image contains this broker's registration, it may be too old to prove that a topic does not exist. */
    private TopicDescription absent(String name, ClusterImage image) {
        long brokerEpoch = backend.identity().brokerEpoch();
        return brokerEpoch >= 0 && image.index() >= brokerEpoch
                ? Descriptions.unknown(name)
                : Descriptions.notKnownYet(name);
    }
}
