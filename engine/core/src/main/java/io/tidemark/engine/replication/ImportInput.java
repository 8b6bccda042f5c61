// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import io.tidemark.record.StampedBatch;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * A request of a restore or a mirror. It completes with {@link Effect.CompleteProduce}, whose base offset is the
 * committed end.
 */
public sealed interface ImportInput {
    /** Identifies the response. */
    long replyToken();

    /** The leader epoch that the caller knows; empty means unchecked. */
    OptionalInt leaderEpoch();

    /** When the request times out, on the shard's clock. */
    long deadlineMs();

    /**
     * Appends batches at their own offsets.
     *
     * @param expectedEndOffset empty only without batches, to wait for the current end
     * @param batches valid, writable and contiguous from the expected end
     * @param logStartOffset the log start to reach after the commit; at most the end of the batches
     * @param completeUntilMs the source's later batches all have later arrival times; 0 if unknown
     * @param reorderUntilMs until then the request waits for the log to reach the expected end
     * @param producerLimit how many producers the log may keep state of, so that it recognizes their retries once it is
     *     promoted; 0 if the batches create no state
     */
    record Append(
            long replyToken,
            String owner,
            OptionalInt leaderEpoch,
            OptionalLong expectedEndOffset,
            List<StampedBatch> batches,
            long logStartOffset,
            long completeUntilMs,
            long reorderUntilMs,
            long deadlineMs,
            int producerLimit)
            implements ImportInput {}

    /** Waits until the end of a log that accepts no writes is final. */
    record SealedEnd(long replyToken, OptionalInt leaderEpoch, long deadlineMs) implements ImportInput {}
}
