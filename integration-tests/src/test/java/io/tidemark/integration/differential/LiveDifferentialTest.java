// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.integration.kafka.InvalidIdRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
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
    private static final int STEPS = 600;
    private static final int CONCURRENT_SEQUENCES = Integer.getInteger("differential.sequences", 12);
    private static final int SAMPLE_REQUESTS = 1_500;
    private static final String KINDS = System.getProperty("differential.kinds", ".*");

    private Pair pair;

    /** The first occurrence of a kind of difference. */
    private record Finding(Difference difference, long seed, List<Step> steps) {}

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        pair = new Pair(directory, Map.of(), List.of());
    }

    @AfterAll
    void stop() {
        if (pair != null) {
            pair.close();
        }
    }

    @Test
    void generatedSequencesShowNoUnlistedDifference() {
        long firstSeed = Long.getLong("differential.seed", System.currentTimeMillis());
        Instant end = Instant.now().plusSeconds(Integer.getInteger("differential.seconds", Integer.MAX_VALUE));
        Map<String, Finding> findings = new TreeMap<>();
        Set<String> covered = new TreeSet<>();
        long compared = 0;
        for (int round = 0;
                compared < Long.getLong("differential.requests", 50_000)
                        && Instant.now().isBefore(end);
                round++) {
            long seed = firstSeed + (long) round * CONCURRENT_SEQUENCES;
            List<List<Step>> sequences = sequences(seed, round);
            List<Difference.Result> results = pair.compareAll(sequences);
            for (int i = 0; i < results.size(); i++) {
                compared += results.get(i).requests();
                covered.addAll(results.get(i).labels());
                for (Difference difference : results.get(i).unlisted()) {
                    if (findings.putIfAbsent(
                                    difference.signature(), new Finding(difference, seed + i, sequences.get(i)))
                            == null) {
                        System.out.println(difference + "\n  seed " + (seed + i));
                    }
                }
            }
        }
        System.out.println("Compared " + compared + " requests from seed " + firstSeed + ": " + findings.size()
                + " kinds of unlisted differences");
        assertThat(findings.values().stream().map(this::report)).isEmpty();
        assertThat(pair.faults()).isEmpty();
        if (KINDS.equals(".*")) {
            assertThat(pair.versions.notAmong(covered))
                    .as("advertised but not compared")
                    .isEmpty();
        }
    }

    private static List<List<Step>> sequences(long seed, int round) {
        int slowEvery = Integer.getInteger("differential.slowEvery", 20);
        return IntStream.range(0, CONCURRENT_SEQUENCES)
                .mapToObj(i ->
                        Step.generate(seed + i, STEPS, slowEvery > 0 && round % slowEvery == 1 % slowEvery, i == 0)
                                .stream()
                                .filter(step -> step.kind().name().matches(KINDS))
                                .toList())
                .toList();
    }

    private String report(Finding finding) {
        Difference difference = finding.difference();
        List<Step> shortest = Shrinker.shrink(
                finding.steps()
                        .subList(
                                0, finding.steps().indexOf(difference.tidemark().step()) + 1),
                Integer.getInteger("differential.shrinkRuns", 60),
                fewer -> pair.compare(fewer).unlisted().stream()
                        .anyMatch(found -> found.signature().equals(difference.signature())));
        return difference + "\n  seed " + finding.seed() + ", steps " + shortest;
    }

    /** Kafka creates the group although it refuses the commit, and lists it after the second step writes to another group. */
    @Test
    void aRefusedCommitWithALongGroupIdLeavesNoGroupForLaterSteps() {
        Difference.Result result = pair.compare(Stream.of("COMMIT:351622", "TXN_OFFSETS:516436", "LIST_GROUPS:593258")
                .map(Step::parse)
                .toList());

        Exchange commit = result.compared().get(0);
        assertThat(commit.tags()).contains("long-id");
        assertThat(commit.fields().values()).containsExactly("OFFSET_METADATA_TOO_LARGE");
        Exchange list = result.compared().get(result.compared().size() - 1);
        assertThat(list.fields()).containsOnlyKeys("txn/groupState", "txn/groupType");
        assertThat(result.unlisted()).isEmpty();
    }

    /** With acks=0, another partition's error closes both connections, so only the log end shows the listed refusal. */
    @Test
    void aRefusedAppendTimeIsRecognizedWithoutAResponse() {
        List<Step> steps = Stream.of("PRODUCE:566596", "PRODUCE:707825", "PRODUCE:261850")
                .map(Step::parse)
                .toList();
        Difference.Result result = pair.compare(steps);

        Exchange last = result.compared().get(result.compared().size() - 1);
        // This is the exchange with Kafka, which stores the batch. The listed difference needs the tag from Tidemark.
        assertThat(last.tags()).contains("append-time").doesNotContain("append-time-in-0", "append-time-in-1");
        assertThat(last.fields()).containsOnlyKeys("end-of-0");
        assertThat(result.divergedAt()).isEqualTo(steps.get(2));
        assertThat(result.unlisted()).isEmpty();
    }

    /** Tidemark cannot compare a batch with a deleted original. Kafka never compares, but forgets the batch in a restart. */
    @Test
    void reusedSequencesOfADeletedBatchDifferOnlyAfterARestart() {
        String deleted = "PRODUCE:683052 PRODUCE:281878 DELETE_RECORDS:279167 PRODUCE:939779";
        String kept = "PRODUCE:683052 PRODUCE:281878 PRODUCE:939779";

        assertThat(lastOfKafka(deleted + " PRODUCE:969205").fields()).doesNotContainKey("a/1/errorCode");
        Exchange forgotten = lastOfKafka(deleted + " RESTART:355567 PRODUCE:969205");
        assertThat(forgotten.tags()).contains("original-deleted-in-1");
        assertThat(forgotten.fields()).containsEntry("a/1/errorCode", "OUT_OF_ORDER_SEQUENCE_NUMBER");
        Exchange refusedByBoth = lastOfKafka(kept + " RESTART:355567 PRODUCE:969205");
        assertThat(refusedByBoth.tags()).contains("reused-sequences").doesNotContain("original-deleted-in-1");
        assertThat(refusedByBoth.fields()).containsEntry("a/1/errorCode", "OUT_OF_ORDER_SEQUENCE_NUMBER");
    }

    /** Requires that all steps run without an unlisted difference. */
    private Exchange lastOfKafka(String steps) {
        Difference.Result result =
                pair.compare(Stream.of(steps.split(" ", -1)).map(Step::parse).toList());
        assertThat(result.unlisted()).isEmpty();
        assertThat(result.divergedAt()).isNull();
        return result.compared().get(result.compared().size() - 1);
    }

    @Test
    void aDenialPrecedesTheValidationOfIds() {
        Difference.Result result = pair.compare(List.of(Step.parse("INVALID_IDS:2")));

        assertThat(result.unlisted()).isEmpty();
        assertThat(result.compared().stream().filter(exchange -> !exchange.api().startsWith("Sasl")))
                .zipSatisfy(InvalidIdRequest.all(), (exchange, request) -> assertThat(exchange.fields())
                        .containsValue(request.denial().name()));
    }

    @Test
    @EnabledIfSystemProperty(named = "differential.steps", matches = ".+")
    void theGivenStepsShowNoUnlistedDifference() {
        List<Step> steps = Stream.of(System.getProperty("differential.steps").split(", ?", -1))
                .map(Step::parse)
                .toList();
        Difference.Result result = pair.compare(steps);
        result.compared()
                .forEach(exchange ->
                        System.out.println(exchange.label() + " " + exchange.request() + "\n  " + exchange.fields()));
        assertThat(result.unlisted()).isEmpty();
    }

    /** Whole sequences, and then only the steps that add an API version. */
    @Test
    @EnabledIfSystemProperty(named = "golden.rewrite", matches = "true")
    void recordsTheSampleOfTheGate() throws IOException {
        List<Recording.Sequence> sequences = new ArrayList<>();
        Set<String> covered = new TreeSet<>();
        long requests = 0;
        for (int seed = 0; !pair.versions.notAmong(covered).isEmpty(); seed++) {
            assertThat(seed)
                    .as("sequences without %s", pair.versions.notAmong(covered))
                    .isLessThan(200);
            Difference.Result result = pair.compare(Step.generate(seed, STEPS, false, seed == 0));
            if (requests >= SAMPLE_REQUESTS) {
                Set<String> seen = new TreeSet<>(covered);
                result = pair.compare(result.compared().stream()
                        .filter(exchange -> seen.add(exchange.label()))
                        .map(Exchange::step)
                        .distinct()
                        .toList());
            }
            assertThat(result.unlisted()).isEmpty();
            if (covered.addAll(result.labels())) {
                requests += result.requests();
                sequences.add(new Recording.Sequence(result.compared()));
            }
        }
        new Recording(pair.versions, sequences).write();
    }
}
