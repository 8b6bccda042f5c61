// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.peer;

import io.tidemark.benchmarks.report.MedianInterval;
import io.tidemark.metadata.ratis.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code benchmarks dev-start}. */
@Command(
        name = "dev-start",
        showDefaultValues = true,
        description = "Measure the time from launching 'tidemark dev' until it acknowledges a Kafka client's record.")
public final class DevStart implements Callable<Integer> {
    /** Short backoffs, so that the figure is the node's and not that of the client's retry schedule. */
    private static final String BACKOFF_MS = "25";

    @Option(names = "--rounds", description = "Measured starts, after one that warms up the client.")
    private int rounds = 7;

    private record Start(double seconds, double peakMebibytes) {}

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException {
        if (rounds < 1) {
            System.err.println("--rounds must be at least 1");
            return CommandLine.ExitCode.USAGE;
        }
        Path launcher = TidemarkHome.installed().resolve("tidemark");
        measure(launcher);
        List<Start> starts = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            starts.add(measure(launcher));
        }

        System.out.printf("| Figure | Median | Highest |%n|---|---|---|%n");
        printRow(
                "Until the first record of a new topic, s",
                starts.stream().map(Start::seconds).toList());
        printRow(
                "Peak resident memory, MiB",
                starts.stream().map(Start::peakMebibytes).toList());
        return 0;
    }

    private static Start measure(Path launcher) throws IOException, InterruptedException, ExecutionException {
        String port = FreePorts.take(1).get(0).toString();
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", "127.0.0.1:" + port,
                "reconnect.backoff.ms", BACKOFF_MS,
                "reconnect.backoff.max.ms", BACKOFF_MS,
                "retry.backoff.ms", BACKOFF_MS,
                "retry.backoff.max.ms", BACKOFF_MS);
        long startNs = System.nanoTime();
        Process dev = new ProcessBuilder("bash", launcher.toString(), "dev", "--port", port)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("first", "record")).get();
            return new Start((System.nanoTime() - startNs) / 1e9, peakMebibytes(dev));
        } finally {
            dev.destroy();
            if (!dev.waitFor(1, TimeUnit.MINUTES)) {
                dev.destroyForcibly();
            }
        }
    }

    /** The launcher replaces itself with the JVM, so the process is the node. */
    private static double peakMebibytes(Process process) throws IOException {
        return Files.readAllLines(Path.of("/proc", Long.toString(process.pid()), "status")).stream()
                .filter(line -> line.startsWith("VmHWM:"))
                .mapToDouble(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1024.0)
                .findFirst()
                .orElseThrow();
    }

    private static void printRow(String name, List<Double> values) {
        System.out.printf(
                Locale.ROOT,
                "| %s | %.1f | %.1f |%n",
                name,
                MedianInterval.of(values).median(),
                Collections.max(values));
    }
}
