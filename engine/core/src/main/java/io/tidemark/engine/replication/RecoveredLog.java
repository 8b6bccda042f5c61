// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

/**
 * The state that recovery rebuilt from the log. The core takes ownership.
 *
 * @param logStartOffset first offset
 * @param logEndOffset offset after the last record; at least {@code logStartOffset}
 * @param flushedEndOffset end of the fsynced records
 * @param highWatermarkHint last checkpointed high watermark; only a hint (guard G15)
 * @param epochs epoch history
 * @param producers producer states
 */
public record RecoveredLog(
        long logStartOffset,
        long logEndOffset,
        long flushedEndOffset,
        long highWatermarkHint,
        EpochHistory epochs,
        ProducerStates producers) {
    /** Checks that the offsets are in order. */
    public RecoveredLog {
        if (logStartOffset > logEndOffset) {
            throw new IllegalArgumentException("log start " + logStartOffset + " above log end " + logEndOffset);
        }
    }
}
