// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.restore.plan.BackupContents;
import io.tidemark.backup.restore.plan.LogRange;
import io.tidemark.record.RecordBatch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tells how far a restored log has the same records as its source had later. After an unclean election, the source has other records
 * at the offsets of the lost ones. A retraction of those must not hide the lost ones, which a restore may bring back.
 */
final class SharedRecords {
    private final BackupContents backup;

    /** By the id of the later timeline. A restore reads one timeline of its partition. */
    private final Map<Integer, Long> endOffsets = new HashMap<>();

    SharedRecords(BackupContents backup) {
        this.backup = backup;
    }

    /** From this offset on, no record that the source had at that time is restored. In doubt, it is the restored end. */
    long endOffset(LogRange range, long timeMs) {
        Catalog catalog = backup.catalog();
        Timeline restored = catalog.timeline(range.timelineId()).orElseThrow();
        return catalog.timelines(catalog.topic(restored.topicId()).orElseThrow()).stream()
                .filter(other -> other.partition() == restored.partition()
                        && other.id() > restored.id()
                        && other.resume().openedMs() <= timeMs)
                .reduce((older, newer) -> newer)
                .map(later -> endOffsets.computeIfAbsent(later.id(), id -> firstArrivedAfter(later, range)))
                .orElse(range.endOffset());
    }

    private long firstArrivedAfter(Timeline later, LogRange range) {
        long lastMs = lastArrivalMs(range);
        long[] found = {range.endOffset()};
        for (Pack pack : backup.packs()) {
            for (Chunk chunk : pack.chunks()) {
                if (chunk.timelineId() == later.id() && chunk.arrival().lastMs() > lastMs) {
                    backup.read(List.of(pack), chunk::equals, (same, batches) -> batches.stream()
                            .filter(batch -> batch.arrivalMs() > lastMs)
                            .forEach(batch -> found[0] = Math.min(found[0], RecordBatch.baseOffset(batch.batch()))));
                    // An import may have raised an approximate time.
                    return Math.min(range.endOffset(), Math.max(found[0], later.approximateEndOffset()));
                }
            }
        }
        return range.endOffset();
    }

    private long lastArrivalMs(LogRange range) {
        long lastMs = 0;
        for (Pack pack : backup.packs()) {
            for (Chunk chunk : pack.chunks()) {
                if (chunk.timelineId() == range.timelineId() && range.overlaps(chunk)) {
                    lastMs = Math.max(lastMs, chunk.arrival().lastMs());
                }
            }
        }
        return lastMs;
    }
}
