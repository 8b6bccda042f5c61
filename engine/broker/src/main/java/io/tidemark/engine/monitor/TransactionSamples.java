// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import io.tidemark.engine.observe.Metric;
import io.tidemark.engine.observe.Samples;
import io.tidemark.engine.runtime.coordinator.TransactionCounts;
import io.tidemark.engine.transaction.TransactionBudget;
import io.tidemark.engine.transaction.Transactions;
import io.tidemark.v1.TransactionRecord;
import java.util.List;

/** The metrics of a broker's transaction coordinators. */
public final class TransactionSamples {
    private TransactionSamples() {}

    /** Takes the committed state of each coordinator. */
    public static Samples of(
            List<Transactions> coordinators, TransactionCounts counts, TransactionBudget budget, long wallMs) {
        long ids = 0;
        long open = 0;
        long ending = 0;
        long oldestMs = Long.MAX_VALUE;
        for (Transactions each : coordinators) {
            ids += each.byId().size();
            for (TransactionRecord record : each.byId().values()) {
                if (Transactions.isUnfinished(record)) {
                    oldestMs = Math.min(oldestMs, record.getStartTimeMs());
                    ending += Transactions.isEnding(record) ? 1 : 0;
                    open += Transactions.isEnding(record) ? 0 : 1;
                }
            }
        }
        Samples out = new Samples();
        out.add(Metric.TRANSACTIONAL_IDS, ids);
        out.add(Metric.TRANSACTIONS_UNFINISHED, open, "open");
        out.add(Metric.TRANSACTIONS_UNFINISHED, ending, "ending");
        out.add(Metric.TRANSACTION_OLDEST_OPEN_SECONDS, open + ending == 0 ? 0 : Ages.seconds(oldestMs, wallMs));
        out.add(Metric.TRANSACTIONS, counts.committed(), "committed");
        out.add(Metric.TRANSACTIONS, counts.aborted(), "aborted");
        out.add(Metric.TRANSACTIONS, counts.forced(), "forced");
        out.add(Metric.TRANSACTION_ORPHANS, counts.orphans());
        out.add(Metric.TRANSACTION_MEMORY_USED_RATIO, (double) budget.usedBytes() / budget.limitBytes());
        return out;
    }
}
