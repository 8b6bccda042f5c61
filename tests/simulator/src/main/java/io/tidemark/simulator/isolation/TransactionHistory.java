// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.isolation;

import io.tidemark.simulator.history.PollOperation.Seen;
import java.util.List;
import java.util.Map;

/**
 * Everything that transactional clients did and saw in a run.
 *
 * @param reads the reads outside transactions
 * @param partitions each partition at the end; one that was deleted or lost data is absent, and is not checked
 * @param groupOffsets each group's offset at the end, 0 if it has none; an absent group is not checked
 */
public record TransactionHistory(
        List<Transaction> transactions,
        List<Read> reads,
        Map<String, FinalRead> partitions,
        Map<String, Long> groupOffsets) {

    /** All committed records of a partition in offset order, read after every transaction should have ended. */
    public record FinalRead(List<Seen> records, long stableOffset, long highWatermark) {}
}
