// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.capture;

import com.google.protobuf.ByteString;
import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.DoubtfulTimes;
import io.tidemark.backup.catalog.Gap;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.source.BackupSource;
import io.tidemark.client.transfer.BatchMark;
import io.tidemark.client.transfer.EpochId;
import io.tidemark.client.transfer.OffsetsLog;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.OffsetGap;
import io.tidemark.wire.OffsetGaps;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A timeline that is being extended. */
final class TimelineDraft {
    /** A commit time that is further ahead of the backup's estimate of the cluster's clock is wrong. */
    private static final long CLOCK_SKEW_MS = 60_000;

    private static final long BASE_AGE_MS = 86_400_000L;
    private static final long SMALL_BYTES = 1 << 20;

    final UnreadTimes unread;

    private final Timeline origin;
    private final GapList gaps;
    private long fromMs;
    private long firstArrivalMs;
    private long startOffset;
    private long endOffset;
    private long approximateEndOffset;
    private long completeUntilMs;
    private int leaderEpoch;
    private long logStartOffset;
    private long cleanedOffset;
    private long baseBytes;
    private long bytes;
    private @Nullable BatchMark lastBatch;
    private final OffsetsLog offsets;
    private final DoubtfulTimes misdated;
    private final DoubtfulTimes filtered;
    private final DoubtfulTimes approximate;
    private long sharedUntilMs;
    private boolean forked;

    /** Negative while no transaction has been seen. */
    private long latenessMs;

    private @Nullable Long lastLateMs;

    TimelineDraft(Timeline timeline) {
        origin = timeline;
        unread = new UnreadTimes(timeline);
        gaps = new GapList(timeline.gaps());
        fromMs = timeline.fromMs();
        firstArrivalMs = timeline.firstArrivalMs();
        startOffset = timeline.startOffset();
        endOffset = timeline.endOffset();
        approximateEndOffset = timeline.approximateEndOffset();
        completeUntilMs = timeline.completeUntilMs();
        leaderEpoch = timeline.resume().leaderEpoch();
        logStartOffset = Math.max(startOffset, timeline.resume().logStartOffset());
        cleanedOffset = timeline.resume().cleanedOffset();
        baseBytes = timeline.resume().baseBytes();
        bytes = timeline.resume().bytes();
        lastBatch = lastBatch(timeline);
        Timeline.Transactions seen = timeline.resume().transactions();
        offsets = new OffsetsLog(seen == null ? Collections.emptyMap() : seen.pendingOffsets());
        misdated = new DoubtfulTimes(seen == null ? List.of() : seen.misdated());
        // A stored timeline can have both causes without their times.
        filtered = new DoubtfulTimes(
                seen == null || !seen.filtered()
                        ? List.of()
                        : Objects.requireNonNullElse(seen.filteredTimes(), List.of(new Window(0, Long.MAX_VALUE))));
        approximate = new DoubtfulTimes(
                approximateEndOffset == 0
                        ? List.of()
                        : Objects.requireNonNullElse(
                                timeline.resume().approximateTimes(), List.of(new Window(0, lastKnownMs(timeline)))));
        sharedUntilMs = seen == null ? 0 : seen.sharedUntilMs();
        forked = seen != null && seen.forked();
        latenessMs = seen == null ? -1 : seen.latenessMs();
        if (seen != null && latenessMs > CommitTimes.CLOCK_ERROR_MS) {
            lastLateMs = Objects.requireNonNullElse(seen.lastLateMs(), completeUntilMs);
        }
    }

    /** A repository of version 1 has no mark. A response with an exact arrival time is complete until just before that time. */
    static @Nullable BatchMark lastBatch(Timeline timeline) {
        Timeline.Resume resume = timeline.resume();
        if (resume.lastBatch() != null || resume.leaderEpoch() < 0) {
            return resume.lastBatch();
        }
        boolean exact = timeline.approximateEndOffset() < timeline.endOffset() && timeline.completeUntilMs() > 0;
        return BatchMark.endingAt(timeline.endOffset(), exact ? timeline.completeUntilMs() + 1 : -1);
    }

    /** No stored batch has a later arrival time. */
    private static long lastKnownMs(Timeline timeline) {
        BatchMark last = timeline.resume().lastBatch();
        return last == null || last.arrivalMs() < 0 ? Long.MAX_VALUE : last.arrivalMs();
    }

    /** The source is known to have had this timeline's history since the time. */
    void serveFrom(long timeMs) {
        fromMs = Math.min(fromMs, timeMs);
    }

    /**
     * A compacted log never moves its start, so only a new base copy lets a prune drop the values that compaction has removed since the
     * last one. One is due a day after that, and at once if the timeline is small or has doubled.
     */
    static boolean isBaseOutgrown(Timeline timeline, long compactedEndOffset, long nowMs) {
        Timeline.Resume resume = timeline.resume();
        return resume.baseBytes() >= 0
                && resume.bytes() > 0
                && Math.min(compactedEndOffset, timeline.endOffset()) > resume.cleanedOffset()
                && (nowMs - resume.openedMs() >= BASE_AGE_MS
                        || resume.bytes() <= SMALL_BYTES
                        || resume.bytes() >= 2 * resume.baseBytes());
    }

    static boolean isUnread(Timeline timeline) {
        return timeline.completeUntilMs() < 0
                && timeline.resume().bytes() == 0
                && timeline.gaps().isEmpty();
    }

    /**
     * Unless {@code isGap}, a timeline that has not been read yet begins at the offset.
     *
     * @return the batches to store in place of the deleted placeholders of an offset gap
     */
    List<ArrivedBatch> raiseLogStart(long offset, long seenMs, boolean isGap, List<OffsetGap> offsetGaps) {
        List<ArrivedBatch> placeholders = new ArrayList<>();
        logStartOffset = offset;
        if (isUnread(origin) && !isGap) {
            // The source may have held the earlier records until just now.
            fromMs = Math.max(fromMs, seenMs);
            startOffset = offset;
            endOffset = offset;
        } else if (offset > endOffset) {
            long nextOffset = Math.min(offset, OffsetGaps.after(offsetGaps, origin.partition(), endOffset));
            long arrivalMs = Math.max(completeUntilMs + 1, lastBatch == null ? 1 : lastBatch.arrivalMs());
            for (long from = endOffset; from < nextOffset; from += Integer.MAX_VALUE) {
                ByteBuffer batch = BatchSubset.vacancy(
                        from, Math.min(nextOffset, from + Integer.MAX_VALUE), Math.max(0, leaderEpoch));
                placeholders.add(new ArrivedBatch(batch, arrivalMs));
                bytes += batch.remaining();
            }
            if (nextOffset < offset) {
                gaps.addDeleted(nextOffset, offset, new Window(completeUntilMs + 1, seenMs - 1));
            }
            gaps.onReached(offset, seenMs);
            endOffset = offset;
            leaderEpoch = -1;
            lastBatch = null;
        }
        return placeholders;
    }

    /**
     * Precedes {@link #append}. Another replica may be less compacted than the one that the copy began with.
     *
     * @param expiredEndOffset the tombstones below it are known to have expired before the timeline began
     */
    void noteCompacted(BackupSource.Records read, long expiredEndOffset) {
        if (!read.batches().isEmpty()) {
            long compactedEndOffset = Math.min(read.compactedEndOffset(), read.highWatermark());
            cleanedOffset = bytes == 0
                    ? Math.max(cleanedOffset, compactedEndOffset)
                    : Math.min(cleanedOffset, Math.max(expiredEndOffset, compactedEndOffset));
        }
    }

    /** Returns the batches to store. */
    List<ArrivedBatch> append(BackupSource.Records read, boolean compacted, long nowMs) {
        List<ArrivedBatch> stored = new ArrayList<>(read.batches().size());
        EpochId keptId = lastBatch == null ? null : lastBatch.epochId();
        int keptEpoch = leaderEpoch;
        boolean lacksOnlyTimes = read.cleanedEndOffset() > 0
                && read.batches().stream().map(ArrivedBatch::batch).noneMatch(TimelineDraft::isSparse);
        for (ArrivedBatch arrived : read.batches()) {
            ByteBuffer batch = CompactedBatches.clip(arrived.batch(), endOffset);
            boolean sparse = isSparse(batch);
            boolean undated = lacksOnlyTimes && CommitTimes.mayBeLost(batch);
            // A topic may have been compacted before the backup first saw its configs.
            if ((sparse || undated) && (compacted || baseBytes < 0) && read.cleanedEndOffset() > endOffset) {
                gaps.openCompacted(endOffset, read.cleanedEndOffset(), completeUntilMs + 1);
            }
            if (endOffset == 0 && fromMs == 0 && !sparse) {
                firstArrivalMs = Math.max(firstArrivalMs, arrived.arrivalMs());
            }
            unread.onBatch(
                    RecordBatch.leaderEpoch(batch),
                    arrived.arrivalMs(),
                    leaderEpoch,
                    lastBatch == null ? -1 : lastBatch.arrivalMs());
            endOffset = RecordBatch.endOffset(batch);
            leaderEpoch = RecordBatch.leaderEpoch(batch);
            bytes += batch.remaining();
            lastBatch = BatchMark.of(batch, arrived.arrivalMs(), read.approximateEndOffset());
            // A placeholder has one arrival time for many batches.
            gaps.onReached(endOffset, CompactedBatches.isPlaceholder(batch) ? nowMs : arrived.arrivalMs());
            stored.add(new ArrivedBatch(batch, arrived.arrivalMs()));
        }
        if (lastBatch != null) {
            // The earliest id survives the most rollbacks.
            lastBatch = lastBatch.withEpochId(
                    keptId != null && leaderEpoch == keptEpoch
                            ? keptId
                            : read.identity().now());
        }
        approximateEndOffset = Math.max(approximateEndOffset, read.approximateEndOffset());
        if (read.completeUntilMs() > 0) {
            completeUntilMs = Math.max(completeUntilMs, read.completeUntilMs());
        }
        if (endOffset == 0 && fromMs == 0) {
            firstArrivalMs = Math.max(firstArrivalMs, completeUntilMs + 1);
        }
        if (baseBytes < 0 && completeUntilMs >= origin.resume().openedMs()) {
            baseBytes = bytes;
        }
        return stored;
    }

    private static boolean isSparse(ByteBuffer batch) {
        return RecordBatch.count(batch) <= RecordBatch.lastOffsetDelta(batch);
    }

    /** Takes the result of {@link #append}. Pending offsets may still commit with an earlier time, so they hold the timeline back. */
    void noteTransactions(
            List<ArrivedBatch> batches, boolean areGroupOffsets, Set<ByteString> unselectedTopics, long nowMs) {
        for (ArrivedBatch arrived : batches) {
            // A mirror raises the arrival times of delayed records. A restore reports those as approximate.
            boolean exact = RecordBatch.baseOffset(arrived.batch()) >= approximateEndOffset;
            noteCommit(CommitTimes.of(arrived.batch()), exact ? arrived.arrivalMs() : 0);
            noteIfMisdated(CommitTimes.of(arrived.batch()), arrived.arrivalMs(), nowMs);
            if (areGroupOffsets) {
                offsets.read(
                        arrived.batch(), arrived.arrivalMs(), new SelectedOffsets(unselectedTopics, (key, value) -> {
                            long commitMs = value == null ? 0 : value.getTransactionCommitMs();
                            noteCommit(commitMs, arrived.arrivalMs());
                            noteIfMisdated(commitMs, arrived.arrivalMs(), nowMs);
                        }));
            }
        }
        if (offsets.decidedUntilMs() != Long.MAX_VALUE) {
            latenessMs = Math.max(0, latenessMs);
            completeUntilMs = Math.max(origin.completeUntilMs(), Math.min(completeUntilMs, offsets.decidedUntilMs()));
        }
    }

    /** Takes the result of {@link #append}. The log was read to its end at {@code caughtUpMs}, by a clock other than the brokers'. */
    void noteApproximate(List<ArrivedBatch> batches, long caughtUpMs) {
        batches.stream()
                .filter(each -> RecordBatch.baseOffset(each.batch()) < approximateEndOffset)
                .mapToLong(ArrivedBatch::arrivalMs)
                .max()
                .ifPresent(lastMs ->
                        approximate.add(new Window(Math.min(origin.completeUntilMs(), caughtUpMs) + 1, lastMs)));
    }

    /** Batches from this time on were read while the filter left out a topic. Follows {@link #noteTransactions}. */
    void noteFilter(long firstMs) {
        if (latenessMs >= 0) {
            filtered.open(firstMs);
        }
    }

    /** After this time, the backup has every topic of the cluster. */
    void noteFilterEnd(long lastMs) {
        filtered.close(lastMs);
    }

    /** All partitions have been read until the time, and the source still had this history. */
    void noteShared(long timeMs) {
        sharedUntilMs = Math.max(sharedUntilMs, timeMs);
    }

    /** The source may have lost this history. */
    void noteFork() {
        forked = true;
    }

    private void noteCommit(long commitMs, long arrivalMs) {
        if (commitMs > 0) {
            latenessMs = Math.max(latenessMs, Math.max(0, arrivalMs - commitMs));
            if (arrivalMs - commitMs > CommitTimes.CLOCK_ERROR_MS) {
                lastLateMs = arrivalMs;
            }
        }
    }

    private void noteIfMisdated(long commitMs, long arrivalMs, long nowMs) {
        if (commitMs > nowMs + CLOCK_SKEW_MS) {
            misdated.add(new Window(Math.min(arrivalMs, nowMs), commitMs - 1));
        }
    }

    /** The reported end of a compaction gap may never be committed. What replaced its records had arrived when it was seen. */
    void closeGapSeenAt(long seenMs) {
        if (completeUntilMs >= seenMs) {
            gaps.onReached(Long.MAX_VALUE, seenMs);
        }
    }

    /** By its coordinator's clock, a record that replaced a compacted one can commit after its marker has arrived. */
    private Gap untilCommitted(Gap gap) {
        if (latenessMs < 0
                || gap.cause() != Gap.Cause.COMPACTED
                || GapList.isOpen(gap)
                || origin.gaps().contains(gap)) {
            return gap;
        }
        Window affected = new Window(gap.affected().firstMs(), gap.affected().lastMs() + CommitTimes.CLOCK_ERROR_MS);
        return new Gap(gap.cause(), gap.startOffset(), gap.endOffset(), affected);
    }

    Timeline toTimeline() {
        boolean isFiltered = !filtered.toList().isEmpty();
        Timeline.Resume resume = new Timeline.Resume(
                leaderEpoch,
                logStartOffset,
                cleanedOffset,
                origin.resume().openedMs(),
                baseBytes,
                bytes,
                lastBatch,
                latenessMs < 0
                        ? null
                        : new Timeline.Transactions(
                                latenessMs,
                                offsets.pending(),
                                misdated.toList(),
                                isFiltered,
                                sharedUntilMs,
                                forked,
                                isFiltered ? filtered.toList() : null,
                                lastLateMs),
                approximate.toList().isEmpty() ? null : approximate.toList(),
                unread.toRecord());
        return new Timeline(
                origin.id(),
                origin.topicId(),
                origin.partition(),
                fromMs,
                firstArrivalMs,
                startOffset,
                endOffset,
                approximateEndOffset,
                completeUntilMs,
                gaps.toList().stream().map(this::untilCommitted).toList(),
                resume);
    }
}
