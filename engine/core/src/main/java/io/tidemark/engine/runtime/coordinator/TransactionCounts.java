// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import static io.tidemark.v1.TransactionState.TRANSACTION_STATE_PREPARE_COMMIT;

import io.tidemark.v1.TransactionRecord;
import java.util.concurrent.atomic.LongAdder;

/** Counts the transactions that have ended on this broker since it started. Thread-safe. */
public final class TransactionCounts {
    private final LongAdder committed = new LongAdder();
    private final LongAdder aborted = new LongAdder();
    private final LongAdder forced = new LongAdder();
    private final LongAdder orphans = new LongAdder();

    TransactionCounts() {}

    void onDecided(TransactionRecord record) {
        if (record.getState() == TRANSACTION_STATE_PREPARE_COMMIT) {
            committed.increment();
        } else {
            (record.getForced() ? forced : aborted).increment();
        }
    }

    void onOrphanAborted() {
        orphans.increment();
    }

    /** Committed by their producers. */
    public long committed() {
        return committed.sum();
    }

    /** Aborted by their producers. */
    public long aborted() {
        return aborted.sum();
    }

    /** Aborted by a timeout, an operator or a new start of the producer. */
    public long forced() {
        return forced.sum();
    }

    /** Aborted in a partition or group because no coordinator knew them. */
    public long orphans() {
        return orphans.sum();
    }
}
