// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.Gap;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.repository.Repository;
import io.tidemark.client.transfer.TransferPartition;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A partition's copy in a backup repository, as it stood before the bad writes. */
final class BackedUpLog {
    private final Repository repository;
    private final Timeline timeline;
    private final long timeMs;

    private BackedUpLog(Repository repository, Timeline timeline, long timeMs) {
        this.repository = repository;
        this.timeline = timeline;
        this.timeMs = timeMs;
    }

    /** Empty unless a copy had begun by that time. */
    static Optional<BackedUpLog> at(Repository repository, TransferPartition partition, long timeMs) {
        Catalog catalog = repository.catalogAround(timeMs);
        return catalog.topic(TopicIds.of(partition.topicId()))
                .filter(topic -> topic.prunedBeforeMs() <= timeMs)
                .flatMap(topic -> best(
                        catalog.timelines(topic).stream()
                                .filter(timeline -> timeline.partition() == partition.partition())
                                .toList(),
                        timeMs))
                .map(timeline -> new BackedUpLog(repository, timeline, timeMs));
    }

    /**
     * Takes a partition's timelines by age. A backup begins again when compaction has overtaken it, and the new copy then lacks values
     * that its predecessor has. A copy from before a loss of records is of another history.
     */
    static Optional<Timeline> best(List<Timeline> timelines, long timeMs) {
        List<Timeline> begun =
                timelines.stream().filter(each -> each.fromMs() <= timeMs).toList();
        Timeline best = null;
        boolean isSameHistory = false;
        for (int i = 0; i < begun.size(); i++) {
            Timeline next = begun.get(i);
            long startOffset = next.resume().logStartOffset();
            isSameHistory = isSameHistory && continues(begun.get(i - 1), next);
            if (best == null
                    || (next.completeUntilMs() >= best.completeUntilMs()
                            && (!isSameHistory
                                    || trustedEndOffset(next, timeMs, startOffset)
                                            >= trustedEndOffset(best, timeMs, startOffset)))) {
                best = next;
                isSameHistory = true;
            }
        }
        return Optional.ofNullable(best);
    }

    private static boolean continues(Timeline older, Timeline newer) {
        return newer.fromMs() == Math.max(older.fromMs(), older.completeUntilMs() + 1)
                && Stream.of(older, newer)
                        .flatMap(timeline -> Stream.ofNullable(timeline.resume().unread()))
                        .flatMap(unread -> Stream.concat(unread.elected().stream(), unread.rolledBack().stream()))
                        .noneMatch(times -> times.lastMs() >= older.completeUntilMs());
    }

    long trustedEndOffset(long logStartOffset) {
        return trustedEndOffset(timeline, timeMs, logStartOffset);
    }

    /** Below this offset, the copy has every record of the log that was not replaced by that time. */
    static long trustedEndOffset(Timeline timeline, long timeMs, long logStartOffset) {
        return timeline.startOffset() > logStartOffset
                ? 0
                : timeline.gaps().stream()
                        .filter(gap -> gap.endOffset() > logStartOffset
                                && (gap.lost() != null || gap.affected().lastMs() >= timeMs))
                        .mapToLong(Gap::startOffset)
                        .reduce(timeline.endOffset(), Math::min);
    }

    /** Visits the chunks that reach into a range's offsets, one in memory at a time, while the visitor returns true. */
    void read(LogWalk.Range range, Predicate<LogBatch> visitor) {
        for (Pack pack : repository.packs()) {
            for (Chunk chunk : pack.chunks()) {
                if (chunk.timelineId() == timeline.id()
                        && chunk.endOffset() > Math.max(range.startOffset(), timeline.startOffset())
                        && chunk.startOffset() < range.endOffset()
                        && !repository.read(pack, chunk).stream()
                                .allMatch(stored -> visitor.test(
                                        new LogBatch(stored.batch(), stored.arrivalMs(), true, -1, false)))) {
                    return;
                }
            }
        }
    }
}
