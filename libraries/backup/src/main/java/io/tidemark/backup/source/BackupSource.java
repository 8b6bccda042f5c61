// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.source;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.client.transfer.EpochId;
import io.tidemark.client.transfer.ReadSession;
import io.tidemark.v1.Acl;
import io.tidemark.v1.ClusterHistory;
import io.tidemark.v1.HistoryPosition;
import io.tidemark.v1.ListGroupConfigsResponse;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.Quota;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicLifetimes;
import io.tidemark.v1.UserRecord;
import io.tidemark.warning.WarningCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as a backup sees it. One thread calls it. Every call has a deadline, and fails with {@code
 * TidemarkException} if the cluster is unavailable; the backup then retries.
 */
public interface BackupSource extends AutoCloseable {
    /**
     * Where to continue reading a partition.
     *
     * @param lastLeaderEpoch the epoch of the batch before {@code offset}, or -1
     * @param epochId that of the last stored batch, for a read that compares histories; else null
     */
    record Position(
            UUID topicId,
            String topic,
            int partition,
            long offset,
            int lastLeaderEpoch,
            @Nullable EpochId epochId) {}

    /**
     * How a response identifies leader epochs.
     *
     * @param now an id for every epoch that has begun; null if the source has none
     * @param keepsEpoch whether the source has recognized the id in the position
     */
    record Identity(@Nullable EpochId now, boolean keepsEpoch) {
        public static final Identity NONE = new Identity(null, false);
    }

    /** The result for one position. */
    sealed interface Read {}

    /**
     * Committed batches from the position on. There are none if the position is below the log start or at the end, or
     * if the response was full.
     *
     * @param highWatermark the end of the readable records, which an open transaction holds back
     * @param cleanedEndOffset the records that replaced any that these batches lack lie below this offset
     * @param approximateEndOffset batches below this offset may have approximate arrival times
     * @param completeUntilMs every record after these batches arrives later than this, and so does the commit of its
     *     transaction; 0 if unknown
     * @param compactedEndOffset how far the leader has compacted this log, under any configuration; 0 if it never has
     * @param session who served the read; null if unknown, so that the history is compared only at the start and after failures
     * @param hasOpenTransaction whether one holds back records above {@code highWatermark}
     */
    record Records(
            List<ArrivedBatch> batches,
            long logStartOffset,
            long highWatermark,
            long cleanedEndOffset,
            long approximateEndOffset,
            long completeUntilMs,
            long compactedEndOffset,
            @Nullable ReadSession session,
            boolean hasOpenTransaction,
            Identity identity)
            implements Read {
        /** Without an open transaction or an identity. */
        public Records(
                List<ArrivedBatch> batches,
                long logStartOffset,
                long highWatermark,
                long cleanedEndOffset,
                long approximateEndOffset,
                long completeUntilMs,
                long compactedEndOffset,
                @Nullable ReadSession session) {
            this(
                    batches,
                    logStartOffset,
                    highWatermark,
                    cleanedEndOffset,
                    approximateEndOffset,
                    completeUntilMs,
                    compactedEndOffset,
                    session,
                    false,
                    Identity.NONE);
        }

        /** These records without the first batch. */
        public Records withoutFirst() {
            return new Records(
                    batches.subList(1, batches.size()),
                    logStartOffset,
                    highWatermark,
                    cleanedEndOffset,
                    approximateEndOffset,
                    completeUntilMs,
                    compactedEndOffset,
                    session,
                    hasOpenTransaction,
                    identity);
        }
    }

    /** The log no longer has the history that led to the position, as after an unclean election. */
    record Diverged() implements Read {}

    /** The partition cannot be read at the moment. {@code isDenied} if authentication or authorization failed. */
    record Unavailable(String reason, boolean isDenied) implements Read {
        public Unavailable(String reason) {
            this(reason, false);
        }
    }

    String clusterId();

    /** The time on the cluster's clock. A single backup ends when every partition is complete up to its start. */
    long nowMs();

    /** All readable topics by id, including the internal topic of group offsets. */
    Map<UUID, TopicSettings> topics();

    /**
     * Reads about {@code maxBytes} without waiting for new records. Earlier positions have priority, and positions may
     * be left out of the result.
     */
    Map<Position, Read> read(List<Position> positions, int maxBytes);

    /**
     * Starts or stops reading ahead. While it is on, a position that was passed to {@link #read} stays wanted until a call returns
     * its result, and a call may wait briefly for one. Returns false if the source does not support it.
     *
     * @param renewalMs how often a partition without records should yield a result, which renews its completeness; 0 stops
     */
    default boolean setReadAhead(int renewalMs) {
        return false;
    }

    /** Returns all that was read ahead, each partition's results in order. No position stays wanted, and no earlier fetch yields a result. */
    default Map<Position, Read> drain() {
        return Map.of();
    }

    /** A topic's partitions and status as of the last call of {@link #topics}; nothing if the source cannot tell. */
    default Optional<TopicDescription> description(UUID topicId) {
        return Optional.empty();
    }

    /** The addresses of the brokers as of the last call of {@link #topics}, as {@code HOST:PORT}. */
    default List<String> brokers() {
        return List.of();
    }

    /** The retractions of all readable topics, with the reinstated ones. */
    default List<Retraction> retractions() {
        return List.of();
    }

    /** By topic id, the time up to which the replicas and the tier have carried out the erasures. */
    default Map<UUID, Long> erasedUntilMs() {
        return Map.of();
    }

    /** The configs that are set on groups; not {@code supported} if the source has no such thing. */
    default ListGroupConfigsResponse groupConfigs() {
        return ListGroupConfigsResponse.getDefaultInstance();
    }

    /** Whether ACLs keep a name out of {@link #topics}, so that the topic may exist although it is not listed. */
    default boolean isHidden(String topic) {
        return false;
    }

    /**
     * The ids of the topics that still exist and for which a backup was reported, including those that ACLs hide; nothing
     * if the source cannot tell.
     */
    default Optional<Set<UUID>> backedUpTopics() {
        return Optional.empty();
    }

    /** The topics that were created or deleted at or after a time. By default there are none. */
    default TopicLifetimes lifetimes(long sinceMs) {
        return TopicLifetimes.getDefaultInstance();
    }

    /** What has happened to the cluster since a position in its history. By default it records none. */
    default ClusterHistory history(HistoryPosition since) {
        return ClusterHistory.getDefaultInstance();
    }

    /** One sentence for each kind of thing that the cluster has and that no backup by this user holds, such as passwords. */
    default List<String> exclusions() {
        return List.of();
    }

    /** The same with their codes and subjects. */
    default List<PlanWarning> leftOut() {
        return exclusions().stream().map(WarningCode.OTHER_EXCLUSION::of).toList();
    }

    /** All ACLs, in a stable order; nothing if the source does not support them. */
    default Optional<List<Acl>> acls() {
        return Optional.empty();
    }

    /** The users with their password verifiers, which an administrator lacks; nothing if the source cannot export them. */
    default Optional<List<UserRecord>> users() {
        return Optional.empty();
    }

    /** All quotas, in a stable order; nothing if the source does not support them. */
    default Optional<List<Quota>> quotas() {
        return Optional.empty();
    }

    /** Reports the last restorable time of each topic to the cluster, for its health checks. */
    default void report(Map<UUID, Long> restorableUntilMs) {}

    /** Replaces what was reported for the repository at a location. A time of 0 withdraws a topic's restorable point. */
    default void report(String location, Map<UUID, Long> restorableUntilMs) {
        Map<UUID, Long> restorable = new HashMap<>(restorableUntilMs);
        restorable.values().removeIf(untilMs -> untilMs == 0);
        if (!restorable.isEmpty()) {
            report(restorable);
        }
    }

    /** Makes each later report announce another within this time, so that the cluster notices a backup that has stopped. */
    default void promiseReports(long withinMs) {}

    /** The times that the cluster has recorded for the repository at a location; 0 for one that was withdrawn. */
    default Map<UUID, Long> reported(String location) {
        return Map.of();
    }

    @Override
    default void close() {}
}
