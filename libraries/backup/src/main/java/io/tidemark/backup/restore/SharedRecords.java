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
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Finds the offsets at which a restored log has a span's records. The backup keeps the source's leader epochs, which the restore then
 * replaces. A span without an epoch may be of the other site of a failback, and then ends where the backup's timelines part.
 */
final class SharedRecords {
    private final BackupContents backup;

    private final Map<Search, Boundary> boundaries = new HashMap<>();

    private record Search(int timelineId, int leaderEpoch, LogRange range) {}

    /** The end of the last batch that was found with at most an epoch, and the start of the first with a later one. */
    private static final class Boundary {
        long endBelow;
        long startAbove = Long.MAX_VALUE;
    }

    SharedRecords(BackupContents backup) {
        this.backup = backup;
    }

    /** Below this offset, no record of the span is restored. In doubt, it is 0. */
    long startOffset(LogRange range, RetractedSpan span) {
        return span.getLeaderEpoch() > 0 && span.getStartOffset() < range.endOffset()
                ? boundary(range.timelineId(), span.getLeaderEpoch() - 1, range).endBelow
                : 0;
    }

    /** From this offset on, no record of a span that was first listed at that time is restored. In doubt, it is the restored end. */
    long endOffset(LogRange range, RetractedSpan span, long seenMs) {
        Catalog catalog = backup.catalog();
        Timeline restored = catalog.timeline(range.timelineId()).orElseThrow();
        if (span.hasLeaderEpoch()) {
            return span.getStartOffset() < range.endOffset()
                    ? firstAbove(span.getLeaderEpoch(), restored, range)
                    : range.endOffset();
        }
        TopicHistory topic = catalog.topic(restored.topicId()).orElseThrow();
        if (topic.versions().stream().noneMatch(version -> isOfOtherSite(version.settings(), restored, span, seenMs))) {
            return range.endOffset();
        }
        return catalog.timelines(topic).stream()
                .filter(other -> other.partition() == restored.partition() && other.id() > restored.id())
                .findFirst()
                .map(next -> firstAbove(restored.resume().leaderEpoch(), next, range))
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

    private long firstAbove(int leaderEpoch, Timeline timeline, LogRange range) {
        return Math.min(range.endOffset(), boundary(timeline.id(), leaderEpoch, range).startAbove);
    }

    private Boundary boundary(int timelineId, int leaderEpoch, LogRange range) {
        return boundaries.computeIfAbsent(new Search(timelineId, leaderEpoch, range), this::find);
    }

    /** Epochs never fall, so it reads only a few chunks. */
    private Boundary find(Search search) {
        List<Map.Entry<Pack, Chunk>> chunks = new ArrayList<>();
        for (Pack pack : backup.packs()) {
            pack.chunks().stream()
                    .filter(chunk -> chunk.timelineId() == search.timelineId && search.range.overlaps(chunk))
                    .filter(chunk -> backup.isPresent(pack))
                    .forEach(chunk -> chunks.add(Map.entry(pack, chunk)));
        }
        Boundary found = new Boundary();
        for (int low = 0, high = chunks.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            Chunk chunk = chunks.get(middle).getValue();
            backup.read(
                    List.of(chunks.get(middle).getKey()),
                    chunk::equals,
                    (same, batches) -> batches.forEach(each -> narrow(found, search.leaderEpoch, each.batch())));
            if (found.startAbove < chunk.endOffset()) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return found;
    }

    private static void narrow(Boundary found, int leaderEpoch, ByteBuffer batch) {
        if (RecordBatch.leaderEpoch(batch) > leaderEpoch) {
            found.startAbove = Math.min(found.startAbove, RecordBatch.baseOffset(batch));
        } else if (RecordBatch.leaderEpoch(batch) >= 0) {
            found.endBelow = Math.max(found.endBelow, RecordBatch.endOffset(batch));
        }
    }
}
