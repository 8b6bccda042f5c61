// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.ErasableLog;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.SearchedPartition;
import io.tidemark.v1.TopicState;
import io.tidemark.wire.ErasedCopies;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Rids one log of the records that the searched log had deleted or compacted. Any of them may match an erasure, and no metadata may say
 * what matches. Shard thread only.
 */
final class UnseenRecords {
    private final Executor thread;
    private long layout;
    /** How far the log must be compacted; -1 until it has caught up. */
    private long targetOffset = -1;

    private long compactMs = Long.MIN_VALUE;
    private long scanMs = Long.MIN_VALUE;
    /** No tombstone below it is left. */
    private long expiredEndOffset;

    private record Search(Retraction row, SearchedPartition log) {}

    /** Those of a topic's unconfirmed erasures. Immutable. */
    static final class Searches {
        private final Map<Integer, List<Search>> byPartition = new HashMap<>();
        private final int brokerId;
        private final TopicImage topic;
        private final @Nullable Consumer<PartitionHost> compaction;

        /** @param compaction null unless the topic is compacted */
        Searches(int brokerId, TopicImage topic, List<Retraction> rows, @Nullable Consumer<PartitionHost> compaction) {
            this.brokerId = brokerId;
            this.topic = topic;
            this.compaction = compaction;
            rows.forEach(row -> row.getSearch().getPartitionsList().forEach(log -> byPartition
                    .computeIfAbsent(log.getPartition(), number -> new ArrayList<>())
                    .add(new Search(row, log))));
        }

        private List<Search> of(int partition) {
            return byPartition.getOrDefault(partition, List.of());
        }

        private long max(int partition, ToLongFunction<SearchedPartition> offset) {
            return of(partition).stream()
                    .map(Search::log)
                    .mapToLong(offset)
                    .max()
                    .orElse(0);
        }

        long startOffset(int partition) {
            return max(partition, SearchedPartition::getStartOffset);
        }

        /** Whether copies have compacted by themselves. The holes of a mirror or a restore alone are the same in all its copies. */
        private boolean mayDiffer(Search search, PartitionLog log, ReplicaState state) {
            boolean isOnlyCopy = state.replicas().size() == 1 && topic.status().getOriginsCount() == 0;
            return !isOnlyCopy
                    && search.log.getCompactedEndOffset() > state.logStartOffset()
                    && (search.log.getWasCleaned()
                            || search.row.getSearch().getOriginIdsCount() == 0
                            || log.compactingEndOffset() > state.logStartOffset());
        }

        /** A replica that lags may have older values, and could not recognize them once every record with their key is gone. */
        boolean mustKeepKeys(int partition) {
            PartitionImage image = topic.partitions().get(partition);
            return image.isr().size() < image.replicas().size()
                    && of(partition).stream()
                            .anyMatch(search -> search.row.getWholeKeys() && search.log.getCompactedEndOffset() > 0);
        }
    }

    UnseenRecords(Executor thread) {
        this.thread = thread;
    }

    /** Starts what is due. Returns why the log may still have such records; empty if it has none. */
    String check(PartitionHost host, ErasableLog files, ReplicaErasure.Work work, long nowMs) {
        if (host.tier != null && host.tier.isMounted()) {
            return "";
        }
        ReplicaState state = host.state();
        Consumer<PartitionHost> compaction = work.searches().compaction;
        for (Search search : work.searches().of(host.key.partition())) {
            String repeat = ErasedCopies.repeat(search.row);
            if (search.log.getLacksReplacements()) {
                return "it may have older values that the searched log had compacted; on a standby, run 'tidemark mirror"
                        + " resync' with --topic " + work.searches().topic.name() + ", and otherwise " + repeat;
            } else if (state.logStartOffset() < search.log.getStartOffset()) {
                return "the search began at offset " + search.log.getStartOffset()
                        + ", above its log start; if it follows no other log, " + repeat;
            } else if (compaction == null && work.searches().mayDiffer(search, host.log(), state)) {
                return "it may have older values that the searched log had compacted, and the topic is no longer compacted;"
                        + " wait for retention, or set cleanup.policy=compact again";
            } else if (compaction != null && state.highWatermark() < search.log.getCompactedEndOffset()) {
                return "the search ended at offset " + search.log.getCompactedEndOffset()
                        + ", above its log end; if it follows no other log, " + repeat;
            }
        }
        try {
            return compaction == null
                            || work.searches().max(host.key.partition(), SearchedPartition::getCompactedEndOffset) == 0
                    ? ""
                    : compact(host, files, work, compaction, nowMs);
        } catch (IOException failed) {
            return "it cannot start a segment: " + failed.getMessage();
        }
    }

    private String compact(
            PartitionHost host,
            ErasableLog files,
            ReplicaErasure.Work work,
            Consumer<PartitionHost> compaction,
            long nowMs)
            throws IOException {
        ReplicaState state = host.state();
        String backlog = backlog(host, state, work.searches());
        if (!backlog.isEmpty()) {
            targetOffset = -1;
            return backlog;
        }
        if (targetOffset < 0 || layout != work.layout()) {
            // Beyond the search, because a later record may have replaced an erased one before this log had copied it.
            files.roll();
            layout = work.layout();
            targetOffset = state.logEndOffset();
            compactMs = Long.MIN_VALUE;
            expiredEndOffset = 0;
        }
        boolean isCompacted = Math.max(host.log().compactedEndOffset(), state.logStartOffset()) >= targetOffset;
        long expiryOffset = work.searches().max(host.key.partition(), SearchedPartition::getExpiredEndOffset);
        if (isCompacted && expiredEndOffset >= expiryOffset) {
            return "";
        } else if (!isCompacted && work.searches().topic.status().getCleanupHeld()) {
            return "it must be compacted, which the topic's cleanup hold prevents; run 'tidemark topic release "
                    + work.searches().topic.name() + "', or purge the topic";
        } else if (nowMs >= compactMs && state.highWatermark() >= targetOffset) {
            compactMs = nowMs + ReplicaErasure.RETRY_MS;
            compaction.accept(host);
        }
        if (isCompacted && nowMs >= scanMs) {
            scanMs = Long.MAX_VALUE;
            thread.execute(() -> scan(host, files, expiryOffset));
        }
        return isCompacted
                ? "its tombstones below offset " + expiryOffset
                        + " wait for delete.retention.ms, and the search has not seen them"
                : "it is being compacted up to offset " + targetOffset
                        + ", unless min.compaction.lag.ms or an open transaction delays that";
    }

    /**
     * A log that copies a compacted one can get the record that replaces one of its values only at the very end. Returns why it may still
     * lack such a record; empty if it has them all.
     */
    private static String backlog(PartitionHost host, ReplicaState state, Searches searches) {
        if (!state.committedIsr().contains(searches.brokerId)) {
            return "it is not in sync, and may lack the records that replace its older values";
        }
        long endOffset = searches.topic.state() == TopicState.TOPIC_STATE_WRITABLE
                ? 0
                : MirrorLinks.replacementsEndOffset(host.ports.image().get(), host.key);
        return state.highWatermark() < endOffset
                ? "the records that replace its older values reach offset " + endOffset
                        + ", which it has not copied; wait for its mirror, or purge the topic if it has none"
                : "";
    }

    private void scan(PartitionHost host, ErasableLog files, long offset) {
        long clearOffset = clearOffset(files, offset);
        host.log.deliver((same, nowMs) -> {
            expiredEndOffset = clearOffset;
            scanMs = clearOffset > 0 ? nowMs : nowMs + ReplicaErasure.RETRY_MS;
        });
    }

    private static long clearOffset(ErasableLog files, long offset) {
        try {
            return files.hasTombstonesBelow(offset) ? 0 : offset;
        } catch (IOException failed) {
            // A log that has failed reports that by itself.
            return 0;
        }
    }
}
