// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transaction;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_COORDINATOR_NOT_AVAILABLE;

import io.tidemark.security.FairShare;
import io.tidemark.v1.PackedTransactionalIds;
import io.tidemark.v1.TransactionParticipant;
import io.tidemark.v1.TransactionRecord;
import io.tidemark.v1.TransactionResult;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The heap that the transactional ids of a broker's coordinators may fill. Only new ids and participants are refused:
 * stored state always loads, and a transaction can always end. Changed on the coordinators' thread only.
 */
public final class TransactionBudget {
    /** The result for a new id or participant that does not fit. */
    public static final TransactionResult FULL = Results.failed(
            ERROR_CODE_COORDINATOR_NOT_AVAILABLE,
            "the coordinator's memory for transactional ids, or this user's share of it, is used up;"
                    + " reuse ids, wait until idle ones expire, or raise the broker's heap");

    // Estimates of the heap behind a record and a participant, with the coordinator's indexes and markers.
    private static final int ID_BYTES = 400;
    private static final int PARTICIPANT_BYTES = 200;

    private final long limitBytes;
    private final Map<String, Long> byUser = new HashMap<>();
    private volatile long usedBytes;

    /** Ids may fill {@code limitBytes}. Participants may take half as much again, so that known ids keep working. */
    public TransactionBudget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** The limit for new ids. */
    public long limitBytes() {
        return limitBytes;
    }

    /** The estimated size of all records. May be read on any thread. */
    public long usedBytes() {
        return usedBytes;
    }

    /** @param isKnown whether the id has a record or is packed */
    boolean allows(String id, boolean isKnown, @Nullable TransactionRecord before, TransactionRecord after) {
        long growth = sizeOf(id, after) - (before == null ? 0 : sizeOf(id, before));
        long limit = isKnown ? limitBytes + limitBytes / 2 : limitBytes;
        String user = after.getUser();
        return growth <= 0
                || (user.equals(FairShare.EXEMPT)
                        ? usedBytes + growth <= limit
                        : FairShare.allows(byUser.getOrDefault(user, 0L) + growth, usedBytes + growth, limit));
    }

    /** Counts a record, or with a sign of -1 releases it. */
    void add(String id, @Nullable TransactionRecord record, int sign) {
        if (record != null) {
            add(record.getUser(), sign * sizeOf(id, record));
        }
    }

    void add(@Nullable PackedTransactionalIds pack, int sign) {
        if (pack != null) {
            add(pack.getUser(), sign * sizeOf(pack));
        }
    }

    private void add(String user, long bytes) {
        long before = usedBytes;
        usedBytes = before + bytes;
        byUser.merge(user, bytes, Long::sum);
        byUser.remove(user, 0L);
    }

    static long sizeOf(PackedTransactionalIds pack) {
        return ID_BYTES + 3L * pack.getUser().length() + (long) PackedIds.ID_BYTES * pack.getFingerprintsCount();
    }

    private static long sizeOf(String id, TransactionRecord record) {
        long bytes = ID_BYTES + 2L * (id.length() + record.getUser().length());
        for (TransactionParticipant participant : record.getParticipantsList()) {
            bytes += PARTICIPANT_BYTES + 2L * participant.getGroupId().length();
        }
        for (TransactionRecord deferred : record.getDeferredList()) {
            bytes += sizeOf("", deferred);
        }
        return bytes;
    }
}
