// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.capture;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.PossibleLoss;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.format.Index;
import io.tidemark.backup.source.BackupSource;
import io.tidemark.client.transfer.BatchMark;
import io.tidemark.client.transfer.ReadSession;
import io.tidemark.client.transfer.follow.Copy;
import io.tidemark.client.transfer.follow.SourceEvent;
import io.tidemark.client.transfer.follow.SourceFollower;
import io.tidemark.client.transfer.follow.SourceResponse;
import io.tidemark.client.transfer.follow.Tombstones;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.RecordBatch;
import io.tidemark.text.Durations;
import io.tidemark.v1.OffsetGap;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import io.tidemark.warning.WarningCode;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Follows one partition, and starts its next timeline when the current one cannot be continued. */
public final class PartitionCapture {
    private static final long DEFAULT_DELETE_RETENTION_MS = 86_400_000;

    private final PendingChanges pending;
    private final Capture.Output output;
    private final SourceFollower follower;
    private final ElectionWatch elections;
    private TopicHistory topic;
    private Timeline timeline;
    private long highWatermark;
    private long compactionSeenMs = -1;
    private String problem = "its leader has not responded";
    /** The read position while searching for the last expired tombstone, or -1. */
    private long scanOffset = -1;

    /** The end of the last expired tombstone that the search has found. */
    private long expiredEndOffset;

    /** Until when the previous timeline had its source, while this one waits for its first later record; otherwise -1. */
    private long lostAfterMs = -1;

    /** {@link PendingChanges#failedReads} when the source last confirmed this timeline; -1 if it has not yet. */
    private long confirmedAtFailures = -1;
    /** The batches that were read since the last commit are from this time on; -1 if there are none. */
    private long uncommittedFromMs = -1;
    /** The backup's own time at the last commit before which it had read the log to its end. */
    private long caughtUpMs;

    private boolean hasCaughtUp;
    private boolean awaitsTransaction;

    /** Where the log must begin at this timeline's first read, or {@link FirstOffsets#ANY}. */
    private long expectedStartOffset = FirstOffsets.ANY;

    /** When the source lost copied records, until a listing shows whether a failback did that. */
    private @Nullable Window truncation;

    PartitionCapture(TopicHistory topic, Timeline timeline, PendingChanges pending, Capture.Output output, long nowMs) {
        this.follower = SourceFollower.awaitingProof(nowMs);
        this.elections = new ElectionWatch(timeline);
        this.topic = topic;
        this.timeline = timeline;
        this.pending = pending;
        this.output = output;
        this.caughtUpMs = pending.resumedFromMs;
        follower.resumeAfter(TimelineDraft.lastBatch(timeline));
        timeline.gaps().stream()
                .filter(gap -> GapList.isOpen(gap) && pending.resumedFromMs > 0)
                .forEach(gap -> follower.awaitReplacements(gap.endOffset(), pending.resumedFromMs));
    }

    public BackupSource.Position position() {
        SourceFollower.Position next =
                follower.position(offset(), scanOffset < 0 ? timeline.resume().leaderEpoch() : -1);
        BatchMark last = follower.isChecking() ? timeline.resume().lastBatch() : null;
        return new BackupSource.Position(
                topic.id(),
                topic.name(),
                timeline.partition(),
                next.offset(),
                next.lastEpoch(),
                last == null ? null : last.epochId());
    }

    public boolean isCompleteUntil(long timeMs) {
        return timeline.completeUntilMs() >= Math.max(timeMs, timeline.fromMs())
                && timeline.gaps().stream().noneMatch(GapList::isOpen);
    }

    /** How many offsets are known to be unread. */
    public long lag() {
        return Math.max(0, highWatermark - offset());
    }

    /** The partition's name, and why it is not complete. */
    public String describeProblem() {
        return name() + ": " + problem;
    }

    /** Whether the last read reached an open transaction's records, or left its group offsets pending. */
    public boolean awaitsTransaction() {
        return awaitsTransaction;
    }

    /** Takes the result of reading at {@link #position}. */
    public void accept(BackupSource.Read read, long nowMs) {
        long readOffset = position().offset();
        awaitsTransaction = false;
        SourceEvent event = follower.classify(response(read, readOffset), copy(nowMs), nowMs)
                .event();
        switch (event) {
            case RECORDS, TRIMMED, TOMBSTONES_EXPIRED -> onRecords((BackupSource.Records) read, event, nowMs);
            case VERIFIED -> onVerified((BackupSource.Records) read, nowMs);
            case UNAVAILABLE, TOPIC_GONE -> {
                problem = ((BackupSource.Unavailable) read).reason();
                pending.failedReads++;
            }
            case STALE_LEADER ->
                problem = "a broker's log differs from the copy, and it has not confirmed that it is the leader";
            case CHECKING, WAITING, SHORTER ->
                problem = "its leader has not confirmed that it still has the records that were copied";
            case TRUNCATED, ROLLED_BACK ->
                startNewHistory(
                        " was truncated below offset " + offset()
                                + " in the cluster, by a failback, an unclean election or a start from older data.",
                        nowMs);
            case START_RECEDED ->
                startNewHistory(
                        " begins at offset " + ((BackupSource.Records) read).logStartOffset() + " again instead of "
                                + logStartOffset() + ", as after a start from older data.",
                        nowMs);
            case EVIDENCE_COMPACTED -> {
                updateTransactions(TimelineDraft::noteFork);
                startTimeline(0, Math.min(logStartOffset(), ((BackupSource.Records) read).logStartOffset()), nowMs, 0);
            }
            case EVIDENCE_DELETED -> {
                // The log may have had other records at the copied offsets until the deletion was seen.
                if (readOffset == timeline.endOffset() && logStartOffset() < readOffset) {
                    updateTransactions(TimelineDraft::noteFork);
                    startTimeline(nowMs, readOffset, nowMs, 0);
                }
            }
        }
    }

    /** A topic that is gone counts as unavailable, until a listing shows what became of it. */
    private static SourceResponse response(BackupSource.Read read, long readOffset) {
        if (!(read instanceof BackupSource.Records records)) {
            return read instanceof BackupSource.Diverged
                    ? new SourceResponse.Diverged()
                    : new SourceResponse.Failed(false);
        } else if (records.logStartOffset() > readOffset) {
            return new SourceResponse.BelowStart(records.logStartOffset());
        }
        return new SourceResponse.Records(
                records.batches().stream().map(ArrivedBatch::batch).toList(),
                records.logStartOffset(),
                records.highWatermark(),
                new SourceResponse.History(
                        records.batches().stream().map(ArrivedBatch::arrivalMs).toList(),
                        records.approximateEndOffset(),
                        records.completeUntilMs(),
                        records.compactedEndOffset(),
                        records.identity().keepsEpoch()),
                records.session());
    }

    private Copy copy(long nowMs) {
        Timeline.Resume resume = timeline.resume();
        boolean isEmpty = resume.bytes() == 0;
        // The batch that holds the log start may begin in a gap after the stored ones.
        long boundaryOffset =
                resume.leaderEpoch() >= 0 ? offset() : isEmpty ? 0 : GapList.startOfDeleted(timeline.gaps(), offset());
        // After the base copy, every expired tombstone counts, whatever configs the backup saw.
        boolean isWithinRetention = resume.baseBytes() < 0 && nowMs - resume.openedMs() < shortestDeleteRetentionMs();
        return new Copy(
                logStartOffset(),
                offset(),
                scanOffset < 0 ? boundaryOffset : 0,
                resume.leaderEpoch(),
                timeline.completeUntilMs(),
                false,
                isEmpty ? Tombstones.NONE_NEEDED : new Tombstones(resume.cleanedOffset(), isWithinRetention));
    }

    /** The batches after the compared one are new. */
    private void onVerified(BackupSource.Records records, long nowMs) {
        if (!records.batches().isEmpty()) {
            ByteBuffer first = records.batches().get(0).batch();
            if (RecordBatch.endOffset(first) == offset() && RecordBatch.count(first) > 0) {
                accept(records.withoutFirst(), nowMs);
            }
        }
    }

    private void onRecords(BackupSource.Records records, SourceEvent event, long nowMs) {
        List<ArrivedBatch> batches = records.batches();
        long endOffset = batches.isEmpty()
                ? offset()
                : RecordBatch.endOffset(batches.get(batches.size() - 1).batch());
        problem = records.highWatermark() > endOffset
                ? "it is still being copied"
                : "its leader has not confirmed that it is complete (a transaction may be open, or a replica down)";
        highWatermark = records.highWatermark() < 0 ? highWatermark : records.highWatermark();
        if (scanOffset >= 0 || event == SourceEvent.TOMBSTONES_EXPIRED) {
            scan(records, Math.max(endOffset, records.logStartOffset()), nowMs);
        } else {
            if (response(records, offset()) instanceof SourceResponse.Records copied) {
                follower.onCopied(copied, batches.size(), offset(), nowMs);
            }
            extend(records, nowMs);
            Timeline.Transactions seen = timeline.resume().transactions();
            awaitsTransaction = records.hasOpenTransaction()
                    || (seen != null && !seen.pendingOffsets().isEmpty());
        }
    }

    private void startNewHistory(String cause, long nowMs) {
        String message = name() + cause + " Copying it again; earlier points in time remain restorable.";
        elections.onTruncated(timeline.resume().leaderEpoch());
        truncation = new Window(truncation == null ? timeline.completeUntilMs() + 1 : truncation.firstMs(), nowMs);
        WarningCode code =
                isFailback(truncation) ? WarningCode.COPIED_AGAIN_AFTER_FAILBACK : WarningCode.CLUSTER_LOST_RECORDS;
        output.onFinding(code.of(name(), message));
        BatchMark last = follower.last();
        // A timeline that has not caught up yet is complete only until a time that its predecessor serves.
        long servedMs = Math.max(timeline.completeUntilMs(), timeline.fromMs() - 1);
        long lastSeenMs = last == null || last.arrivalMs() < 0 ? -1 : Math.max(last.arrivalMs(), servedMs);
        updateTransactions(TimelineDraft::noteFork);
        startTimeline(nowMs, 0, nowMs, 0);
        lostAfterMs = lastSeenMs;
        expectedStartOffset = FirstOffsets.ANY;
        elections.onNewHistory();
    }

    private boolean isFailback(Window times) {
        Long truncatedMs = topic.latest().settings().truncatedMs();
        return truncatedMs != null && truncatedMs >= times.firstMs();
    }

    /** Takes the topic as a listing describes it. */
    void onDescribed(TopicDescription described, FirstOffsets firstOffsets, long seenMs) {
        int number = timeline.partition();
        boolean isFirstRead = UnreadTimes.awaitsFirstRead(timeline);
        if (isFirstRead) {
            expectedStartOffset = firstOffsets.of(topic, number, described.getStatus());
        }
        if (number >= described.getPartitionsCount()) {
            return;
        }
        PartitionRecord partition = described.getPartitions(number);
        Optional<Window> elected = elections.onListing(partition, unreadFromMs(), seenMs);
        if (partition.getLastUncleanLeaderEpoch() >= 0 || timeline.resume().unread() != null) {
            update(draft -> {
                draft.unread.setUncleanEpoch(partition.getLastUncleanLeaderEpoch());
                elected.ifPresent(draft.unread::addElected);
            });
        }
        elected.ifPresent(times -> pending.onEvent(times.lastMs() + 1));
        if (elected.isPresent() && (!isFirstRead || expectedStartOffset != FirstOffsets.ANY)) {
            onPossibleLoss(PossibleLoss.Cause.UNCLEAN_ELECTION);
        }
    }

    /** What has truncated one partition may have taken unread records from any other whose broker has restarted. */
    void reportTruncation() {
        if (!elections.explainTruncation() && truncation != null && !isFailback(truncation)) {
            pending.rollbacks.add(truncation);
        }
        truncation = null;
    }

    /** The cluster may have started from older data within this window. */
    void onRollback(Window rollback, Catalog catalog) {
        Optional<Window> times = UnreadTimes.before(rollback, timeline);
        if (times.isPresent()
                && !catalog.wasCreatedAfter(topic, times.get().lastMs())
                && update(draft -> draft.unread.addRolledBack(times.get()))) {
            onPossibleLoss(PossibleLoss.Cause.ROLLBACK);
        }
    }

    /** The many partitions of the group offsets must not displace the others in a message. */
    private void onPossibleLoss(PossibleLoss.Cause cause) {
        pending.onPossibleLoss(cause, topic.name().equals(TopicSettings.GROUP_OFFSETS) ? topic.name() : name());
    }

    private long unreadFromMs() {
        return Math.max(UnreadTimes.firstMs(timeline), topic.notBeforeMs());
    }

    /** A record that arrived after the lost ones shows that the cluster already had the new history. */
    private void dateNewHistory(TimelineDraft draft, BackupSource.Records records) {
        for (ArrivedBatch each : records.batches()) {
            if (lostAfterMs >= 0 && each.arrivalMs() > lostAfterMs && records.logStartOffset() == 0) {
                draft.serveFrom(each.arrivalMs());
                lostAfterMs = -1;
            }
        }
    }

    long completeUntilMs() {
        return timeline.completeUntilMs();
    }

    /** The latest listing describes the times after {@code listedAfterMs}, and may show a topic that the new batches predate. */
    void beforeCommit(long listedAfterMs) {
        if (!pending.leavesOutTopics) {
            updateTransactions(draft -> draft.noteFilterEnd(listedAfterMs));
        } else if (uncommittedFromMs >= 0) {
            updateTransactions(draft -> draft.noteFilter(uncommittedFromMs));
        }
        // What the other partitions have read is of this timeline's history, unless a read has failed since its own
        // last one.
        if (confirmedAtFailures == pending.failedReads) {
            updateTransactions(draft -> draft.noteShared(pending.sharedUntilMs));
        }
    }

    void onCommitted(long committedMs) {
        caughtUpMs = hasCaughtUp ? committedMs : caughtUpMs;
        hasCaughtUp = false;
        uncommittedFromMs = -1;
    }

    private void updateTransactions(Consumer<TimelineDraft> change) {
        if (timeline.hasTransactions()) {
            update(change);
        }
    }

    /** Returns whether the timeline has changed. */
    private boolean update(Consumer<TimelineDraft> change) {
        TimelineDraft draft = new TimelineDraft(timeline);
        change.accept(draft);
        Timeline updated = draft.toTimeline();
        if (updated.equals(timeline)) {
            return false;
        }
        timeline = pending.put(updated);
        return true;
    }

    /** Continues from the timeline as the next commit will hold it. */
    void adoptPending() {
        timeline = pending.timelines.getOrDefault(timeline.id(), timeline);
    }

    void setTopic(TopicHistory latest) {
        topic = latest;
    }

    private void extend(BackupSource.Records records, long nowMs) {
        TimelineDraft draft = new TimelineDraft(timeline);
        long logStart = records.logStartOffset();
        ReadSession session = records.session();
        if (session != null) {
            draft.unread.onRead(unreadFromMs(), session.brokerStartedMs());
            elections.onRead(session.leaderEpoch(), unreadFromMs(), nowMs);
        }
        if (logStart > logStartOffset()) {
            raiseLogStart(draft, logStart, nowMs);
        }
        if (logStart <= offset()) {
            // Compaction may have been enabled and disabled again between two listings.
            boolean compacted = records.compactedEndOffset() > offset()
                    || topic.versions().stream()
                            .anyMatch(version -> version.settings().isCompacted());
            dateNewHistory(draft, records);
            draft.noteCompacted(records, expiredEndOffset);
            List<ArrivedBatch> batches = draft.append(records, compacted, nowMs);
            draft.noteTransactions(
                    batches, topic.name().equals(TopicSettings.GROUP_OFFSETS), pending.unselectedTopics, nowMs);
            store(draft, batches, nowMs);
        }
        if (compactionSeenMs < 0 || records.cleanedEndOffset() > 0) {
            compactionSeenMs = nowMs;
        }
        draft.closeGapSeenAt(compactionSeenMs);
        draft.noteShared(pending.sharedUntilMs);
        timeline = pending.put(draft.toTimeline());
        confirmedAtFailures = pending.failedReads;
        hasCaughtUp = lag() == 0;
        follower.resumeAfter(timeline.resume().lastBatch());
        timeline.gaps().stream()
                .filter(gap -> !GapList.isOpen(gap))
                .forEach(gap -> pending.onEvent(gap.affected().lastMs() + 1));
        if (lag() == 0 && TimelineDraft.isBaseOutgrown(timeline, records.compactedEndOffset(), nowMs)) {
            startTimeline(0, logStartOffset(), nowMs, 0);
            // The run's last point must not need the old copy.
            pending.onEvent(timeline.fromMs());
        }
    }

    private void raiseLogStart(TimelineDraft draft, long logStart, long nowMs) {
        long seenMs = Math.max(nowMs, timeline.completeUntilMs() + 1);
        long expected = TimelineDraft.isUnread(timeline) ? expectedStartOffset : offset();
        List<OffsetGap> gaps = topic.latest().settings().gaps();
        store(draft, draft.raiseLogStart(logStart, seenMs, expected == 0 && timeline.fromMs() == 0, gaps), nowMs);
        pending.logStarts.add(new Index.LogStart(timeline.id(), seenMs, logStart));
        pending.onEvent(seenMs);
        FirstOffsets.deletedUnread(name(), gaps, timeline.partition(), expected, logStart)
                .ifPresent(finding -> {
                    expectedStartOffset = logStart;
                    output.onFinding(finding);
                });
    }

    private void store(TimelineDraft draft, List<ArrivedBatch> batches, long nowMs) {
        if (batches.isEmpty()) {
            return;
        }
        long firstMs = timeline.completeUntilMs() + 1;
        uncommittedFromMs = uncommittedFromMs < 0 ? firstMs : Math.min(uncommittedFromMs, firstMs);
        if (pending.leavesOutTopics) {
            draft.noteFilter(firstMs);
        }
        draft.noteApproximate(batches, Math.min(caughtUpMs, nowMs));
        output.store(timeline.id(), batches);
    }

    /** Reads to the end without storing, so that tombstones which have already expired do not stop the next copy too. */
    private void scan(BackupSource.Records records, long endOffset, long nowMs) {
        expiredEndOffset = Math.max(scanOffset < 0 ? 0 : expiredEndOffset, expiredEnd(records));
        scanOffset = endOffset;
        if (lag() == 0) {
            output.onFinding(
                    WarningCode.COPIED_AGAIN_FOR_TOMBSTONES.of(
                            name(),
                            "Tombstones of " + name()
                                    + " may have expired before the backup read them. Copying it again. To avoid this, back up more often than delete.retention.ms."));
            startTimeline(0, logStartOffset(), nowMs, expiredEndOffset);
        }
    }

    private void startTimeline(long notBeforeMs, long offset, long nowMs, long cleanedOffset) {
        long fromMs = Math.max(notBeforeMs, Math.max(timeline.fromMs(), timeline.completeUntilMs() + 1));
        // The log start is known to apply only from now on, unless it never moved.
        fromMs = offset > timeline.startOffset() ? Math.max(fromMs, nowMs) : fromMs;
        expectedStartOffset = timeline.endOffset();
        timeline = pending.open(
                topic.id(),
                timeline.partition(),
                fromMs,
                timeline.firstArrivalMs(),
                offset,
                Timeline.Resume.opened(nowMs, cleanedOffset));
        scanOffset = -1;
        expiredEndOffset = cleanedOffset;
        lostAfterMs = -1;
        follower.beginAgain();
    }

    private static long expiredEnd(BackupSource.Records records) {
        return records.batches().stream()
                .map(ArrivedBatch::batch)
                .filter(CompactedBatches::hasExpiredTombstones)
                .mapToLong(RecordBatch::endOffset)
                .max()
                .orElse(0);
    }

    private long shortestDeleteRetentionMs() {
        return topic.versions().stream()
                .mapToLong(version -> version.settings()
                        .effective("delete.retention.ms")
                        .map(text -> Durations.parseMillis(text, 1))
                        .orElse(DEFAULT_DELETE_RETENTION_MS))
                .min()
                .orElseThrow();
    }

    private long logStartOffset() {
        return Math.max(timeline.startOffset(), timeline.resume().logStartOffset());
    }

    /** How far the partition has been read. A read that only compares histories lies below this. */
    public long offset() {
        return scanOffset < 0 ? timeline.endOffset() : scanOffset;
    }

    /** Such as {@code orders-0}. */
    public String name() {
        return topic.name() + "-" + timeline.partition();
    }
}
