// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

import static io.tidemark.v1.RetractionChange.RETRACTION_CHANGE_COPY;

import com.google.protobuf.ByteString;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RejectedRequestException;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.TopicAccess;
import io.tidemark.metadata.command.AlterRetractions;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.control.ClusterController;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.ChangeRetractions;
import io.tidemark.v1.ChangeRetractionsRequest;
import io.tidemark.v1.ChangeRetractionsResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ListRetractionsRequest;
import io.tidemark.v1.ListRetractionsResponse;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import io.tidemark.v1.TopicState;
import io.tidemark.wire.RetractedSpans;
import io.tidemark.wire.SpanOffsets;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Lists and changes retractions. Thread-safe. A request that is malformed or not permitted throws {@link RejectedRequestException}. */
public final class RetractionRequests {
    private static final int LISTED_TOPICS_MAX = 10_000;
    private static final int PAGE_BYTES = 1 << 20;

    private final AdminBackend backend;
    private final Authorizer authorizer;

    public RetractionRequests(AdminBackend backend) {
        this.backend = backend;
        this.authorizer = backend.authorizer();
    }

    /** The retractions of the topics that the caller may describe. */
    public ListRetractionsResponse list(RequestContext context, ListRetractionsRequest request) {
        ControlLimits.check(request.getTopicIdsCount(), LISTED_TOPICS_MAX, "topics");
        ClusterImage image = backend.metadata().image();
        ListRetractionsResponse.Builder response = ListRetractionsResponse.newBuilder();
        // An image from before this node started would make retractions look absent.
        if (!authorizer.isReady() || image.clusterId().isEmpty()) {
            return response.setError(ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE).build();
        }
        Set<ByteString> wanted = Set.copyOf(request.getTopicIdsList());
        long bytes = 0;
        for (Map.Entry<String, Retraction> entry : rows(image, request).entrySet()) {
            Retraction row = entry.getValue();
            boolean isWanted =
                    (wanted.isEmpty() || wanted.contains(row.getTopicId())) && row.getFormat() <= request.getFormat();
            TopicImage topic = image.topics().get(Uuids.of(row.getTopicId()));
            String name = topic == null ? row.getTopic() : topic.name();
            if (!isWanted || !authorizer.allows(context, Permission.TOPIC_DESCRIBE, name)) {
                continue;
            } else if (bytes >= PAGE_BYTES) {
                response.setNextPage(entry.getKey());
                break;
            }
            Retraction.Builder listed = row.toBuilder().setTopic(name);
            Retraction shown = (request.getWithoutSpans() ? withoutSpans(listed) : listed).build();
            response.addRetractions(shown);
            bytes += shown.getSerializedSize();
        }
        return response.setMetadataIndex(image.index())
                .setSupported(true)
                .setFormat(Retractions.format(image))
                .build();
    }

    /** The origins stay, by which the proof of an erasure finds the copies of a purged topic. */
    private static Retraction.Builder withoutSpans(Retraction.Builder row) {
        if (row.hasSearch()) {
            row.getSearchBuilder().clearPartitions();
        }
        return row.clearSpans();
    }

    /** From the requested page on. */
    private static Map<String, Retraction> rows(ClusterImage image, ListRetractionsRequest request) {
        Map<String, Retraction> live = image.rows(Retractions.TABLE).tailMap(request.getPage(), true);
        if (!request.getWithRetired()) {
            return live;
        }
        Map<String, Retraction> all =
                new TreeMap<>(image.rows(Retractions.RETIRED).tailMap(request.getPage(), true));
        all.putAll(live);
        return all;
    }

    /** Applies a change, or only checks it. */
    public CompletionStage<ChangeRetractionsResponse> change(RequestContext context, ChangeRetractionsRequest request) {
        ControlLimits.check(request.getRetractionsCount(), RetractedSpans.TOPICS_MAX, "retractions");
        ControlLimits.check(request.getSerializedSize(), RetractedSpans.REQUEST_MAX_BYTES, "bytes");
        if (request.getRetractionsCount() == 0) {
            throw RejectedRequestException.invalid("NO_RETRACTIONS", "the request has no retraction");
        }
        if (request.getChange() == RetractionChange.RETRACTION_CHANGE_COPY_PARTS) {
            throw RejectedRequestException.invalid("BROKERS_ONLY", "only a broker copies the parts of retractions");
        }
        if (!SpanOffsets.areWellFormed(request.getRetractionsList())) {
            throw RejectedRequestException.invalid(
                    "MALFORMED_BITMAP",
                    "a span's offsets must be a portable Roaring bitmap, and its range must not cross a multiple of 2^32");
        }
        return submit(context, request).thenApply(answer -> ChangeRetractionsResponse.newBuilder()
                .setError(answer.error())
                .setErrorMessage(answer.message())
                .setMetadataIndex(
                        Math.min(answer.index(), backend.metadata().image().index()))
                .build());
    }

    private CompletionStage<CommandAnswer> submit(RequestContext context, ChangeRetractionsRequest request) {
        ClusterImage image = backend.metadata().image();
        ChangeRetractionsRequest.Builder audited = request.toBuilder();
        for (Retraction.Builder row : audited.getRetractionsBuilderList()) {
            TopicImage topic = image.topics().get(Uuids.of(row.getTopicId()));
            if (topic == null || authorizer.check(context, Permission.TOPIC_DESCRIBE, topic.name()) != null) {
                return refuse(
                        ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION,
                        "no topic with id " + Uuids.of(row.getTopicId()));
            }
            boolean isCopy = request.getChange() == RETRACTION_CHANGE_COPY;
            authorizer.require(context, isCopy ? Permission.TOPIC_IMPORT : Permission.TOPIC_DELETE, topic.name());
            TopicAccess.requireUnmoved(context, image, Stream.of(topic.name()));
            if (TopicAccess.isInternal(topic.name())) {
                return refuse(
                        ErrorCode.ERROR_CODE_INVALID_REQUEST, "the records of an internal topic cannot be retracted");
            } else if (isCopy && topic.state() != TopicState.TOPIC_STATE_RESTORING) {
                return refuse(
                        ErrorCode.ERROR_CODE_INVALID_REQUEST,
                        "topic " + topic.name() + " is not being restored, so it takes no copied retractions");
            }
            row.setTopic(topic.name()).clearSpans();
        }
        ClusterCommand command = new AlterRetractions(ChangeRetractions.newBuilder()
                .setChange(request.getChange())
                .addAllRetractions(request.getRetractionsList())
                .setUser(context.principal().name())
                .build());
        // A voter of level 12 would accept the new fields unchecked, so no refusal of them may be left to the
        // quorum.
        if (request.getValidateOnly() || request.getRetractionsList().stream().anyMatch(RetractedSpans::isNewer)) {
            CommandAnswer trial = ClusterController.decide(
                            image, command, new CommandContext(image.index() + 1, 0, 0, 0))
                    .answer();
            if (request.getValidateOnly() || !trial.isOk()) {
                return CompletableFuture.completedFuture(trial);
            }
        }
        return authorizer.audit().recording(context, audited.build(), backend.submit(command), CommandAnswer::error);
    }

    private static CompletionStage<CommandAnswer> refuse(ErrorCode error, String message) {
        return CompletableFuture.completedFuture(CommandAnswer.failed(error, message, -1));
    }
}
