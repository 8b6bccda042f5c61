// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.tidemark.integration.mirror.KafkaBroker;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Sends generated sequences to Tidemark and to Apache Kafka. See docs/testing/differential.md for the properties. */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
@Timeout(value = 12, unit = TimeUnit.HOURS)
class LiveDifferentialTest {
    private static final int STEPS = 150;
    private static final int SAMPLE_SEQUENCES = 8;
    private static final List<String> KAFKA_SETTINGS = List.of(
            "message.max.bytes=1048588",
            "offsets.retention.check.interval.ms=2000000000",
            "log.initial.task.delay.ms=0",
            "log.segment.delete.delay.ms=1000",
            "group.consumer.assignment.interval.ms=0",
            "group.coordinator.append.linger.ms=0");

    private final List<AutoCloseable> started = new ArrayList<>();
    private Broker kafka;
    private Broker tidemark;
    private Versions versions;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        String running = System.getProperty("differential.kafka");
        kafka = running == null ? startKafka(directory) : new Broker(running, () -> {});
        EmbeddedCluster cluster = EmbeddedCluster.of(1, Broker.SETTINGS);
        started.add(cluster);
        tidemark = Broker.of(cluster);
        versions = Versions.advertisedBy(tidemark.address());
    }

    private Broker startKafka(Path directory) throws Exception {
        List<String> settings = new ArrayList<>(KAFKA_SETTINGS);
        Broker.SETTINGS.forEach((key, value) -> settings.add(key + "=" + value));
        KafkaBroker process = new KafkaBroker(directory, "PLAINTEXT", settings);
        started.add(process);
        return new Broker(
                process.address(), () -> assertThatCode(process::restart).doesNotThrowAnyException());
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable each : started) {
            each.close();
        }
    }

    @Test
    void generatedSequencesShowNoUnlistedDifference() {
        long firstSeed = Long.getLong("differential.seed", System.currentTimeMillis());
        int slowEvery = Integer.getInteger("differential.slowEvery", 50);
        Map<String, String> reports = new TreeMap<>();
        Set<String> covered = new TreeSet<>();
        long compared = 0;
        for (int i = 0; compared < Long.getLong("differential.requests", 20_000); i++) {
            List<Step> steps = Step.generate(firstSeed + i, STEPS, slowEvery > 0 && i % slowEvery == 0).stream()
                    .filter(step -> step.kind().name().matches(System.getProperty("differential.kinds", ".*")))
                    .toList();
            Difference.Result result = compare(steps);
            compared += result.requests();
            result.compared().forEach(exchange -> covered.add(exchange.label()));
            for (Difference difference : result.unlisted()) {
                if (!reports.containsKey(difference.signature())) {
                    String report = difference + "\n  seed " + (firstSeed + i) + ", steps " + shrink(steps, difference);
                    reports.put(difference.signature(), report);
                    System.out.println(report);
                }
            }
        }
        System.out.println("Compared " + compared + " requests from seed " + firstSeed + ": " + reports.size()
                + " kinds of unlisted differences");
        System.out.println("Advertised but not compared: " + versions.notAmong(covered));
        assertThat(reports.values()).isEmpty();
    }

    @Test
    @EnabledIfSystemProperty(named = "differential.steps", matches = ".+")
    void theGivenStepsShowNoUnlistedDifference() {
        List<Step> steps = Stream.of(System.getProperty("differential.steps").split(", ?", -1))
                .map(Step::parse)
                .toList();
        Difference.Result result = compare(steps);
        result.compared()
                .forEach(exchange ->
                        System.out.println(exchange.label() + " " + exchange.request() + "\n  " + exchange.fields()));
        assertThat(result.unlisted()).isEmpty();
    }

    /** Leaves out the steps with an unlisted difference, which the live comparison reports. */
    @Test
    @EnabledIfSystemProperty(named = "golden.rewrite", matches = "true")
    void recordsTheSampleOfTheGate() throws IOException {
        List<Recording.Sequence> sequences = new ArrayList<>();
        for (int seed = 0; seed < SAMPLE_SEQUENCES; seed++) {
            List<Step> steps = new ArrayList<>(Step.generate(seed, STEPS, false));
            Difference.Result result = compare(steps);
            while (!result.unlisted().isEmpty() || result.divergedAt() != null) {
                result.unlisted()
                        .forEach(difference -> steps.remove(difference.kafka().step()));
                steps.remove(result.divergedAt());
                result = compare(steps);
            }
            sequences.add(new Recording.Sequence(result.compared()));
        }
        new Recording(versions, sequences).write();
    }

    private Difference.Result compare(List<Step> steps) {
        try (Run expected = new Run(kafka, versions);
                Run actual = new Run(tidemark, versions)) {
            return Difference.compare(steps, expected::apply, actual::apply);
        }
    }

    private List<Step> shrink(List<Step> steps, Difference difference) {
        return Shrinker.shrink(
                steps.subList(0, steps.indexOf(difference.tidemark().step()) + 1),
                Integer.getInteger("differential.shrinkRuns", 60),
                fewer -> compare(fewer).unlisted().stream()
                        .anyMatch(found -> found.signature().equals(difference.signature())));
    }
}
