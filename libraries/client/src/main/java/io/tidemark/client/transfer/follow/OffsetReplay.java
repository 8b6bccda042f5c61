// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer.follow;

import io.tidemark.record.CommitTimes;
import io.tidemark.v1.GroupOffsetKey;
import io.tidemark.v1.GroupOffsetValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Replays the records of an offsets topic up to a cut: a mirror's, or the time of a restore. An offset of a transaction waits until
 * the cut reaches its commit time, and so does a plain commit that continues from it.
 *
 * <p>A share group's acknowledgements are not transactional: a worker commits its output, and then accepts the input. So its state
 * waits too, until the cut has every transaction that can have committed before the state was stored. Not thread-safe.
 */
public final class OffsetReplay {
    /** With more waiting offsets, only the latest of each key is kept. */
    private static final int WAITING_MAX = 200_000;

    /** A share group stores its state all the time, and an older one only repeats work. So few states of a key wait. */
    private static final int WAITING_STATES_MAX = 8;

    /** The leader epoch that a group coordinator stores with a mirror's commit. */
    private static final int MIRRORED = -2;

    private final Offsets offsets;
    private final Map<GroupOffsetKey, List<GroupOffsetValue>> waiting = new HashMap<>();
    private int waitingCount;
    private long cutMs;
    private long knownFromMs;

    /** The offsets that are in effect. */
    public interface Offsets {
        /** The offset of a key; 0 if it has none. */
        long get(GroupOffsetKey key);

        /** Whether a key has an offset. */
        boolean has(GroupOffsetKey key);

        /** Whether the cut can leave out transactions. Otherwise a share group's state need not wait. */
        default boolean hasTransactions() {
            return true;
        }

        /** Sets an offset, or with a null value deletes it. */
        void put(GroupOffsetKey key, @Nullable GroupOffsetValue value);
    }

    /** Continues from the offsets, at a cut in epoch milliseconds. */
    public OffsetReplay(Offsets offsets, long cutMs) {
        this.offsets = offsets;
        this.cutMs = cutMs;
    }

    /**
     * Takes the next record of a key. A plain commit may stand in place of a transaction's offset: compaction has removed that, or
     * the commit has overtaken its marker.
     *
     * @param value null for a deletion
     * @param mayReplaceUnread whether compaction may have removed the key's previous record before it was read
     * @param hiddenUntilMs such a transaction had committed by this time; 0 if there is none
     */
    public void add(
            GroupOffsetKey key, @Nullable GroupOffsetValue value, boolean mayReplaceUnread, long hiddenUntilMs) {
        if (value == null || value.getTransactionCommitMs() != 0) {
            addDated(key, value, mayReplaceUnread);
            return;
        } else if (value.hasShare()) {
            addShareState(key, value, mayReplaceUnread);
            return;
        }
        List<GroupOffsetValue> earlier = waiting.get(key);
        long earlierMs = earlier == null ? 0 : earlier.get(earlier.size() - 1).getTransactionCommitMs();
        if (value.getOffset() <= offsets.get(key)) {
            // A rewind skips no input.
            apply(key, value);
        } else if (hiddenUntilMs > cutMs) {
            addDated(key, dated(value, Math.max(earlierMs, hiddenUntilMs)), mayReplaceUnread);
        } else if (earlier != null) {
            // It would skip the input of the transactions that the cut leaves out.
            earlier.set(earlier.size() - 1, dated(value, earlierMs));
        } else {
            addDated(key, value, mayReplaceUnread);
        }
    }

    private void addShareState(GroupOffsetKey key, GroupOffsetValue value, boolean mayReplaceUnread) {
        // The first state must not wait: a group without one would start at the end.
        boolean finishesNothing = value.getShare().getRangesCount() == 0
                && (offsets.has(key)
                        ? value.getOffset() <= offsets.get(key)
                        : !mayReplaceUnread && !waiting.containsKey(key) && value.getLeaderEpoch() != MIRRORED);
        if (finishesNothing || !offsets.hasTransactions()) {
            apply(key, value);
            return;
        }
        List<GroupOffsetValue> earlier = waiting.get(key);
        if (earlier != null && earlier.size() >= WAITING_STATES_MAX) {
            earlier.remove(earlier.size() - 1);
            waitingCount--;
        }
        addDated(key, dated(value, value.getCommitTimestampMs() + CommitTimes.CLOCK_ERROR_MS), mayReplaceUnread);
    }

    private static GroupOffsetValue dated(GroupOffsetValue value, long commitMs) {
        return value.toBuilder().setTransactionCommitMs(commitMs).build();
    }

    private void addDated(GroupOffsetKey key, @Nullable GroupOffsetValue value, boolean mayReplaceUnread) {
        if (value == null || value.getTransactionCommitMs() <= cutMs) {
            apply(key, value);
            return;
        }
        waiting.computeIfAbsent(key, absent -> new ArrayList<>()).add(value);
        if (mayReplaceUnread) {
            knownFromMs = Math.max(knownFromMs, value.getTransactionCommitMs());
        }
        if (++waitingCount > WAITING_MAX) {
            keepOnlyLatest();
        }
    }

    private void apply(GroupOffsetKey key, @Nullable GroupOffsetValue value) {
        List<GroupOffsetValue> superseded = waiting.remove(key);
        waitingCount -= superseded == null ? 0 : superseded.size();
        offsets.put(key, value);
    }

    /** The cut then has to skip the times in between. */
    private void keepOnlyLatest() {
        for (List<GroupOffsetValue> values : waiting.values()) {
            values.subList(0, values.size() - 1).clear();
            knownFromMs = Math.max(knownFromMs, values.get(0).getTransactionCommitMs());
        }
        waitingCount = waiting.size();
    }

    /** How many keys have an offset that waits. The caller limits this number. */
    public int waitingKeys() {
        return waiting.size();
    }

    /** Whether the records have what is needed for a cut at this time, provided that they are complete until then. */
    public boolean canMoveTo(long timeMs) {
        return timeMs >= knownFromMs;
    }

    /** The offsets that change if the cut moves to a time. */
    public Map<GroupOffsetKey, GroupOffsetValue> dueBy(long timeMs) {
        Map<GroupOffsetKey, GroupOffsetValue> due = new HashMap<>();
        waiting.forEach((key, values) -> {
            int last = lastBy(values, timeMs);
            if (last >= 0) {
                due.put(key, values.get(last));
            }
        });
        return due;
    }

    /** Moves the cut. */
    public void moveTo(long timeMs) {
        cutMs = timeMs;
        dueBy(timeMs).forEach(offsets::put);
        waiting.values()
                .forEach(values -> values.subList(0, lastBy(values, timeMs) + 1).clear());
        waiting.values().removeIf(List::isEmpty);
        waitingCount = waiting.values().stream().mapToInt(List::size).sum();
    }

    private static int lastBy(List<GroupOffsetValue> values, long timeMs) {
        int last = values.size() - 1;
        while (last >= 0 && values.get(last).getTransactionCommitMs() > timeMs) {
            last--;
        }
        return last;
    }
}
