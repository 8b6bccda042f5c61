// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.Gap;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.restore.plan.SourceSelection.Source;
import io.tidemark.client.TopicPartition;
import io.tidemark.record.RecordBatch;
import io.tidemark.text.Times;
import io.tidemark.warning.WarningCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Turns a time into exact offsets, with one pass over the index and a read of each partition's chunks at that time. */
final class RangeScan {
    /** A backup lists the topics after reading, so only a wrong clock gives an arrival time much later than that. */
    private static final long CLOCK_SKEW_MS = 60_000;

    private final BackupContents backup;
    private final RestoreOptions options;
    private final PlanFindings findings;
    private final long timeMs;
    private final Map<Integer, Scan> scans = new LinkedHashMap<>();

    RangeScan(BackupContents backup, RestoreOptions options, PlanFindings findings, long timeMs) {
        this.backup = backup;
        this.options = options;
        this.findings = findings;
        this.timeMs = timeMs;
    }

    /** The range of each timeline of the sources, by timeline id. */
    Map<Integer, LogRange> run(List<Source> sources) {
        Map<Integer, Long> starts = backup.logStartsAt(timeMs);
        for (Source source : sources) {
            for (Timeline timeline : source.timelines()) {
                scans.put(timeline.id(), new Scan(source, timeline, starts.getOrDefault(timeline.id(), 0L)));
            }
        }
        List<Pack> boundaries = new ArrayList<>();
        for (Pack pack : backup.packs()) {
            boolean present = backup.isPresent(pack);
            List<Chunk> toRead = new ArrayList<>();
            for (Chunk chunk : pack.chunks()) {
                Scan scan = scans.get(chunk.timelineId());
                if (scan != null && scan.addIndexEntry(pack, chunk, present)) {
                    toRead.add(chunk);
                }
            }
            if (!toRead.isEmpty()) {
                boundaries.add(new Pack(pack.key(), toRead));
            }
        }
        backup.read(boundaries, chunk -> true, (chunk, batches) -> Objects.requireNonNull(scans.get(chunk.timelineId()))
                .addBoundary(batches));
        Map<Integer, LogRange> ranges = new TreeMap<>();
        scans.forEach((id, scan) -> ranges.put(id, scan.finish()));
        return ranges;
    }

    private final class Scan {
        private final Timeline timeline;
        private final TopicPartition partition;
        private final long untilMs;

        /** No batch that arrived later had committed by {@code untilMs}. */
        private final long scanUntilMs;

        private final long startOffset;
        private final long limitOffset;

        /**
         * The start of the first gap that arose after {@code untilMs}, which the log had not passed by then. Batches beyond it
         * can have earlier arrival times, because a mirror that resumes keeps those of its source.
         */
        private final long laterGapOffset;

        private long endOffset;
        private long lastArrivalMs = -1;
        private long bytes;
        private long missingChunks;
        private boolean ended;

        /** The end of the last index entry that was accepted. */
        private long indexedEnd = -1;

        Scan(Source source, Timeline timeline, long startOffset) {
            this.timeline = timeline;
            this.partition = new TopicPartition(source.settings().name(), timeline.partition());
            this.untilMs = source.untilMs();
            this.scanUntilMs = untilMs + timeline.latenessMs();
            this.startOffset = startOffset;
            this.endOffset = startOffset;
            this.limitOffset = options.endOffsets().getOrDefault(partition, Long.MAX_VALUE);
            this.laterGapOffset = timeline.gaps().stream()
                    .filter(gap -> gap.lost() == null && gap.affected().firstMs() > source.untilMs())
                    .mapToLong(Gap::startOffset)
                    .min()
                    .orElse(Long.MAX_VALUE);
        }

        /** Returns whether the range may end in this chunk, so that its batches have to be read. */
        boolean addIndexEntry(Pack pack, Chunk chunk, boolean present) {
            if (ended || chunk.endOffset() <= startOffset) {
                return false;
            }
            if (options.timeMs().isEmpty()
                    && chunk.arrival().lastMs() > backup.catalog().listedMs() + CLOCK_SKEW_MS) {
                findings.add(WarningCode.CLOCK_WAS_AHEAD.of(
                        partition.toString(),
                        "Partition " + partition + " has records that arrived while a clock was ahead, at "
                                + Times.format(chunk.arrival().lastMs())
                                + ". To include them, pass a later --to-time with --allow-gaps."));
            }
            // A hole before the first later chunk may hold records from before the chosen time.
            checkContinues(chunk);
            ended = chunk.arrival().lastMs() > scanUntilMs
                    || chunk.endOffset() >= limitOffset
                    || chunk.endOffset() > laterGapOffset;
            if (chunk.arrival().firstMs() > scanUntilMs || chunk.startOffset() >= laterGapOffset) {
                return false;
            }
            if (!present) {
                missingChunks++;
                findings.loss(
                        WarningCode.OFFSETS_LOST.of(
                                partition.toString(),
                                "Offsets " + chunk.startOffset() + " to " + (chunk.endOffset() - 1) + " of " + partition
                                        + " are lost: " + pack.key() + " is missing from the store"),
                        "Recover the object");
            } else if (ended || chunk.arrival().lastMs() > untilMs) {
                return true;
            } else {
                bytes += chunk.plainBytes();
            }
            endOffset = chunk.endOffset();
            lastArrivalMs = chunk.arrival().lastMs();
            return false;
        }

        private void checkContinues(Chunk chunk) {
            if (chunk.startOffset() < indexedEnd) {
                findings.refuse(WarningCode.INDEXES_INCONSISTENT.of(
                        partition.toString(),
                        "The indexes list offset " + chunk.startOffset() + " of " + partition
                                + " twice or out of order. Choose an earlier time, or use a copy of the repository."));
            }
            checkIndexedUpTo(chunk.startOffset());
            indexedEnd = Math.max(indexedEnd, chunk.endOffset());
        }

        /** The restorable windows already account for recorded gaps. */
        private void checkIndexedUpTo(long offset) {
            long from = Math.max(startOffset, indexedEnd);
            long to = Math.min(offset, limitOffset);
            for (Gap gap : timeline.gaps()) {
                if (gap.cause() == Gap.Cause.DELETED && gap.startOffset() < to) {
                    reportUnindexed(from, gap.startOffset());
                    from = Math.max(from, gap.endOffset());
                }
            }
            reportUnindexed(from, to);
        }

        private void reportUnindexed(long from, long to) {
            if (from < to) {
                findings.loss(
                        WarningCode.OFFSETS_LOST.of(
                                partition.toString(),
                                "Offsets " + from + " to " + (to - 1) + " of " + partition
                                        + " are lost: no index lists them"),
                        "Run 'tidemark backup verify'");
            }
        }

        void addBoundary(List<ArrivedBatch> batches) {
            for (ArrivedBatch next : batches) {
                if (next.arrivalMs() > scanUntilMs
                        || endOffset >= limitOffset
                        || RecordBatch.endOffset(next.batch()) > laterGapOffset) {
                    return;
                }
                // Group offsets have their commit times in their records.
                if (next.arrivalMs() <= untilMs
                        || LogRange.effectiveMs(next) <= untilMs
                        || partition.topic().equals(TopicSettings.GROUP_OFFSETS)) {
                    endOffset = Math.max(endOffset, RecordBatch.endOffset(next.batch()));
                    lastArrivalMs = next.arrivalMs();
                    bytes += next.batch().remaining();
                }
            }
        }

        LogRange finish() {
            if (!ended) {
                checkIndexedUpTo(timeline.endOffset());
            }
            boolean filtered = options.byRecordTime() && options.selects(partition.topic());
            if (options.endOffsets().containsKey(partition)) {
                applyLimit();
            } else if (!filtered && endsApproximately()) {
                findings.add(WarningCode.END_APPROXIMATE.of(
                        partition.toString(),
                        "The end of " + partition + " is approximate: its records there have no exact arrival times."));
            }
            for (Gap gap : timeline.gaps()) {
                if (filtered && gap.cause() == Gap.Cause.DELETED && overlaps(gap)) {
                    findings.loss(
                            WarningCode.BACKUP_INCOMPLETE.of(
                                    partition.toString(),
                                    "A filter by record time needs every record, but "
                                            + SourceSelection.describe(gap, partition.toString())),
                            "Restore by arrival time");
                }
            }
            return new LogRange(
                    timeline.id(),
                    startOffset,
                    endOffset,
                    filtered ? timeMs : Long.MAX_VALUE,
                    missingChunks,
                    bytes,
                    timeline.hasTransactions() ? untilMs : Long.MAX_VALUE);
        }

        private boolean endsApproximately() {
            List<Window> times = timeline.resume().approximateTimes();
            return endOffset < timeline.approximateEndOffset()
                    && (times == null || times.stream().anyMatch(window -> window.contains(untilMs)));
        }

        private void applyLimit() {
            if (limitOffset < startOffset || limitOffset > endOffset) {
                findings.refuse(WarningCode.END_OFFSET_OUT_OF_RANGE.of(
                        partition.toString(),
                        "The end offset " + limitOffset + " is outside " + partition + ", which "
                                + (limitOffset < startOffset ? "started at " + startOffset : "ended at " + endOffset)
                                + " at "
                                + Times.format(untilMs) + ". Choose another offset or time."));
                return;
            }
            endOffset = limitOffset;
            // The records that replaced compacted ones may lie beyond the chosen end.
            timeline.gaps().stream()
                    .filter(gap -> overlaps(gap)
                            && lastArrivalMs <= gap.affected().lastMs()
                            && endOffset < timeline.endOffset())
                    .findFirst()
                    .ifPresent(gap -> findings.loss(
                            WarningCode.BACKUP_INCOMPLETE.of(
                                    partition.toString(),
                                    "The log is incomplete at offset " + endOffset + ": "
                                            + SourceSelection.describe(gap, partition.toString())),
                            "Choose a later offset"));
        }

        private boolean overlaps(Gap gap) {
            return Math.max(startOffset, gap.startOffset()) < Math.min(endOffset, gap.endOffset());
        }
    }
}
