// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.integration.kafka.InvalidIdRequest;
import java.io.IOException;
import java.nio.file.Path;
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

        Map<String, Finding> findings = new TreeMap<>();
        long compared = 0;
        for (int round = 0; compared < Long.getLong("differential.requests", 50_000) && !pair.isOutOfTime(); round++) {
            long seed = firstSeed + (long) round * CONCURRENT_SEQUENCES;
            List<List<Step>> sequences = sequences(seed, round);
            List<Difference.Result> results = pair.compareAll(sequences);
            for (int i = 0; i < results.size(); i++) {
                compared += results.get(i).requests();

                for (Difference difference : results.get(i).unlisted()) {
                    if (findings.putIfAbsent(
                                    difference.signature(), new Finding(difference, seed + i, sequences.get(i)))
                            == null) {
                        System.out.println(results.get(i).report(difference) + "\n  seed " + (seed + i));
                    }
                }
            }
        }
        System.out.println("Compared " + compared + " requests from seed " + firstSeed + ": " + findings.size()
                + " kinds of unlisted differences");
        assertThat(findings.values().stream().map(this::report)).isEmpty();
        assertThat(pair.faults()).isEmpty();
    }

    /** The sample's steps are fixed, so what they cover does not depend on the seed or the length of a run. */
    @Test
    void theSampleComparesEveryVersionAndMeetsEveryAllowedDifference() throws IOException {
        Recording.assertComplete(pair.compareAll(sample()), pair.versions);
    }

    @Test
    void everyFlawIsTreatedAsListedWithEveryCodec() {
        Difference.Result result = pair.compare(IntStream.range(0, 4)
                .mapToObj(seed -> new Step(Step.Kind.FLAWED_BATCHES, seed))
                .toList());
        assertThat(result.unlisted()).isEmpty();
    }

    /** The sequences run together, so that they share one restart. */
    @Test
    void sequencesThatOnceFailedShowNoUnlistedDifference() {
        List<Difference.Result> results = pair.compareAll(Stream.of(
                        // A static member restarts during a rebalance, and then the group is converted.
                        "MIXED_STORY:382258",
                        // The sequence is held up for longer than a session.
                        "CONSUMER_JOIN:743902 BEFORE_SILENCE:0 AFTER_SILENCE:0 RESTART:0 CONSUMER_JOIN:833191",
                        // Old versions acknowledge a retry without the log start.
                        "RETRIES_AFTER_RESTART:0",
                        // A topic takes the name of one that was deleted before a restart.
                        "RECORDS:385297 RESTART:0 RECORDS:924401",
                        // A request has two errors, and Kafka's order decides which it gets.
                        "CREDENTIALS:595644 CREDENTIALS:88455 GROUP_CONFIGS:285480",
                        "TXN_INIT:71862 TXN_OFFSETS:273646 TXN_END:515516 TXN_OFFSETS:501319",
                        // No record has a timestamp, and those of the first batch are below -1.
                        "RECORDS:29685",
                        // A member gets a partition back with the heartbeat that releases it.
                        "CONSUMER_STORY:323146",
                        // A batch fits the topic's limit only after its timestamps are encoded anew.
                        "RECORDS:656214 RECORDS:27152",
                        // Its header names take a batch over the topic's limit once it is decompressed.
                        "RECORDS:766272")
                .map(LiveDifferentialTest::parse)
                .toList());

        assertThat(results).flatExtracting(Difference.Result::unlisted).isEmpty();
        assertThat(results).allSatisfy(result -> assertThat(result.divergedAt()).isNull());
        assertThat(results.get(2).compared())
                .filteredOn(exchange -> exchange.fields().containsValue("OUT_OF_ORDER_SEQUENCE_NUMBER"))
                .extracting(Exchange::label)
                .contains("Produce v3", "Produce v4", "Produce v5");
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
        if (difference.kafka().step().kind().isIsolated()) {
            return difference + "\n  seed " + finding.seed() + ", steps "
                    + List.of(difference.kafka().step());
        }
        List<Step> shortest = Shrinker.shrink(
                finding.steps()
                        .subList(
                                0, finding.steps().indexOf(difference.tidemark().step()) + 1),
                Integer.getInteger("differential.shrinkRuns", 60),
                fewer -> pair.compare(fewer).unlisted().stream()
                        .anyMatch(found -> found.signature().equals(difference.signature())));
        return difference + "\n  seed " + finding.seed() + ", steps " + shortest;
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
        List<Difference.Result> results = pair.compareAll(givenSequences());
        for (Difference.Result result : results) {
            if (results.size() == 1) {
                result.compared()
                        .forEach(exchange -> System.out.println(
                                exchange.label() + " " + exchange.request() + "\n  " + exchange.fields()));
            }
            result.unlisted().forEach(difference -> System.out.println(result.report(difference)));
            System.out.println("Compared " + result.requests() + " requests");
        }
        assertThat(results).flatExtracting(Difference.Result::unlisted).isEmpty();
    }

    /** Runs the sample's steps again with the given ones, and adds steps for the API versions that these do not reach. */
    @Test
    @EnabledIfSystemProperty(named = "golden.rewrite", matches = "true")
    void recordsTheSampleOfTheGate() throws IOException {
        List<Difference.Result> results = new ArrayList<>(pair.compareAll(
                Stream.concat(sample().stream(), givenSequences().stream()).toList()));
        results.forEach(
                result -> result.unlisted().forEach(difference -> System.out.println(result.report(difference))));
        Set<String> covered = new TreeSet<>();
        results.forEach(result -> covered.addAll(result.labels()));
        Recording.of(pair.versions, results).write();
        for (int seed = 0; seed < 50 && !pair.versions.notAmong(covered).isEmpty(); seed++) {
            System.out.println("Looking for " + pair.versions.notAmong(covered));
            Set<String> seen = new TreeSet<>(covered);
            Difference.Result result = pair.compare(
                    pair.compare(stepsFor(pair.versions.notAmong(covered).keySet(), results, seed)).compared().stream()
                            .filter(exchange -> seen.add(exchange.label()))
                            .map(Exchange::step)
                            .distinct()
                            .toList());
            if (covered.addAll(result.labels())) {
                results.add(result);
                Recording.of(pair.versions, results).write();
            }
        }
        Recording.assertComplete(results, pair.versions);
    }

    /** Steps of the kinds that have sent these APIs, or of all kinds if there is none. */
    private static List<Step> stepsFor(Set<String> apis, List<Difference.Result> results, int seed) {
        List<Step.Kind> kinds = results.stream()
                .flatMap(result -> result.compared().stream())
                .filter(exchange -> apis.contains(exchange.api()))
                .map(exchange -> exchange.step().kind())
                .filter(kind -> kind.compareTo(Step.Kind.RECORDS) < 0)
                .distinct()
                .toList();
        return kinds.isEmpty()
                ? Step.generate(seed, STEPS, false, false)
                : kinds.stream()
                        .flatMap(kind -> IntStream.range(0, 12).mapToObj(i -> new Step(kind, 12 * seed + i)))
                        .toList();
    }

    private static List<List<Step>> sample() throws IOException {
        return Recording.read().sequences().stream()
                .map(Recording.Sequence::steps)
                .toList();
    }

    /** Slashes separate sequences, and a number stands for the sequence of that seed. */
    private static List<List<Step>> givenSequences() {
        return Stream.of(System.getProperty("differential.steps", "").split("/", -1))
                .filter(steps -> !steps.isEmpty())
                .map(steps -> steps.matches("\\d+")
                        ? Step.generate(Long.parseLong(steps), STEPS, false, false)
                        : parse(steps))
                .toList();
    }

    private static List<Step> parse(String steps) {
        return Stream.of(steps.strip().split(",?\\s+|,", -1)).map(Step::parse).toList();
    }
}
