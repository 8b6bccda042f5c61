// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.sites;

import io.tidemark.benchmarks.load.LogSystem;
import io.tidemark.benchmarks.load.RunTimes;
import io.tidemark.benchmarks.load.Scenarios;
import io.tidemark.benchmarks.peer.SystemOptions;
import io.tidemark.benchmarks.peer.Systems;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The latency and throughput of {@code acks=all} by the distance between the sites, for Tidemark and then for Kafka. */
public final class SiteComparison {
    private static final List<Integer> ROUND_TRIPS_MS = List.of(2, 10, 50);

    private final SiteNetwork network;
    private final RunTimes times;
    private final PrintStream out;

    private SiteComparison(SiteNetwork network, RunTimes times, PrintStream out) {
        this.network = network;
        this.times = times;
        this.out = out;
    }

    /**
     * Prints what the network alone carries, and a Markdown row for each system and round trip.
     *
     * @param measured the length of each measurement
     */
    public static void run(SystemOptions options, Duration measured, PrintStream out)
            throws IOException, InterruptedException {
        try (SiteNetwork network = new SiteNetwork()) {
            out.printf(Locale.ROOT, "One TCP connection carries %.0f MB/s without delay", network.measureMbPerSecond());
            for (int roundTripMs : ROUND_TRIPS_MS) {
                network.connect(roundTripMs);
                out.printf(Locale.ROOT, ", %.0f at %d ms", network.measureMbPerSecond(), roundTripMs);
            }
            out.println(
                    ".\n\n| System | Round trip, ms | p50, ms | p99, ms | MB/s | Failed writes |\n|---|---|---|---|---|---|");
            SiteComparison comparison = new SiteComparison(
                    network, new RunTimes(Duration.ZERO, measured.dividedBy(4), measured, 0, 0, 0), out);
            network.connect(ROUND_TRIPS_MS.get(0));
            try (StretchedCluster cluster = new StretchedCluster(network, options)) {
                cluster.start();
                comparison.measure(cluster.system().withOwnClients());
                comparison.measure(cluster.system());
            }
            try (LogSystem kafka = Systems.open("kafka", options, network.machines())) {
                kafka.start();
                comparison.measure(kafka);
            }
        }
    }

    private void measure(LogSystem system) throws IOException, InterruptedException {
        network.connect(ROUND_TRIPS_MS.get(0));
        // An unmeasured turn of each load, for the JIT compilers.
        Scenarios.throughputAcrossSites().run(system, times);
        Scenarios.latencyAcrossSites().run(system, times);
        for (int roundTripMs : ROUND_TRIPS_MS) {
            network.connect(roundTripMs);
            Map<String, Double> latency =
                    Scenarios.latencyAcrossSites().run(system, times).metrics();
            Map<String, Double> throughput =
                    Scenarios.throughputAcrossSites().run(system, times).metrics();
            out.printf(
                    Locale.ROOT,
                    "| %s | %d | %.1f | %.1f | %.1f | %.0f |%n",
                    system.name(),
                    roundTripMs,
                    value(latency, "ackP50Micros") / 1e3,
                    value(latency, "ackP99Micros") / 1e3,
                    value(throughput, "mbPerSecond"),
                    value(latency, "failedCount") + value(throughput, "failedCount"));
        }
    }

    private static double value(Map<String, Double> metrics, String name) {
        return metrics.getOrDefault(name, Double.NaN);
    }
}
