// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.memory.MemoryLog;
import io.tidemark.engine.replication.ProducerStates;
import io.tidemark.engine.replication.ProducerStates.Snapshot;
import io.tidemark.engine.runtime.ProducerFold;
import io.tidemark.record.ArrivalStamp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Caches the data that the invariants derive from a full scan of one log. While the log only grows, each batch is read
 * once. Any other change discards the results, so they always equal those of a full scan.
 */
public final class ScannedLog {
    private final MemoryLog log;
    private final OriginalBatches originals;
    private final List<BatchHeader> headers = new ArrayList<>();
    private final RunningFold toEnd = new RunningFold();
    private final RunningFold toHighWatermark = new RunningFold();
    private ProducerStates replayed = new ProducerStates();
    private long scannedGeneration = -1;
    private long scannedTo;

    ScannedLog(MemoryLog log, OriginalBatches originals) {
        this.log = log;
        this.originals = originals;
    }

    /** The log's batches as they were before compaction. The list is valid until the log changes. */
    public List<BatchHeader> headers() {
        catchUp();
        return headers;
    }

    /** The producers at the log end. A log that is complete from offset 0 is replayed without its saved state. */
    public List<Snapshot> producers() {
        if (log.logStartOffset() > 0) {
            return toEnd.upTo(Long.MAX_VALUE);
        }
        catchUp();
        return replayed.snapshots();
    }

    public List<Snapshot> producersBelow(long highWatermark) {
        return toHighWatermark.upTo(highWatermark);
    }

    private void catchUp() {
        if (scannedGeneration != log.generation()) {
            scannedGeneration = log.generation();
            scannedTo = 0;
            headers.clear();
            replayed = new ProducerStates();
        }
        long start = log.logStartOffset();
        try {
            log.scan(scannedTo, stored -> {
                replayed.replay(stored, -1);
                for (var batch : originals.of(stored)) {
                    BatchHeader header = BatchHeader.of(batch);
                    if (header.endOffset() > start) {
                        headers.add(header);
                    }
                }
            });
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        scannedTo = log.logEndOffset();
    }

    /** Continues {@link MemoryLog#fold} from where it last stopped. */
    private final class RunningFold {
        private final ProducerFold fold = new ProducerFold();
        private long generation = -1;
        private long foldedTo;

        List<Snapshot> upTo(long offset) {
            try {
                if (generation != log.generation() || offset < foldedTo || foldedTo < log.logStartOffset()) {
                    log.fold(fold, offset);
                } else {
                    continueTo(offset);
                }
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
            generation = log.generation();
            foldedTo = Math.min(offset, log.logEndOffset());
            return fold.newest();
        }

        private void continueTo(long offset) throws IOException {
            try (LogSlice added = log.read(foldedTo, Integer.MAX_VALUE, offset)) {
                added.forEachStamped((batch, stamp) -> {
                    if (!ArrivalStamp.isImported(stamp)) {
                        fold.onStamped(batch, stamp);
                    }
                });
            }
        }
    }
}
