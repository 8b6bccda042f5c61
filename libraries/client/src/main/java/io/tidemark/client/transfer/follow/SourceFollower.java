// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer.follow;

import io.tidemark.client.transfer.BatchMark;
import io.tidemark.client.transfer.HistoryCheck;
import io.tidemark.client.transfer.ReadPosition;
import io.tidemark.client.transfer.ReadSession;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Follows one source partition: it chooses where to read next, and classifies each response. The reader only decides how to
 * react. Not thread-safe.
 */
public final class SourceFollower {
    private final HistoryCheck history = new HistoryCheck();
    private final Replacements replacements = new Replacements();
    private final LeaderCheck leader;
    private final boolean beginsAgain;

    /** Where to read, and the leader epoch of the batch before that offset, or -1. */
    public record Position(long offset, int lastEpoch) {}

    /**
     * The meaning of a response.
     *
     * @param intactBatches how many of its leading batches the copy may take
     * @param startsEarlier whether it continues the copy, but from a source that has offsets below the copy's log start
     */
    public record Finding(SourceEvent event, int intactBatches, boolean startsEarlier) {
        Finding(SourceEvent event) {
            this(event, 0, false);
        }
    }

    private SourceFollower(LeaderCheck leader, boolean beginsAgain) {
        this.leader = leader;
        this.beginsAgain = beginsAgain;
    }

    /**
     * For a reader that begins a new copy when the history changes. A broker must prove that it leads the partition before it can
     * cause that. The reader's times are on the source's clock.
     */
    public static SourceFollower awaitingProof(long nowMs) {
        return new SourceFollower(new LeaderCheck.ByPromise(nowMs), true);
    }

    /**
     * For a reader that believes a contradiction once it has lasted for a time, on any clock. It continues past a log start that has
     * receded, so it gets {@link Finding#startsEarlier} and never {@link SourceEvent#START_RECEDED}.
     */
    public static SourceFollower waiting(long patienceMs) {
        return new SourceFollower(new LeaderCheck.ByPatience(patienceMs), false);
    }

    /** Starts from the last batch that the copy holds; null if it holds none at its end. */
    public void resumeAfter(@Nullable BatchMark batch) {
        history.resumeAfter(batch);
    }

    /** The copy continues without any of its records. */
    public void beginAgain() {
        resumeAfter(null);
        replacements.clear();
    }

    /** The copy lacks compacted records whose replacements lie below the offset, and had arrived by the time. */
    public void awaitReplacements(long endOffset, long timeMs) {
        awaitReplacements(endOffset, Integer.MAX_VALUE, timeMs);
    }

    /** The same, for replacements that have at most this leader epoch. */
    public void awaitReplacements(long endOffset, int leaderEpoch, long timeMs) {
        replacements.await(endOffset, leaderEpoch, timeMs);
    }

    /** Whether compaction has removed records from the leading batches of a response to a copy that ends at the offset. */
    public static boolean lacksRecords(SourceResponse.Records records, int batches, long endOffset) {
        return Replacements.lacksRecords(records, batches, endOffset);
    }

    /**
     * The copy, which ended at the offset, has taken the leading batches of a response.
     *
     * @param timeMs when the response had arrived, as near to the source's clock as the reader knows
     */
    public void onCopied(SourceResponse.Records records, int batches, long endOffset, long timeMs) {
        replacements.onCopied(records, batches, endOffset, timeMs);
        mark(records, batches);
    }

    /** Without arrival times, only a batch with records can be recognized later. */
    private void mark(SourceResponse.Records records, int batches) {
        int index = batches - 1;
        while (index >= 0
                && records.history() == null
                && RecordBatch.count(records.batches().get(index)) == 0) {
            index--;
        }
        BatchMark mark = records.mark(index);
        if (mark != null) {
            history.onCopied(mark);
        }
    }

    /** The batch by which the copied history is recognized, if any. */
    public @Nullable BatchMark last() {
        return history.last();
    }

    /** Reading has paused, or a response was not classified. A series of contradictions ends with that. */
    public void interrupt() {
        leader.reset();
    }

    /** Whether the next read is for a check, and not at the end of the copy. */
    public boolean isChecking() {
        return leader.offset() >= 0 || history.isProbing();
    }

    /** The next read for a copy that ends at this offset and epoch. */
    public Position position(long endOffset, int lastEpoch) {
        return isChecking()
                ? new Position(leader.offset() >= 0 ? leader.offset() : history.probeOffset(), ReadPosition.NO_EPOCH)
                : new Position(endOffset, lastEpoch);
    }

    /** Classifies the response to a read at {@link #position}. */
    public Finding classify(SourceResponse response, Copy copy, long nowMs) {
        if (response instanceof SourceResponse.Failed failed) {
            history.onFailure();
            leader.reset();
            return new Finding(failed.isTopicGone() ? SourceEvent.TOPIC_GONE : SourceEvent.UNAVAILABLE);
        }
        boolean isForLeaderCheck = leader.offset() >= 0;
        leader.onResponse(response);
        if (isForLeaderCheck) {
            return new Finding(SourceEvent.STALE_LEADER);
        } else if (response instanceof SourceResponse.Records records) {
            return onRecords(records, copy, nowMs);
        } else if (response instanceof SourceResponse.BelowStart below) {
            return new Finding(onBelowStart(below.logStartOffset(), nowMs));
        } else if (history.isProbing()) {
            history.onBeyondEnd();
            return new Finding(SourceEvent.CHECKING);
        }
        return contradiction(SourceEvent.TRUNCATED, copy, nowMs);
    }

    private Finding contradiction(SourceEvent event, Copy copy, long nowMs) {
        return new Finding(copy.isFenced() || leader.believes(nowMs) ? event : SourceEvent.STALE_LEADER);
    }

    private SourceEvent onBelowStart(long logStartOffset, long nowMs) {
        if (history.isProbing()) {
            history.onBelowStart(logStartOffset);
            return SourceEvent.CHECKING;
        }
        leader.reset();
        leader.onLearned(nowMs);
        return SourceEvent.TRIMMED;
    }

    private Finding onRecords(SourceResponse.Records records, Copy copy, long nowMs) {
        boolean startsEarlier = records.logStartOffset() >= 0 && records.logStartOffset() < copy.logStartOffset();
        if (startsEarlier && beginsAgain && hasRestarted(records.session(), copy)) {
            return contradiction(SourceEvent.START_RECEDED, copy, nowMs);
        } else if (history.isProbing()) {
            return new Finding(onProbe(records, copy));
        } else if (!history.admits(records.session())) {
            return new Finding(SourceEvent.CHECKING);
        } else if (!records.batches().isEmpty() && spans(records.batches().get(0), copy.boundaryOffset())) {
            return new Finding(SourceEvent.ROLLED_BACK);
        } else if (replacements.areLost(records, copy)) {
            replacements.clear();
            return new Finding(SourceEvent.EVIDENCE_COMPACTED);
        }
        leader.reset();
        if (records.logStartOffset() > copy.logStartOffset()
                || !records.batches().isEmpty()) {
            leader.onLearned(nowMs);
        }
        int intact = copy.tombstones().intactBatches(records, copy.endOffset());
        return new Finding(
                intact < records.batches().size() ? SourceEvent.TOMBSTONES_EXPIRED : SourceEvent.RECORDS,
                intact,
                startsEarlier);
    }

    /** A new leader that kept running has only missed the latest retention, and applies it soon. */
    private static boolean hasRestarted(@Nullable ReadSession session, Copy copy) {
        return session != null && session.brokerStartedMs() > copy.completeUntilMs();
    }

    /** Compaction merges only placeholders. */
    private static boolean spans(ByteBuffer batch, long offset) {
        return RecordBatch.baseOffset(batch) < offset
                && RecordBatch.endOffset(batch) > offset
                && !CompactedBatches.isPlaceholder(batch);
    }

    private SourceEvent onProbe(SourceResponse.Records records, Copy copy) {
        SourceResponse.History known = records.history();
        HistoryCheck.Probe probe = new HistoryCheck.Probe(
                records.session(),
                records.mark(0),
                records.batches().isEmpty()
                        ? ReadPosition.NO_EPOCH
                        : RecordBatch.leaderEpoch(records.batches().get(0)),
                records.logStartOffset(),
                records.endOffset(),
                known == null ? 0 : known.completeUntilMs(),
                known != null && known.keepsEpoch());
        boolean isShorter = records.endOffset() < Objects.requireNonNull(last()).endOffset();
        return switch (history.onProbe(probe, copy.lastEpoch(), copy.completeUntilMs())) {
            case PENDING -> SourceEvent.CHECKING;
            case WAITING -> isShorter ? SourceEvent.SHORTER : SourceEvent.WAITING;
            case SAME -> SourceEvent.VERIFIED;
            case DIFFERENT -> SourceEvent.ROLLED_BACK;
            case DELETED -> SourceEvent.EVIDENCE_DELETED;
            case UNKNOWN -> SourceEvent.EVIDENCE_COMPACTED;
        };
    }
}
