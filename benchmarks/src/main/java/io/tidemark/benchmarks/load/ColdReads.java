// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import io.tidemark.benchmarks.report.MedianInterval;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/** Reads of the records that are only in the store, and their effect on the latency of another topic. */
final class ColdReads {
    private static final int STARTS = 5;
    private static final double PACED_MB_PER_SECOND = 100;
    private static final Scenario HOT = new LatencyScenario("tier-hot", 1_000, true);

    private final LogSystem system;
    private final KafkaClients clients;
    private final History history;
    private final long localStart;

    ColdReads(LogSystem system, KafkaClients clients, History history, long localStart) {
        this.system = system;
        this.clients = clients;
        this.history = history;
        this.localStart = localStart;
    }

    void measure(RunTimes times, Scenario.Outcome outcome) throws IOException, InterruptedException {
        warmUp(times);
        // From the end backwards, so that nothing has been read ahead.
        List<Double> startsMs = new ArrayList<>();
        for (int i = STARTS; i > 0; i--) {
            long startNanos = System.nanoTime();
            try (History.Reader reader = history.reader(clients, localStart * (i + 1) / (STARTS + 2))) {
                reader.read();
                startsMs.add((System.nanoTime() - startNanos) / 1e6);
            }
        }
        outcome.put("coldFirstRecordMs", MedianInterval.of(startsMs).median());
        double aloneMicros = hotP99Micros(times);
        outcome.put("hotP99Micros", aloneMicros);
        outcome.put(
                "hotP99PacedToAlone",
                whileReading(times, PACED_MB_PER_SECOND, "coldPacedMbPerSecond", outcome) / aloneMicros);
        outcome.put(
                "hotP99ColdToAlone",
                whileReading(times, Double.POSITIVE_INFINITY, "coldMbPerSecond", outcome) / aloneMicros);
    }

    /** Runs both loads once for the JIT compilers, on records before those at which the starts are timed. */
    private void warmUp(RunTimes times) throws IOException, InterruptedException {
        try (Background cold = new Background()) {
            cold.start(() -> read(cold, localStart / (STARTS + 2), Double.POSITIVE_INFINITY, new LongAdder()));
            hotP99Micros(times);
        }
    }

    /** Records the cold reader's rate under {@code metric}, and returns the hot topic's latency. */
    private double whileReading(RunTimes times, double maxMbPerSecond, String metric, Scenario.Outcome outcome)
            throws IOException, InterruptedException {
        LongAdder read = new LongAdder();
        try (Background cold = new Background()) {
            cold.start(() -> read(cold, localStart, maxMbPerSecond, read));
            cold.await("a cold read", () -> read.sum() > 0);
            ThroughputSample from = ThroughputSample.now(system, read::sum);
            double micros = hotP99Micros(times);
            ThroughputSample to = ThroughputSample.now(system, read::sum);
            outcome.put(metric, (to.records() - from.records()) * 1e-6 * History.VALUE_BYTES / to.secondsSince(from));
            to.addMachineUseSince(from, outcome);
            return micros;
        }
    }

    /** Starts again whenever it reaches {@code end}. */
    private void read(Background thread, long end, double maxMbPerSecond, LongAdder read) {
        try (History.Reader reader = history.reader(clients, 0)) {
            read.add(reader.read());
            IntendedTimes pace = new IntendedTimes(System.nanoTime(), maxMbPerSecond * 1e6 / History.VALUE_BYTES);
            while (thread.goesOn()) {
                if (reader.position() >= end) {
                    reader.seek(0);
                }
                read.add(reader.read());
                LockSupport.parkNanos(pace.dueNanos(read.sum()) - System.nanoTime());
            }
        }
    }

    private double hotP99Micros(RunTimes times) throws IOException, InterruptedException {
        Map<String, Double> hot = HOT.run(system, times).metrics();
        if (hot.getOrDefault("failedCount", 0.0) > 0) {
            throw new IllegalStateException("writes to the hot topic failed");
        }
        return Objects.requireNonNull(hot.get("endToEndP99Micros"));
    }
}
