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
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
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

    @Option(names = "--pairs", description = "Turns of each system. Every second pair runs in reverse order.")
    private int pairs = 3;

    @Option(names = "--warm-up-s", description = "Seconds of transactions on a new cluster before anything counts.")
    private int warmUpSeconds = 60;

    @Option(names = "--measure-s", description = "Seconds for the rate, and again for the latency.")
    private int measureSeconds = 10;

    @Option(names = "--tuned", description = "Run Kafka with its lowest safe failure timeouts, as kafka-tuned.")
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
        // Without Tidemark's class archive, because Kafka has none.
        Setup setup = new Setup(
                Setup.RELEASE_HOME, false, Map.of(), Setup.installed(directory).kafka());
        SystemOptions options = new SystemOptions(directory, "1g", null, setup);
        List<String> names = List.of("tidemark-kafka", isTuned ? "kafka-tuned" : "kafka");
        List<List<Turn>> turns = List.of(new ArrayList<>(), new ArrayList<>());
        for (int pair = 0; pair < pairs; pair++) {
            for (int side : pair % 2 == 0 ? List.of(0, 1) : List.of(1, 0)) {
                try (LogSystem system = Systems.open(names.get(side), options)) {
                    Turn turn = run(system);
                    System.err.println("pair " + (pair + 1) + " of " + pairs + ", " + system.name() + ": " + turn);
                    turns.get(side).add(turn);
                }
            }
        }
        System.out.printf("| Median | Tidemark | Kafka %s | Ratio | Its range |%n", Setup.KAFKA_VERSION);
        System.out.println("|---|---|---|---|---|");
        printRow("Back-to-back transactions per second", turns, Turn::perSecond);
        printRow("Commit to visible, p50, ms", turns, Turn::visibleP50Ms);
        printRow("Commit to visible, p99, ms", turns, Turn::visibleP99Ms);
        printRow("First commit after the coordinator is killed, ms", turns, Turn::resumeMs);
        return 0;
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

    private static void printRow(String name, List<List<Turn>> turns, ToDoubleFunction<Turn> figure) {
        List<Double> ours = turns.get(0).stream().map(figure::applyAsDouble).toList();
        List<Double> theirs = turns.get(1).stream().map(figure::applyAsDouble).toList();
        MedianInterval ratio = MedianInterval.ofRatios(ours, theirs);
        System.out.printf(
                Locale.ROOT,
                "| %s | %.1f | %.1f | %.2f | %.2f to %.2f |%n",
                name,
                MedianInterval.of(ours).median(),
                MedianInterval.of(theirs).median(),
                ratio.median(),
                ratio.low(),
                ratio.high());
    }
}
