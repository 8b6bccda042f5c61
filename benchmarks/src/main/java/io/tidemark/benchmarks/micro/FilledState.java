// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.micro;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Both logs filled with the same batches. */
@State(Scope.Benchmark)
public class FilledState {
    private static final int READ_BYTES = 1 << 20;
    private static final int FILLED_BYTES = 256 << 20;

    LogsState logs;
    long count;
    final ByteBuffer out = ByteBuffer.allocateDirect(4 << 20);

    private int perRead;
    private long tidemarkOffset;
    private long kafkaOffset;

    /** Fills them. */
    @Setup(Level.Trial)
    public void fill(LogsState opened) throws IOException {
        logs = opened;
        count = FILLED_BYTES / opened.batchBytes;
        perRead = Math.max(1, READ_BYTES / opened.batchBytes);
        for (long i = 0; i < count; i++) {
            opened.kafka.append(opened.batch);
            opened.appendToTidemark();
        }
    }

    long nextTidemark() {
        return tidemarkOffset >= count ? 0 : tidemarkOffset;
    }

    void reached(long endOffset) {
        tidemarkOffset = endOffset;
    }

    long nextKafka() {
        long offset = kafkaOffset >= count ? 0 : kafkaOffset;
        kafkaOffset = offset + perRead;
        return offset;
    }

    ByteBuffer readKafka(long offset, int maxBytes) throws IOException {
        logs.kafka.read(offset, maxBytes, out.clear());
        return out;
    }
}
