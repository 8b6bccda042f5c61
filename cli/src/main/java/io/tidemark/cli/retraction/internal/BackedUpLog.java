// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.retraction.internal;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.Gap;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.repository.Repository;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.metadata.image.Uuids;
import java.util.Optional;
import java.util.function.Predicate;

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
        return catalog.topic(Uuids.of(partition.topicId()))
                .filter(topic -> topic.prunedBeforeMs() <= timeMs)
                .flatMap(topic -> catalog.timelines(topic).stream()
                        .filter(timeline ->
                                timeline.partition() == partition.partition() && timeline.fromMs() <= timeMs)
                        .reduce((older, newer) -> newer.completeUntilMs() >= older.completeUntilMs() ? newer : older))
                .map(timeline -> new BackedUpLog(repository, timeline, timeMs));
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
