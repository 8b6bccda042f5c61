// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.EpochStart;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.Shortage;
import io.tidemark.engine.replication.EpochHistory;
import io.tidemark.engine.replication.ProducerStates;
import io.tidemark.engine.replication.RecoveredLog;
import io.tidemark.record.ArrivalStamp;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Rebuilds the replication core's state from a log. Blocks on reads. */
final class LogRecovery {
    private LogRecovery() {}

    /** Recovers the log's state. The checkpointed high watermark is only a hint, which the core bounds (guard G15). */
    static RecoveredLog recover(PartitionLog log, long highWatermarkHint, ProducerFold fold) throws IOException {
        EpochHistory epochs = new EpochHistory();
        for (EpochStart start : log.epochs()) {
            epochs.assign(start.leaderEpoch(), start.startOffset());
        }
        return new RecoveredLog(
                log.logStartOffset(),
                log.logEndOffset(),
                log.flushedEndOffset(),
                // Only committed records are compacted.
                Math.max(highWatermarkHint, log.compactingEndOffset()),
                epochs,
                producersOf(log, fold));
    }

    static ProducerStates producersOf(PartitionLog log, ProducerFold fold) throws IOException {
        boolean whole = log.fold(fold);
        return whole ? fold.states() : fold.states().asPartOfAll();
    }

    /** Whether a replica can start on a corrupt log that is still open. */
    static boolean isUsable(PartitionLog log) {
        try {
            log.flush();
            log.fold(new ProducerFold());
            return true;
        } catch (IOException | RuntimeException unusable) {
            return false;
        }
    }

    /** The arrival time of the last batch; 0 if there is none or it is unreadable. Throws only for a shortage. */
    static long lastArrivalMs(PartitionLog log) throws IOException {
        long endOffset = log.logEndOffset();
        if (endOffset == log.logStartOffset()) {
            return 0;
        }
        long[] lastMs = {0};
        try (LogSlice last = log.readVerified(endOffset - 1, 1, endOffset)) {
            last.forEachStamp(stamp -> lastMs[0] = Math.max(0, ArrivalStamp.timeMs(stamp)));
            return lastMs[0];
        } catch (IOException | UncheckedIOException unreadable) {
            if (Shortage.caused(unreadable)) {
                throw Shortage.refusal("failed to read the last batch", unreadable);
            }
            // A corrupt batch is handled when it is fetched. It must not keep the only replica offline.
            return 0;
        }
    }
}
