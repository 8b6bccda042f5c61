// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.peer;

import io.tidemark.benchmarks.load.LogSystem;
import io.tidemark.benchmarks.load.RunTimes;
import io.tidemark.benchmarks.load.TopicSpec;
import io.tidemark.benchmarks.report.MedianInterval;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.Histogram;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code benchmarks transactions}. Only one cluster runs at a time, and each turn starts a new one. */
@Command(
        name = "transactions",
        showDefaultValues = true,
        description = "Compare transactions over three partitions with Kafka's, using Kafka's client on both systems.")
public final class TransactionBenchmark implements Callable<Integer> {
    private static final TopicSpec TOPIC = new TopicSpec("transactions", 3, false);

    /**
     * Kafka's coordinator takes one change of a transaction at a time, and the other partition leaders retry after 20 ms. With
     * three leaders, a transaction waits up to three times: for the previous one's markers, and for two partitions to be added.
     */
    private static final Map<String, String> SHORTEST_BACKOFF = Map.of("add.partitions.to.txn.retry.backoff.ms", "1");

    private static final String TIDEMARK = "tidemark-kafka";
    private static final String TUNED = "kafka-tuned";

    @Option(names = "--pairs", description = "Turns of each system. Every second round runs in reverse order.")
    private int pairs = 3;

    @Option(names = "--warm-up-s", description = "Seconds of transactions on a new cluster before anything counts.")
    private int warmUpSeconds = 20;

    @Option(names = "--measure-s", description = "Seconds for the rate, and again for the latency.")
    private int measureSeconds = 4;

    @Option(
            names = "--tuned",
            description =
                    "Run only the tuned Kafka, which has the shortest retry backoff and the lowest safe failure timeouts.")
    private boolean isTuned;

    @Option(names = "--work", paramLabel = "DIR", description = "Data and fetched libraries go here.")
    private Path work = Path.of("benchmarks", "target", "compare");

    private record Turn(double perSecond, double visibleP50Ms, double visibleP99Ms, double resumeMs) {}

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException {
        if (pairs < 1 || warmUpSeconds < 1 || measureSeconds < 1) {
            System.err.println("--pairs, --warm-up-s and --measure-s must be at least 1");
            return CommandLine.ExitCode.USAGE;
        }
        Path directory = Files.createDirectories(work.toAbsolutePath());
        List<String> peers = isTuned ? List.of(TUNED) : List.of("kafka", TUNED);
        List<String> order = new ArrayList<>(peers);
        order.add(0, TIDEMARK);
        Map<String, List<Turn>> turns = new HashMap<>();
        for (int pair = 0; pair < pairs; pair++) {
            for (String name : order) {
                try (LogSystem system = Systems.open(name, options(name, directory))) {
                    Turn turn = run(system);
                    System.err.println("pair " + (pair + 1) + " of " + pairs + ", " + name + ": " + turn);
                    turns.computeIfAbsent(name, first -> new ArrayList<>()).add(turn);
                }
            }
            Collections.reverse(order);
        }
        System.out.print("| Median | Tidemark |");
        peers.forEach(peer -> System.out.printf(
                " Kafka %s%s | Ratio | Its range |", Setup.KAFKA_VERSION, peer.equals(TUNED) ? ", tuned" : ""));
        System.out.printf("%n|---|---|%s%n", "---|---|---|".repeat(peers.size()));
        printRow("Back-to-back transactions per second", peers, turns, Turn::perSecond);
        printRow("Commit to visible, p50, ms", peers, turns, Turn::visibleP50Ms);
        printRow("Commit to visible, p99, ms", peers, turns, Turn::visibleP99Ms);
        printRow("First commit after the coordinator is killed, ms", peers, turns, Turn::resumeMs);
        return 0;
    }

    private static SystemOptions options(String name, Path directory) {
        Setup.Kafka kafka = new Setup.Kafka(
                Setup.KAFKA_VERSION, directory, false, name.equals(TUNED) ? SHORTEST_BACKOFF : Map.of());
        // Without Tidemark's class archive, because Kafka has none.
        return new SystemOptions(directory, "1g", null, new Setup(Setup.RELEASE_HOME, false, Map.of(), kafka));
    }

    private Turn run(LogSystem system) throws IOException, InterruptedException, ExecutionException {
        system.start();
        system.createTopic(TOPIC, RunTimes.LIMIT);
        Map<String, Object> client = system instanceof KafkaSystem kafka
                ? kafka.clientConfig(Map.of())
                : ((TidemarkSystem) system).kafkaConfig(Map.of());
        Duration halfWarmUp = Duration.ofSeconds(warmUpSeconds).dividedBy(2);
        Duration measured = Duration.ofSeconds(measureSeconds);
        try (TransactionLoad load = new TransactionLoad(client, TOPIC)) {
            load.perSecond(halfWarmUp);
            load.visibleMicros(halfWarmUp);
            double perSecond = load.perSecond(measured);
            Histogram visible = load.visibleMicros(measured);
            // The nodes have the ids 1 to 3.
            ProcessHandle coordinator = system.nodes().get(load.coordinatorId() - 1);
            return new Turn(
                    perSecond,
                    visible.getValueAtPercentile(50) / 1e3,
                    visible.getValueAtPercentile(99) / 1e3,
                    load.resumeMsAfterKilling(coordinator));
        }
    }

    private static void printRow(
            String name, List<String> peers, Map<String, List<Turn>> turns, ToDoubleFunction<Turn> figure) {
        Function<String, List<Double>> figures = system -> turns.getOrDefault(system, List.of()).stream()
                .map(figure::applyAsDouble)
                .toList();
        List<Double> ours = figures.apply(TIDEMARK);
        System.out.printf(
                Locale.ROOT, "| %s | %.1f |", name, MedianInterval.of(ours).median());
        for (String peer : peers) {
            List<Double> theirs = figures.apply(peer);
            MedianInterval ratio = MedianInterval.ofRatios(ours, theirs);
            System.out.printf(
                    Locale.ROOT,
                    " %.1f | %.2f | %.2f to %.2f |",
                    MedianInterval.of(theirs).median(),
                    ratio.median(),
                    ratio.low(),
                    ratio.high());
        }
        System.out.println();
    }
}
