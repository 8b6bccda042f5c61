// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transaction;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_COORDINATOR_NOT_AVAILABLE;

import io.tidemark.engine.memory.Account;
import io.tidemark.engine.memory.Budget;
import io.tidemark.v1.PackedTransactionalIds;
import io.tidemark.v1.TransactionParticipant;
import io.tidemark.v1.TransactionRecord;
import io.tidemark.v1.TransactionResult;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The heap that the transactional ids of a broker's coordinators may fill. Only new ids and participants are refused:
 * stored state always loads, and a transaction can always end. Changed on the coordinators' thread only.
 */
public final class TransactionBudget {
    /** The result for a new id or participant that does not fit. */
    public static final TransactionResult FULL = Results.failed(
            ERROR_CODE_COORDINATOR_NOT_AVAILABLE,
            "the coordinator's memory for transactional ids, or this user's fair share of it, is used up;"
                    + " reuse ids, wait until idle ones expire, or raise the broker's heap");

    // Estimates of the heap behind a record and a participant, with the coordinator's indexes and markers.
    private static final int ID_BYTES = 400;
    private static final int PARTICIPANT_BYTES = 200;

    private final Account ids;
    private final Account participants;
    /** Both together. */
    private final Account all;

    /**
     * Ids may fill {@code limitBytes}. Participants may take half as much again, so that known ids keep working.
     *
     * @param claims given a limit, returns the function from its usage to the part of it that is available now
     */
    public TransactionBudget(long limitBytes, LongFunction<LongUnaryOperator> claims) {
        ids = new Account(limitBytes, claims);
        participants = new Account(Budget.TRANSACTION_PARTICIPANTS.beside(Budget.TRANSACTION_IDS, limitBytes), claims);
        all = new Account(ids.ceiling() + participants.ceiling());
    }

    /** The limit for new ids. */
    public long limitBytes() {
        return ids.ceiling();
    }

    /** The estimated size of all records. May be read on any thread. */
    public long usedBytes() {
        return all.used();
    }

    /** @param isKnown whether the id has a record or is packed */
    boolean allows(String id, boolean isKnown, @Nullable TransactionRecord before, TransactionRecord after) {
        long growth = sizeOf(id, after) - (before == null ? 0 : sizeOf(id, before));
        String user = after.getUser();
        if (growth <= 0) {
            return true;
        }
        if (!isKnown) {
            return all.admits(user, growth, ids.ceiling()) && ids.admits(user, growth);
        }
        // Participants have their own claim, so that new ids cannot take the room that running producers need.
        boolean joins = after.getParticipantsCount() > (before == null ? 0 : before.getParticipantsCount());
        return all.admits(user, growth) && (!joins || hasRoomForParticipants(user, growth));
    }

    /** Unless the common pool is short, participants may also use the room that ids leave. */
    private boolean hasRoomForParticipants(String user, long growth) {
        return participants.capacity() < participants.ceiling()
                ? participants.admits(user, growth)
                : all.admits(user, growth, ids.capacity() + participants.ceiling());
    }

    /** Counts a record, or with a sign of -1 releases it. */
    void add(String id, @Nullable TransactionRecord record, int sign) {
        if (record != null) {
            add(record.getUser(), sign * idSizeOf(id, record), sign * sizeOf(id, record));
        }
    }

    void add(@Nullable PackedTransactionalIds pack, int sign) {
        if (pack != null) {
            add(pack.getUser(), sign * sizeOf(pack), sign * sizeOf(pack));
        }
    }

    private void add(String user, long idBytes, long totalBytes) {
        ids.add(user, idBytes);
        participants.add(user, totalBytes - idBytes);
        all.add(user, totalBytes);
    }

    static long sizeOf(PackedTransactionalIds pack) {
        return ID_BYTES + 3L * pack.getUser().length() + (long) PackedIds.ID_BYTES * pack.getFingerprintsCount();
    }

    private static long idSizeOf(String id, TransactionRecord record) {
        return ID_BYTES + 2L * (id.length() + record.getUser().length());
    }

    private static long sizeOf(String id, TransactionRecord record) {
        long bytes = idSizeOf(id, record);
        for (TransactionParticipant participant : record.getParticipantsList()) {
            bytes += PARTICIPANT_BYTES + 2L * participant.getGroupId().length();
        }
        for (TransactionRecord deferred : record.getDeferredList()) {
            bytes += sizeOf("", deferred);
        }
        return bytes;
    }
}
