// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.isolation;

import io.tidemark.simulator.history.Outcome;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One transaction as its client saw it. A plain write is a transaction with one write.
 *
 * @param producer the producer instance; its transactions are listed in the order in which it ran them
 * @param outcome {@code OK} for committed, {@code FAIL} for aborted and {@code INFO} for unknown
 * @param writes in the order in which they were sent
 * @param reads its reads before it ended
 * @param progress the group offset that it committed, if any
 */
public record Transaction(
        String producer,
        Outcome outcome,
        List<Write> writes,
        List<Read> reads,
        @Nullable Progress progress) {

    /** A unique value sent to a partition; the offset is -1 unless it was acknowledged. */
    public record Write(String partition, long value, long offset) {}

    /**
     * A transaction found its group's offset at {@code from} and committed {@code to}, which is higher. A group starts at 0 and
     * has one partition.
     */
    public record Progress(String group, long from, long to) {}
}
