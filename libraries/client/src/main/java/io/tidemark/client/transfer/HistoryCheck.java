// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Establishes that a source partition still has the history that was copied from it.
 *
 * <p>Leader epochs reveal a truncation. They do not reveal a cluster that was restarted from an older copy of its disks,
 * which counts through the same epochs again. So before a copier accepts anything from a new {@link ReadSession}, it
 * probes: it reads at {@link #probeOffset}, without a last epoch, and reports the outcome here. If the source recognizes the {@link
 * EpochId} of the last copied batch, its epoch decides. Otherwise the batch itself is compared. Pure, and not thread-safe.
 */
public final class HistoryCheck {
    /** The outcome of a probe. */
    public enum Verdict {
        /** Probe again. */
        PENDING,
        /** The source cannot serve the batch yet. Pause, then continue reading. */
        WAITING,
        /** The source has the copied history. */
        SAME,
        /** The source has another history. */
        DIFFERENT,
        /** The source has deleted every copied offset, so nothing is left to compare. */
        DELETED,
        /** Compaction has removed all evidence. */
        UNKNOWN
    }

    /**
     * A successful read at the probe offset.
     *
     * @param session null for a source that cannot name one
     * @param first the first batch, if any, whose leader epoch is {@code firstEpoch}
     * @param completeUntilMs all batches after the response arrive after this time; 0 if unknown
     * @param keepsEpoch whether the source has recognized the id of the copy's last leader epoch
     */
    public record Probe(
            @Nullable ReadSession session,
            @Nullable BatchMark first,
            int firstEpoch,
            long logStartOffset,
            long highWatermark,
            long completeUntilMs,
            boolean keepsEpoch) {}

    private enum Step {
        /** Not probing. */
        COPY,
        /** Reading the last copied batch, or the log start if that is higher. */
        LAST,
        /** Looking for the end of a log that is shorter than the copy. */
        END
    }

    private @Nullable BatchMark last;
    private @Nullable ReadSession verified;
    private boolean hasVerified;
    private Step step = Step.COPY;
    private long probeOffset = -1;

    /** Starts from the last batch that a copy holds; null if it holds none. */
    public void resumeAfter(@Nullable BatchMark batch) {
        last = batch;
        enter(Step.COPY, -1);
        if (!hasVerified) {
            probe();
        }
    }

    /** The copy has grown by a batch from an admitted read. */
    public void onCopied(BatchMark batch) {
        last = batch;
    }

    /** The last copied batch, if any. */
    public @Nullable BatchMark last() {
        return last;
    }

    /** Whether the next read is a probe. */
    public boolean isProbing() {
        return step != Step.COPY;
    }

    /** Where to read while {@link #isProbing}. */
    public long probeOffset() {
        return probeOffset;
    }

    /** Whether the copier may use an ordinary read. If not, it drops the read and probes. */
    public boolean admits(@Nullable ReadSession session) {
        if (last == null) {
            accept(session, Verdict.SAME);
        } else if (!hasVerified || !Objects.equals(session, verified)) {
            probe();
        }
        return !isProbing();
    }

    /**
     * A read has failed. A source that came back with a lower leader epoch refuses every ordinary read, so probes and
     * ordinary reads alternate.
     */
    public void onFailure() {
        hasVerified &= verified != null;
        if (isProbing()) {
            enter(Step.COPY, -1);
        } else {
            probe();
        }
    }

    /** The probe offset is below the source's log start. */
    public void onBelowStart(long logStartOffset) {
        enter(step, logStartOffset);
    }

    /** The probe offset is above the source's log end. That proves nothing yet: the broker may be a former leader. */
    public void onBeyondEnd() {
        enter(Step.END, 0);
    }

    /**
     * Judges a probe. After {@code SAME}, {@code DELETED} and {@code UNKNOWN}, reads of its session are admitted.
     *
     * @param lastEpoch the source's leader epoch of the last copied batch; -1 if unknown
     * @param completeUntilMs the copy has everything that the source had at this time
     */
    public Verdict onProbe(Probe probe, int lastEpoch, long completeUntilMs) {
        boolean isIdentified = probe.keepsEpoch() && lastEpoch >= 0;
        BatchMark copied = Objects.requireNonNull(last, "not probing");
        if (isIdentified) {
            copied = copied.withoutTime();
        }
        BatchMark found = probe.first();
        ReadSession session = probe.session();
        if (session != null && session.equals(verified)) {
            return accept(session, Verdict.SAME);
        }
        boolean overlaps = found != null && found.baseOffset() < copied.endOffset();
        if (found != null && overlaps && copied.excludes(found, probe.logStartOffset())) {
            return Verdict.DIFFERENT;
        } else if (probe.highWatermark() < copied.endOffset()) {
            return onShorter(probe, copied);
        } else if (step == Step.END) {
            probe();
            return Verdict.PENDING;
        } else if (found == null && probeOffset < copied.endOffset()) {
            return Verdict.WAITING;
        }
        Verdict verdict =
                found != null && overlaps ? compare(probe, copied, found, lastEpoch, isIdentified) : Verdict.UNKNOWN;
        if (verdict == Verdict.UNKNOWN) {
            verdict = withoutEvidence(probe, copied, completeUntilMs);
        }
        return verdict == Verdict.DIFFERENT ? verdict : accept(session, verdict);
    }

    private static Verdict compare(
            Probe probe, BatchMark copied, BatchMark found, int lastEpoch, boolean isIdentified) {
        boolean sameEpoch = lastEpoch < 0 || probe.firstEpoch() == lastEpoch;
        boolean sameEnd = found.endOffset() == copied.endOffset();
        if (isIdentified || (sameEnd && found.content() == BatchMark.Content.RECORDS)) {
            return sameEpoch ? Verdict.SAME : Verdict.DIFFERENT;
        }
        // Older disks can have a log that was truncated since, with other and earlier batches at the same offsets.
        boolean sameTime = copied.content() == BatchMark.Content.NONE || found.arrivalMs() == copied.arrivalMs();
        return sameEnd && copied.isTimedLike(found) && sameEpoch && sameTime ? Verdict.SAME : Verdict.UNKNOWN;
    }

    /** Only the current leader can promise that nothing more arrives before a time, here that of the copied batch. */
    private Verdict onShorter(Probe probe, BatchMark copied) {
        if (probeOffset < probe.highWatermark()) {
            enter(Step.END, probe.highWatermark());
            return Verdict.PENDING;
        } else if (copied.arrivalMs() >= 0 && probe.completeUntilMs() >= copied.arrivalMs()) {
            return Verdict.DIFFERENT;
        }
        enter(Step.COPY, -1);
        return Verdict.WAITING;
    }

    /** A broker that has been running since the copy was made has not been started from older disks. */
    private static Verdict withoutEvidence(Probe probe, BatchMark copied, long completeUntilMs) {
        ReadSession session = probe.session();
        if (session == null
                || (session.brokerStartedMs() > 0
                        && session.brokerStartedMs() <= Math.max(copied.arrivalMs(), completeUntilMs))) {
            return Verdict.SAME;
        }
        return probe.logStartOffset() >= copied.endOffset() ? Verdict.DELETED : Verdict.UNKNOWN;
    }

    private Verdict accept(@Nullable ReadSession session, Verdict verdict) {
        verified = session;
        hasVerified = true;
        enter(Step.COPY, -1);
        return verdict;
    }

    private void probe() {
        if (last != null) {
            enter(Step.LAST, last.endOffset() - 1);
        }
    }

    private void enter(Step next, long offset) {
        step = next;
        probeOffset = offset;
    }
}
