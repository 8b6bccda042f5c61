// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.transaction;

import io.tidemark.cli.terminal.Table;
import io.tidemark.v1.TransactionInfo;
import io.tidemark.v1.TransactionState;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A transactional id as the commands print it.
 *
 * @param openMs how long the transaction has been unfinished, by this machine's clock; null if it is finished
 */
record TransactionRow(
        String transactionalId,
        String state,
        long producerId,
        int producerEpoch,
        int timeoutMs,
        @Nullable Long startTimeMs,
        @Nullable Long openMs) {
    /** A transaction in these states holds back the readers of its partitions. */
    static final List<TransactionState> UNFINISHED = List.of(
            TransactionState.TRANSACTION_STATE_ONGOING,
            TransactionState.TRANSACTION_STATE_PREPARE_COMMIT,
            TransactionState.TRANSACTION_STATE_PREPARE_ABORT);

    static TransactionRow of(TransactionInfo info) {
        long startMs = info.getStartTimeMs();
        return new TransactionRow(
                info.getTransactionalId(),
                info.getState()
                        .name()
                        .replace("TRANSACTION_STATE_", "")
                        .replace('_', '-')
                        .toLowerCase(Locale.ROOT),
                info.getProducer().getProducerId(),
                info.getProducer().getEpoch(),
                info.getTimeoutMs(),
                startMs < 0 ? null : startMs,
                UNFINISHED.contains(info.getState()) ? Math.max(0, System.currentTimeMillis() - startMs) : null);
    }

    static Table table(List<TransactionRow> rows) {
        Table table = new Table("TRANSACTIONAL-ID", "STATE", "PRODUCER", "EPOCH", "OPEN-SECONDS", "TIMEOUT-SECONDS");
        rows.forEach(row -> table.row(
                row.transactionalId,
                row.state,
                row.producerId,
                row.producerEpoch,
                row.openMs == null ? "-" : seconds(row.openMs),
                seconds(row.timeoutMs)));
        return table;
    }

    private static String seconds(long millis) {
        return String.format(Locale.ROOT, "%.1f", millis / 1000.0);
    }
}
