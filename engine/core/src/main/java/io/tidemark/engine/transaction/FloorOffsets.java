// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transaction;

import io.tidemark.v1.TransactionParticipant;
import io.tidemark.v1.TransactionResult;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * For each partition of a version 1 transaction, the lowest offset that its records can have: the lowest log end offset of all
 * leaders that got a grant. Open records below that floor have lost the marker of an earlier transaction.
 *
 * <p>Floors are in memory only. A coordinator knows one only if it has seen every grant, that is, if it added the partition itself.
 */
final class FloorOffsets {
    private static final long NO_GRANT = Long.MAX_VALUE;

    private final Map<String, Map<TransactionParticipant, Long>> byId = new HashMap<>();

    /** Takes a successful add, and those of its participants that were not in the transaction before. */
    void onAdded(TransactionRequest.Add add, List<TransactionParticipant> fresh) {
        String id = add.transactionalId();
        if (!add.connection().isEmpty()) {
            fresh.stream().filter(participant -> !participant.hasGroupId()).forEach(partition -> byId.computeIfAbsent(
                            id, any -> new HashMap<>())
                    .put(partition, NO_GRANT));
        } else if (byId.containsKey(id)) {
            // A grant of version 2 names no offset.
            add.participants().forEach(byId.get(id)::remove);
        }
    }

    /** Takes a successful grant. Returns it with the floor, if the leader has open records below that. */
    TransactionResult onGranted(TransactionRequest.Verify request, TransactionResult granted) {
        Map<TransactionParticipant, Long> floors = byId.get(request.transactionalId());
        Long earlier = floors == null ? null : floors.get(request.participant());
        if (floors == null || earlier == null) {
            return granted;
        }
        long floor = Math.min(earlier, request.endOffset());
        floors.put(request.participant(), floor);
        return request.openOffset() >= 0 && request.openOffset() < floor
                ? granted.toBuilder().setFloorOffset(floor).build()
                : granted;
    }

    /** Returns the known floors of a transaction that has ended, and forgets them. */
    Map<TransactionParticipant, Long> remove(String id) {
        return Objects.requireNonNullElse(byId.remove(id), Collections.emptyMap());
    }

    void clear() {
        byId.clear();
    }
}
