// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.micro;

import io.tidemark.engine.log.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Compares one partition's log with Apache Kafka's, with the same bytes and the same checks: both verify an incoming
 * batch's CRC-32C and records.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 3, time = 2)
@Measurement(iterations = 5, time = 2)
@Fork(
        value = 1,
        jvmArgsAppend = {
            "-Xms1g",
            "-Xmx1g",
            "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED",
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-opens=java.base/java.nio=ALL-UNNAMED",
            "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
            "-Dchronicle.analytics.disable=true",
            "-Dchronicle.announcer.disable=true",
            "-Dchronicle.disk.monitor.disable=true"
        })
public class LogBenchmark {
    private static final int READ_BYTES = 1 << 20;

    /** A leader's append: check the batch, set the offset, append. */
    @Benchmark
    public long tidemarkAppend(LogsState state) throws IOException {
        return state.validateAndAppend();
    }

    /** Kafka's append as a leader. */
    @Benchmark
    public long kafkaAppend(LogsState state) throws IOException {
        return state.kafka.append(state.batch);
    }

    /** A sequential read of 1 MiB, copied out as to a socket's buffer. */
    @Benchmark
    public ByteBuffer tidemarkReadCopied(FilledState state) throws IOException {
        ByteBuffer out = state.out.clear();
        try (LogSlice slice = state.logs.tidemark.read(state.nextTidemark(), READ_BYTES, Long.MAX_VALUE)) {
            state.reached(slice.endOffset());
            slice.copyTo(out);
        }
        return out;
    }

    /** Kafka's sequential read of 1 MiB, copied into a buffer. */
    @Benchmark
    public ByteBuffer kafkaReadCopied(FilledState state) throws IOException {
        return state.readKafka(state.nextKafka(), READ_BYTES);
    }
}
