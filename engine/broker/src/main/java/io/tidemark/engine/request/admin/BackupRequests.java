// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RejectedRequestException;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.metadata.command.BackupCommands;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.MetadataFormatException;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Erasures;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.DescribeBackupsRequest;
import io.tidemark.v1.DescribeBackupsResponse;
import io.tidemark.v1.ErasedCopy;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.RecordBackupsRequest;
import io.tidemark.v1.RecordBackupsResponse;
import io.tidemark.v1.Retraction;
import io.tidemark.warning.Names;
import io.tidemark.wire.ErasedCopies;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Records and describes the last backup and restore drill of each topic. See {@link AdminRequests}. */
public final class BackupRequests {
    private static final int STATUSES_MAX = 1_000;

    private final AdminBackend backend;

    BackupRequests(AdminBackend backend) {
        this.backend = backend;
    }

    /** Writes results to the metadata log. Read on the topics is enough, so a backup job need not be an administrator. */
    public CompletionStage<RecordBackupsResponse> recordBackups(RequestContext context, RecordBackupsRequest request) {
        backend.authorizer().require(context, Permission.CLUSTER_DESCRIBE, Authorizer.CLUSTER);
        ControlLimits.check(request.getStatusesCount(), STATUSES_MAX, "topics");
        ClusterImage image = backend.metadata().image();
        if (!backend.authorizer().allows(context, Permission.CLUSTER_ALTER, Authorizer.CLUSTER)) {
            request.getStatusesList().stream()
                    .map(status -> image.topics().get(Uuids.of(status.getTopicId())))
                    .filter(Objects::nonNull)
                    .forEach(topic -> backend.authorizer().require(context, Permission.TOPIC_READ, topic.name()));
        }
        RecordBackupsRequest.Builder accepted = RecordBackupsRequest.newBuilder();
        Set<String> revealed = new TreeSet<>();
        for (BackupStatus status : request.getStatusesList()) {
            TopicImage topic = image.topics().get(Uuids.of(status.getTopicId()));
            requireOwnCopy(context, status, topic);
            long firstMs = retractionTimes(image, status).min().orElse(0);
            // A backup tool that knows no retractions may have read from a broker that did not have the retraction yet.
            if (topic != null
                    && !status.getKeepsRetractions()
                    && firstMs > 0
                    && firstMs <= status.getRestorableUntilMs()) {
                revealed.add(topic.name());
                accepted.addStatuses(status.toBuilder().setRestorableUntilMs(firstMs - 1));
            } else {
                accepted.addStatuses(status);
            }
        }
        CompletionStage<CommandAnswer> done;
        try {
            done = backend.submit(BackupCommands.read(accepted.build()))
                    .thenCompose(answer -> revealed.isEmpty() || answer.error() != ErrorCode.ERROR_CODE_UNSPECIFIED
                            ? CompletableFuture.completedFuture(answer)
                            : refuseRevealing(revealed));
        } catch (MetadataFormatException e) {
            done = AdminBackend.refuse(ErrorCode.ERROR_CODE_INVALID_REQUEST, String.valueOf(e.getMessage()));
        }
        return done.thenApply(answer -> RecordBackupsResponse.newBuilder()
                .setError(answer.error())
                .setErrorMessage(answer.message())
                .build());
    }

    /** Only brokers speak for the cluster's own copies, and only a user who may erase can vouch for another or hurry one. */
    private void requireOwnCopy(RequestContext context, BackupStatus status, @Nullable TopicImage topic) {
        for (ErasedCopy copy : status.getCopiesList()) {
            String name = copy.getName();
            boolean isOfOperator = copy.getDismissed() || copy.getHurried();
            boolean isAllowed = copy.getHurried()
                    ? name.equals(ErasedCopies.REPLICAS) || name.startsWith(ErasedCopies.STANDBY)
                    : copy.getDismissed()
                            ? !name.startsWith(ErasedCopies.BROKER) && !name.equals(ErasedCopies.REPLICAS)
                            : ErasedCopies.isOutside(name);
            if (!isAllowed) {
                throw RejectedRequestException.invalid(
                        "BROKERS_ONLY", "only brokers report on " + name + "; unregister one that will not return");
            } else if (copy.getDismissed() && topic == null) {
                backend.authorizer().require(context, Permission.CLUSTER_ALTER, Authorizer.CLUSTER);
            } else if (isOfOperator && topic != null) {
                backend.authorizer().require(context, Permission.TOPIC_DELETE, topic.name());
            }
        }
    }

    private static LongStream retractionTimes(ClusterImage image, BackupStatus status) {
        return Retractions.of(image, Uuids.of(status.getTopicId())).stream()
                .filter(row -> !row.getReinstated())
                .mapToLong(Retraction::getTimeMs);
    }

    private static CompletionStage<CommandAnswer> refuseRevealing(Set<String> topics) {
        return AdminBackend.refuse(
                ErrorCode.ERROR_CODE_INVALID_REQUEST,
                "this backup tool is too old to store the retractions of " + Names.brief(topics)
                        + ", so a restore would show their retracted records; upgrade the tool, and run the backup again");
    }

    /** Returns the recorded results. */
    public DescribeBackupsResponse describeBackups(RequestContext context, DescribeBackupsRequest request) {
        backend.authorizer().require(context, Permission.CLUSTER_DESCRIBE, Authorizer.CLUSTER);
        ClusterImage image = backend.metadata().image();
        return DescribeBackupsResponse.newBuilder()
                .setSupported(!image.clusterId().isEmpty())
                .addAllStatuses(image.rows(BackupCommands.TABLE).values().stream()
                        .map(status -> Erasures.withOldSource(image, Uuids.of(status.getTopicId()), status).toBuilder()
                                .setRetractedMs(
                                        retractionTimes(image, status).max().orElse(0))
                                .build())
                        .toList())
                .addAllPurgedCopies(image.rows(BackupCommands.PURGED).values().stream()
                        .map(copy -> copy.getOriginalIdsCount() > 0
                                        || backend.authorizer()
                                                .allows(context, Permission.TOPIC_DESCRIBE, copy.getTopic())
                                ? copy
                                : copy.toBuilder().clearTopic().build())
                        .toList())
                .setWallTimeMs(backend.snapshot().get().wallMs())
                .build();
    }
}
