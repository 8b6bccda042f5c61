// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.restore.plan.BackupContents;
import io.tidemark.backup.restore.plan.LogRange;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.RetractedSpan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Tells how far a restored log has the same records as its source had after a failback. Both sites may have written the later offsets
 * at the same time, so arrival times cannot keep a retraction of the new site's records from hiding those of the old one.
 */
final class SharedRecords {
    private final BackupContents backup;

    /** By the id of the restored timeline. */
    private final Map<Integer, Long> forkOffsets = new HashMap<>();

    SharedRecords(BackupContents backup) {
        this.backup = backup;
    }

    /** From this offset on, no record of a span that was first listed at that time is restored. In doubt, it is the restored end. */
    long endOffset(LogRange range, RetractedSpan span, long seenMs) {
        Catalog catalog = backup.catalog();
        Timeline restored = catalog.timeline(range.timelineId()).orElseThrow();
        TopicHistory topic = catalog.topic(restored.topicId()).orElseThrow();
        if (topic.versions().stream().noneMatch(version -> isOfOtherSite(version.settings(), restored, span, seenMs))) {
            return range.endOffset();
        }
        return catalog.timelines(topic).stream()
                .filter(other -> other.partition() == restored.partition() && other.id() > restored.id())
                .findFirst()
                .map(next -> forkOffsets.computeIfAbsent(
                        restored.id(), id -> firstAbove(restored.resume().leaderEpoch(), next, range)))
                .orElse(range.endOffset());
    }

    /** A failback cuts the spans that the topic has, so a later span that reaches beyond the fork is not of the restored records. */
    private static boolean isOfOtherSite(TopicSettings settings, Timeline restored, RetractedSpan span, long seenMs) {
        Long truncatedMs = settings.truncatedMs();
        List<Long> failoversMs = Objects.requireNonNullElse(settings.failoversMs(), List.of());
        return truncatedMs != null
                && restored.completeUntilMs() <= truncatedMs
                && truncatedMs <= seenMs
                && failoversMs.stream().noneMatch(ms -> span.getArrivedUntilMs() < ms && ms <= truncatedMs);
    }

    /** The first offset of a timeline with a later leader epoch. Epochs never fall, so it reads only a few chunks. */
    private long firstAbove(int leaderEpoch, Timeline timeline, LogRange range) {
        List<Map.Entry<Pack, Chunk>> chunks = new ArrayList<>();
        for (Pack pack : backup.packs()) {
            pack.chunks().stream()
                    .filter(chunk -> chunk.timelineId() == timeline.id() && range.overlaps(chunk))
                    .forEach(chunk -> chunks.add(Map.entry(pack, chunk)));
        }
        long[] found = {range.endOffset()};
        for (int low = 0, high = chunks.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            Chunk chunk = chunks.get(middle).getValue();
            backup.read(List.of(chunks.get(middle).getKey()), chunk::equals, (same, batches) -> batches.stream()
                    .filter(each -> RecordBatch.leaderEpoch(each.batch()) > leaderEpoch)
                    .forEach(each -> found[0] = Math.min(found[0], RecordBatch.baseOffset(each.batch()))));
            if (found[0] < chunk.endOffset()) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return found[0];
    }
}
