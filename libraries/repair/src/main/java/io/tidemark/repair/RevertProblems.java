// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.text.ControlCharacters;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.Names;
import io.tidemark.warning.WarningCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The reasons why a revert may leave keys wrong. Pure. */
final class RevertProblems {
    final Keys lost = new Keys();
    final Keys tooLarge = new Keys();
    final Keys shared = new Keys();

    /** Partitions in which selected tombstones may have expired. */
    final Set<String> lackingKeys = new TreeSet<>();

    /** Partitions whose end could not be read. */
    final Set<String> unread = new TreeSet<>();

    /** Reverted keys for which compaction has removed the proof that the revert overwrote no newer value. */
    private final Keys unconfirmed = new Keys();

    private long lastRevertMs;
    private long firstVisibleMs = Long.MAX_VALUE;

    /** The first keys with one problem, and the partitions of all. */
    static final class Keys {
        private static final int NAMED_MAX = 10;

        private final Set<String> names = new LinkedHashSet<>();
        private final Set<String> partitions = new TreeSet<>();

        void add(TransferPartition partition, ByteBuffer key) {
            partitions.add(partition.toString());
            if (names.size() < NAMED_MAX) {
                names.add(ControlCharacters.escape(Producers.text(key) + " in " + partition));
            }
        }

        boolean isEmpty() {
            return names.isEmpty();
        }

        private String named() {
            return (names.size() < NAMED_MAX ? "the key " : "keys such as ") + String.join(", ", names);
        }
    }

    /** Returns how many keys are lost whatever the other partitions have. */
    long addLosses(TransferPartition partition, KeyHistory history) {
        long count = 0;
        firstVisibleMs = Math.min(firstVisibleMs, history.firstVisibleMs());
        for (ByteBuffer key : history.unknownKeys()) {
            if (history.isReverted(key)) {
                unconfirmed.add(partition, key);
                lastRevertMs = Math.max(lastRevertMs, history.arrivalMs(key));
            } else {
                lost.add(partition, key);
                count++;
            }
        }
        if (history.mayLackKeys()) {
            lackingKeys.add(partition.toString());
        }
        return count;
    }

    /**
     * Call it after the last partition. A repair hides its records before it writes, so reverts that precede every visible one belong
     * to an earlier incident. Others may be of an interrupted run.
     */
    void judgeReverts() {
        if (firstVisibleMs == Long.MAX_VALUE || lastRevertMs >= firstVisibleMs) {
            lost.partitions.addAll(unconfirmed.partitions);
            unconfirmed.names.stream()
                    .limit((long) Keys.NAMED_MAX - lost.names.size())
                    .forEach(lost.names::add);
        }
    }

    List<PlanWarning> losses() {
        List<PlanWarning> found = new ArrayList<>();
        if (!lost.isEmpty()) {
            found.add(WarningCode.REVERT_VALUES_LOST.of(
                    lost.partitions, "compaction may have removed the earlier value of " + lost.named()));
        }
        if (!lackingKeys.isEmpty()) {
            found.add(WarningCode.REVERT_VALUES_LOST.of(
                    lackingKeys,
                    "tombstones have expired in " + Names.brief(lackingKeys)
                            + ", so keys that the selection deleted may be missing"));
        }
        return found;
    }

    /** Only if there are shared keys. */
    PlanWarning sharing() {
        return WarningCode.REVERT_KEYS_SHARED.of(
                shared.partitions,
                "other partitions also have records of " + shared.named()
                        + ". A reader that merges partitions can lose their good values, so publish those again after the revert");
    }

    List<PlanWarning> all() {
        List<PlanWarning> found = losses();
        if (!shared.isEmpty()) {
            found.add(sharing());
        }
        if (!tooLarge.isEmpty()) {
            found.add(WarningCode.REVERT_VALUES_TOO_LARGE.of(
                    tooLarge.partitions,
                    "the earlier value of " + tooLarge.named()
                            + " was not written, because it is too large without compression; raise the topic's"
                            + " max.message.bytes, and run the command again"));
        }
        if (!unread.isEmpty()) {
            found.add(WarningCode.SELECTION_UNREAD.of(
                    unread,
                    "the end of " + Names.brief(unread)
                            + " could not be read; run the command again once its open transactions have ended"));
        }
        return found;
    }
}
