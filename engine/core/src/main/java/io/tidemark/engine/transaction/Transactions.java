// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transaction;

import static io.tidemark.v1.TransactionState.TRANSACTION_STATE_ONGOING;
import static io.tidemark.v1.TransactionState.TRANSACTION_STATE_PREPARE_ABORT;
import static io.tidemark.v1.TransactionState.TRANSACTION_STATE_PREPARE_COMMIT;

import io.tidemark.v1.PackedTransactionalIds;
import io.tidemark.v1.TransactionInfo;
import io.tidemark.v1.TransactionRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/**
 * The state of one partition of the transaction state topic at one point of its log. Immutable.
 *
 * @param byId the records by transactional id
 * @param packs the packed ids, by the number of their pack
 */
public record Transactions(TreePMap<String, TransactionRecord> byId, TreePMap<Long, PackedTransactionalIds> packs) {
    /** Before the first record. */
    public static final Transactions NONE = new Transactions(TreePMap.empty());

    /** A state without packed ids. */
    public Transactions(TreePMap<String, TransactionRecord> byId) {
        this(byId, TreePMap.empty());
    }

    /** The state after a record. */
    public Transactions with(StateRecord record) {
        if (record instanceof StateRecord.Id id) {
            TransactionRecord value = id.value();
            return new Transactions(
                    value == null ? byId.minus(id.transactionalId()) : byId.plus(id.transactionalId(), value), packs);
        } else if (record instanceof StateRecord.Pack pack) {
            PackedTransactionalIds value = pack.value();
            return new Transactions(
                    byId, value == null ? packs.minus(pack.number()) : packs.plus(pack.number(), value));
        }
        return this;
    }

    /** Whether the outcome is decided and some markers may be missing. */
    public static boolean isEnding(TransactionRecord record) {
        return record.getState() == TRANSACTION_STATE_PREPARE_COMMIT
                || record.getState() == TRANSACTION_STATE_PREPARE_ABORT;
    }

    /** Whether a participant may hold undecided data of the record's transaction. */
    public static boolean isUnfinished(TransactionRecord record) {
        return record.getState() == TRANSACTION_STATE_ONGOING || isEnding(record);
    }

    /** The outcomes in a record whose participants may lack their markers: the deferred ones, and the latest. */
    public static List<TransactionRecord> undelivered(TransactionRecord record) {
        return isEnding(record)
                ? Stream.concat(record.getDeferredList().stream(), Stream.of(record))
                        .toList()
                : record.getDeferredList();
    }

    /** A record's description, without its participants. */
    public static TransactionInfo.Builder describe(String transactionalId, TransactionRecord record) {
        return TransactionInfo.newBuilder()
                .setTransactionalId(transactionalId)
                .setProducer(record.getProducer())
                .setState(record.getState())
                .setTimeoutMs(record.getTimeoutMs())
                .setStartTimeMs(record.getStartTimeMs());
    }

    /** The unfinished transactions that were written with one of these producer ids. */
    public List<TransactionInfo> unfinishedOf(Set<Long> producerIds) {
        List<TransactionInfo> found = new ArrayList<>();
        byId.forEach((id, record) -> {
            if (record.getState() == TRANSACTION_STATE_ONGOING
                    && producerIds.contains(record.getProducer().getProducerId())) {
                found.add(describe(id, record).build());
            }
            for (TransactionRecord outcome : undelivered(record)) {
                if (producerIds.contains(outcome.getMarker().getProducerId())) {
                    found.add(describe(id, outcome)
                            .setProducer(outcome.getMarker())
                            .build());
                }
            }
        });
        return found;
    }
}
