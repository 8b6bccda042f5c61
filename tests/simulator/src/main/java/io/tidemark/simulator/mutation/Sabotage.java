// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.mutation;

import io.tidemark.engine.log.PartitionLog;
import java.io.IOException;

/** Faulty behavior that a mutant cannot produce by removing code. Called from rewritten code. */
public final class Sabotage {
    private Sabotage() {}

    /** Truncates a freshly recovered log to its checkpointed high watermark, as Kafka did before KIP-101. */
    public static void cutToHint(PartitionLog log, long highWatermarkHint) throws IOException {
        long endOffset = Math.max(highWatermarkHint, log.logStartOffset());
        if (endOffset < log.logEndOffset() && !log.epochs().isEmpty()) {
            int lastEpoch = log.epochs().get(log.epochs().size() - 1).leaderEpoch();
            log.truncateTo(endOffset, lastEpoch);
        }
    }

    /** Resets a log that was trimmed to its end, so that its offsets restart at 0. */
    public static void forgetEmptiedEnd(PartitionLog log, long highWatermarkHint) throws IOException {
        if (log.logStartOffset() == log.logEndOffset() && log.logEndOffset() > 0 && highWatermarkHint >= 0) {
            log.restartAt(0, null);
        }
    }
}
