// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group.share;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_RECORD_STATE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_REQUEST;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_RENEW;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_UNSEEN;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_UNSPECIFIED;
import static io.tidemark.v1.ShareRecordState.SHARE_RECORD_STATE_EXHAUSTED;
import static io.tidemark.v1.ShareRecordState.SHARE_RECORD_STATE_FINISHED;
import static io.tidemark.v1.ShareRecordState.SHARE_RECORD_STATE_REJECTED;
import static io.tidemark.v1.ShareRecordState.SHARE_RECORD_STATE_UNSPECIFIED;

import io.tidemark.engine.group.share.ShareTotals.Kind;
import io.tidemark.engine.group.share.Window.State;
import io.tidemark.v1.AcquiredRecords;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ShareAcknowledgeType;
import io.tidemark.v1.ShareAcknowledgement;
import io.tidemark.v1.ShareRange;
import io.tidemark.v1.ShareRecordState;
import io.tidemark.v1.ShareState;
import io.tidemark.v1.SkippedOffsets;
import io.tidemark.wire.ShareStates;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * One share group's records in one partition: their states, delivery counts and locks. A change applies at once and is never rolled
 * back. The caller stores {@link #state} whenever {@link #version} has risen, and reports an acknowledgement only after that.
 *
 * <p>Pure and not thread-safe.
 */
public final class SharePartition {
    /** From {@link #nextOffset} when no record can be acquired. */
    public static final long NONE = -1;

    private final Window window;
    private Lineage lineage;
    private List<SkippedOffsets> skipped;
    private final ShareTotals totals = new ShareTotals();
    private long logStartOffset;
    private long firstDeadlineMs = Long.MAX_VALUE;
    private long version;

    /** Why acknowledgements were refused. */
    public record Refused(ErrorCode error, String message) {}

    /** Continues from a stored state, without what the log has lost since. */
    public SharePartition(long startOffset, ShareState stored, LogHistory log) {
        long storedEnd = ShareStates.endOffset(startOffset, stored);
        long commonEnd = log.commonEnd(stored, storedEnd);
        window = new Window(Math.min(startOffset, commonEnd));
        lineage = new Lineage(log.epochs());
        skipped = log.skipped();
        for (ShareRange range : ShareStates.clip(stored, commonEnd).getRangesList()) {
            while (window.end() < range.getFirstOffset()) {
                window.append(State.AVAILABLE, 0, 1);
            }
            int size = (int) (range.getEndOffset() - range.getFirstOffset());
            while (window.end() < range.getEndOffset()) {
                window.append(stateOf(range.getState()), range.getDeliveryCount(), size);
            }
        }
        window.advance(0);
        onLogStart(log.startOffset());
        boolean isStored = window.start() == startOffset
                && commonEnd == storedEnd
                && state().getEpochsList().equals(stored.getEpochsList());
        version += isStored ? 0 : 1;
    }

    private static State stateOf(ShareRecordState stored) {
        return switch (stored) {
            case SHARE_RECORD_STATE_FINISHED -> State.FINISHED;
            case SHARE_RECORD_STATE_REJECTED -> State.REJECTED;
            case SHARE_RECORD_STATE_EXHAUSTED -> State.EXHAUSTED;
            case SHARE_RECORD_STATE_UNSPECIFIED, UNRECOGNIZED -> State.AVAILABLE;
        };
    }

    /** The same leader continues in its next epoch, with the same records. */
    public void onNextEpoch(LogHistory log) {
        lineage = new Lineage(log.epochs());
        skipped = log.skipped();
    }

    /** Every record below this offset is finished. */
    public long startOffset() {
        return window.start();
    }

    /** The offset after the last one that was delivered or finished. */
    public long endOffset() {
        return window.end();
    }

    /** Rises with every change of {@link #state} and {@link #startOffset}. It is 0 while they equal the stored ones. */
    public long version() {
        return version;
    }

    public ShareTotals totals() {
        return totals;
    }

    /** The ranges and epochs to store. A delivery in flight is not counted yet. */
    public ShareState state() {
        ShareState.Builder state = ShareState.newBuilder();
        long first = window.start();
        for (long offset = first + 1; offset <= window.end(); offset++) {
            if (offset == window.end()
                    || storedState(offset) != storedState(first)
                    || storedCount(offset) != storedCount(first)) {
                if (storedState(first) != SHARE_RECORD_STATE_UNSPECIFIED || storedCount(first) > 0) {
                    state.addRanges(ShareRange.newBuilder()
                            .setFirstOffset(first)
                            .setEndOffset(offset)
                            .setState(storedState(first))
                            .setDeliveryCount(storedCount(first)));
                }
                first = offset;
            }
        }
        return state.addAllEpochs(lineage.below(ShareStates.endOffset(window.start(), state.build())))
                .build();
    }

    private ShareRecordState storedState(long offset) {
        return switch (window.state(offset)) {
            case AVAILABLE, ACQUIRED -> SHARE_RECORD_STATE_UNSPECIFIED;
            case FINISHED -> SHARE_RECORD_STATE_FINISHED;
            case REJECTED -> SHARE_RECORD_STATE_REJECTED;
            case EXHAUSTED -> SHARE_RECORD_STATE_EXHAUSTED;
        };
    }

    private int storedCount(long offset) {
        return switch (window.state(offset)) {
            case FINISHED -> 0;
            case ACQUIRED -> window.deliveryCount(offset) - 1;
            case AVAILABLE, REJECTED, EXHAUSTED -> window.deliveryCount(offset);
        };
    }

    /** Where to read for the next acquisition, or {@link #NONE}. See {@link Claim#windowMax}. */
    public long nextOffset(ShareSettings settings, int windowMax) {
        for (long offset = window.start(); window.availableCount() > 0 && offset < window.end(); offset++) {
            if (window.state(offset) == State.AVAILABLE) {
                return offset;
            }
        }
        // Dead letters can hold the window below the log start.
        return window.size() < Math.min(settings.maxLocks(), windowMax) && window.end() >= logStartOffset
                ? window.end()
                : NONE;
    }

    /** The number of offsets from {@code fetchOffset} that a read must cover to find so many records that nobody holds or has finished. */
    public long spanOf(long fetchOffset, int records) {
        long offset = Math.max(fetchOffset, window.start());
        int missing = records;
        for (; missing > 0 && offset < window.end(); offset++) {
            missing -= window.state(offset) == State.AVAILABLE ? 1 : 0;
        }
        return offset - fetchOffset + missing;
    }

    /**
     * Locks records for a member.
     *
     * @param fetchOffset an earlier {@link #nextOffset}
     * @param batches what the log has from there on
     */
    public List<AcquiredRecords> acquire(
            Claim claim, long fetchOffset, List<ReadBatch> batches, ShareSettings settings, long nowMs) {
        if (window.end() < logStartOffset) {
            return List.of();
        }
        batches.forEach(batch -> lineage.onBatch(batch.leaderEpoch(), batch.baseOffset()));
        Acquisition acquisition = new Acquisition(window, claim, settings, nowMs);
        List<AcquiredRecords> acquired = acquisition.run(fetchOffset, batches);
        if (!acquired.isEmpty()) {
            firstDeadlineMs = Math.min(firstDeadlineMs, nowMs + settings.lockDurationMs());
        }
        settle(acquisition.hasSkipped());
        return acquired;
    }

    /**
     * Applies all of a member's acknowledgements, or none. As in Kafka, those below the start offset succeed without an effect.
     * Unseen records are taken back even if the others are refused.
     *
     * @return null on success
     */
    public @Nullable Refused acknowledge(
            String memberId, List<ShareAcknowledgement> acknowledgements, ShareSettings settings, long nowMs) {
        expireLocks(settings, nowMs);
        Refused refused = malformed(acknowledgements);
        List<ShareAcknowledgement> verdicts = refused == null ? takeBackUnseen(memberId, acknowledgements) : List.of();
        for (int i = 0; refused == null && i < verdicts.size(); i++) {
            refused = check(memberId, verdicts.get(i), settings);
        }
        if (refused != null) {
            return refused;
        }
        boolean hasChanged = false;
        for (ShareAcknowledgement each : verdicts) {
            for (long offset = firstOpen(each); offset < each.getEndOffset(); offset++) {
                apply(offset, each.getType(), settings, nowMs);
                hasChanged |= each.getType() != SHARE_ACKNOWLEDGE_TYPE_RENEW;
            }
        }
        settle(hasChanged);
        return null;
    }

    /** Returns the other acknowledgements. The stored state stays the same, because it has no delivery in flight. */
    private List<ShareAcknowledgement> takeBackUnseen(String memberId, List<ShareAcknowledgement> acknowledgements) {
        List<ShareAcknowledgement> others = new ArrayList<>();
        for (ShareAcknowledgement each : acknowledgements) {
            if (each.getType() == SHARE_ACKNOWLEDGE_TYPE_UNSEEN) {
                LongStream.range(firstOpen(each), Math.min(each.getEndOffset(), window.end()))
                        .filter(offset -> window.isHeldBy(offset, memberId))
                        .forEach(window::cancelDelivery);
            } else {
                others.add(each);
            }
        }
        return others;
    }

    /** Null if the ranges are in order and have known types. */
    public static @Nullable Refused malformed(List<ShareAcknowledgement> acknowledgements) {
        long previousEnd = 0;
        for (ShareAcknowledgement each : acknowledgements) {
            if (each.getFirstOffset() < previousEnd
                    || each.getEndOffset() <= each.getFirstOffset()
                    || each.getType() == SHARE_ACKNOWLEDGE_TYPE_UNSPECIFIED
                    || each.getType() == ShareAcknowledgeType.UNRECOGNIZED) {
                return new Refused(
                        ERROR_CODE_INVALID_REQUEST,
                        "acknowledgements need a valid type, and ranges of offsets that are in order and do not overlap");
            }
            previousEnd = each.getEndOffset();
        }
        return null;
    }

    private long firstOpen(ShareAcknowledgement acknowledgement) {
        return Math.max(acknowledgement.getFirstOffset(), Math.max(window.start(), logStartOffset));
    }

    private @Nullable Refused check(String memberId, ShareAcknowledgement acknowledgement, ShareSettings settings) {
        long first = firstOpen(acknowledgement);
        long end = acknowledgement.getEndOffset();
        if (first < end && end > window.end() && window.size() > 0) {
            return new Refused(
                    ERROR_CODE_INVALID_REQUEST, "offset " + (end - 1) + " has not been delivered by this leader");
        }
        for (long offset = first; offset < end; offset++) {
            if (offset >= window.end() || !window.isHeldBy(offset, memberId)) {
                return new Refused(
                        ERROR_CODE_INVALID_RECORD_STATE,
                        "the member does not hold offset " + offset
                                + "; its lock has expired or the leader has changed");
            } else if (acknowledgement.getType() == SHARE_ACKNOWLEDGE_TYPE_RENEW && !settings.allowsRenewal()) {
                return new Refused(
                        ERROR_CODE_INVALID_RECORD_STATE,
                        "the group does not allow renewals; see share.renew.acknowledge.enable");
            }
        }
        return null;
    }

    private void apply(long offset, ShareAcknowledgeType type, ShareSettings settings, long nowMs) {
        switch (type) {
            case SHARE_ACKNOWLEDGE_TYPE_ACCEPT -> {
                totals.add(Kind.ACCEPTED, 1);
                window.unlock(offset, State.FINISHED);
            }
            case SHARE_ACKNOWLEDGE_TYPE_RELEASE -> giveBack(offset, Kind.RELEASED, settings);
            case SHARE_ACKNOWLEDGE_TYPE_REJECT -> {
                totals.add(Kind.REJECTED, 1);
                window.unlock(offset, settings.deadLetters() == null ? State.FINISHED : State.REJECTED);
            }
            case SHARE_ACKNOWLEDGE_TYPE_RENEW -> {
                window.renew(offset, nowMs + settings.lockDurationMs());
                firstDeadlineMs = Math.min(firstDeadlineMs, nowMs + settings.lockDurationMs());
            }
            default -> window.unlock(offset, State.FINISHED);
        }
    }

    /** Ends a delivery that did not succeed. */
    private void giveBack(long offset, Kind cause, ShareSettings settings) {
        totals.add(cause, 1);
        if (window.deliveryCount(offset) < settings.deliveryCountLimit()) {
            window.unlock(offset, State.AVAILABLE);
        } else {
            totals.add(Kind.EXHAUSTED, 1);
            window.unlock(offset, settings.deadLetters() == null ? State.FINISHED : State.EXHAUSTED);
        }
    }

    /** Releases a member's records when its session ends. That counts as a delivery, or a crashing consumer would loop forever. */
    public void releaseAll(String memberId, ShareSettings settings) {
        boolean hasChanged = false;
        for (long offset = window.start(); offset < window.end(); offset++) {
            if (window.isHeldBy(offset, memberId)) {
                giveBack(offset, Kind.RELEASED, settings);
                hasChanged = true;
            }
        }
        settle(hasChanged);
    }

    /** Releases the records whose locks have run out. */
    public void expireLocks(ShareSettings settings, long nowMs) {
        if (nowMs < firstDeadlineMs) {
            return;
        }
        firstDeadlineMs = Long.MAX_VALUE;
        boolean hasChanged = false;
        for (long offset = window.start(); offset < window.end(); offset++) {
            if (window.state(offset) == State.ACQUIRED && window.deadlineMs(offset) <= nowMs) {
                giveBack(offset, Kind.LOCK_EXPIRED, settings);
                hasChanged = true;
            } else if (window.state(offset) == State.ACQUIRED) {
                firstDeadlineMs = Math.min(firstDeadlineMs, window.deadlineMs(offset));
            }
        }
        settle(hasChanged);
    }

    /** Finishes the records that the log has deleted, except those that await their dead letters. */
    public void onLogStart(long offset) {
        if (offset <= logStartOffset) {
            return;
        }
        long unread = Math.max(window.end(), logStartOffset);
        boolean hasChanged = offset > unread;
        long lost = ShareStates.offsets(unread, offset, skipped);
        for (long each = window.start(); each < Math.min(offset, window.end()); each++) {
            if (window.state(each) == State.AVAILABLE || window.state(each) == State.ACQUIRED) {
                lost += window.state(each) == State.AVAILABLE ? 1 : 0;
                window.unlock(each, State.FINISHED);
                hasChanged = true;
            }
        }
        logStartOffset = offset;
        totals.add(Kind.LOST_TO_RETENTION, lost);
        settle(hasChanged);
    }

    /** Whether the record is rejected or exhausted, and not finished yet. */
    public boolean awaitsDeadLetter(long offset) {
        return offset >= window.start()
                && offset < window.end()
                && (window.state(offset) == State.REJECTED || window.state(offset) == State.EXHAUSTED);
    }

    /** Finishes a record whose dead letter was written or dropped. */
    public void onDeadLetterDone(long offset) {
        if (awaitsDeadLetter(offset)) {
            window.unlock(offset, State.FINISHED);
            settle(true);
        }
    }

    private void settle(boolean hasChanged) {
        if (hasChanged) {
            window.advance(logStartOffset);
            version++;
        }
    }

    /** The number of locked records. */
    public int acquiredCount() {
        return count(offset -> window.state(offset) == State.ACQUIRED);
    }

    /** The number of records that await their dead letters. */
    public int deadLetterCount() {
        return count(this::awaitsDeadLetter);
    }

    private int count(LongPredicate test) {
        return (int) LongStream.range(window.start(), window.end()).filter(test).count();
    }

    /** The heap of the window beyond its minimum. */
    public long sizeBytes() {
        return (long) Window.SLOT_BYTES * (window.capacity() - Window.MIN_SLOTS);
    }

    /** The most offsets that the window can hold if it may grow by the sizes, in bytes, that the predicate accepts. */
    public int windowMax(LongPredicate mayGrowBy) {
        int slots = 2 * Integer.highestOneBit(ShareStates.WINDOW_MAX);
        while (slots > window.capacity() && !mayGrowBy.test((long) Window.SLOT_BYTES * (slots - window.capacity()))) {
            slots /= 2;
        }
        return Math.min(slots, ShareStates.WINDOW_MAX);
    }

    /** Frees the part of the window that is not in use. */
    public void shrink() {
        window.shrink();
    }
}
