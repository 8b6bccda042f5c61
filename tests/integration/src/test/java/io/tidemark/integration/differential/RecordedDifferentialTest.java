// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The part of the differential test that needs no Kafka installation. */
@Timeout(300)
class RecordedDifferentialTest {
    private static final Path PAGE = Path.of("../../docs/reference/kafka-compatibility.md");
    private static final Pattern TABLE =
            Pattern.compile("(?s)(?<=by RecordedDifferentialTest. -->\n).*(?=<!-- End of the generated table)");

    private static final String WEAKER = "Weaker than Kafka";

    @Test
    void aSequenceEndsWhenOnlyOneBrokerHasStartedAProducer() {
        Step step = Step.parse("TXN_INIT:1");
        Exchange started = new Exchange(step, "InitProducerId v5", new TreeMap<>(Map.of("producerId", "assigned")));
        Exchange fenced = started.with(new TreeMap<>(Map.of("errorCode", "PRODUCER_FENCED")));

        Difference.Result result =
                Difference.compare(Stream.of(step), any -> List.of(started), (any, expected) -> List.of(fenced));

        assertThat(result.divergedAt()).isEqualTo(step);
    }

    @Test
    void tidemarkRespondsAsKafkaDidAndNoAllowedDifferenceHidesAFault() throws IOException {
        Recording recording = Recording.read();
        List<Difference.Result> results = new ArrayList<>();
        List<Difference> excusable = new ArrayList<>();
        try (EmbeddedCluster cluster = Broker.startTidemark(Map.of())) {
            for (Recording.Sequence sequence : recording.sequences()) {
                try (Run run = new Run(Broker.of(cluster), recording.versions())) {
                    results.add(
                            Difference.compare(sequence.steps().stream(), sequence::responsesTo, (step, expected) -> {
                                List<Exchange> actual = run.apply(step, expected);
                                IntStream.range(0, Math.min(expected.size(), actual.size()))
                                        .filter(i -> !actual.get(i).cases().isEmpty()
                                                || !actual.get(i).tags().isEmpty())
                                        .forEach(i -> excusable.add(new Difference(expected.get(i), actual.get(i))));
                                return actual;
                            }));
                }
            }
            Recording.assertComplete(results, Versions.advertisedBy(cluster.kafkaBootstrap()));
        }
        assertThat(results).zipSatisfy(recording.sequences(), (result, sequence) -> assertThat(result.compared())
                .hasSameSizeAs(sequence.responses()));
        // Every response to which a rule applies, and one of each other kind.
        Set<List<Object>> seen = new HashSet<>();
        assertThat(excusable.stream()
                        .filter(pair ->
                                !pair.kafka().fields().equals(pair.tidemark().fields())
                                        || seen.add(List.of(
                                                pair.tidemark().step().kind(),
                                                pair.tidemark().api(),
                                                Set.copyOf(pair.tidemark().tags()),
                                                pair.tidemark().cases().stream()
                                                        .map(Exchange.Case::name)
                                                        .toList())))
                        .flatMap(RecordedDifferentialTest::unreportedFaults))
                .isEmpty();
    }

    private static Stream<String> unreportedFaults(Difference pair) {
        return InventedFaults.of(pair).entrySet().stream()
                .filter(fault -> !InventedFaults.agreesWithKafka(pair, fault.getValue()))
                .filter(fault -> new Difference(pair.kafka(), pair.tidemark().with(fault.getValue()))
                        .unlistedLines()
                        .isEmpty())
                .map(fault -> pair.tidemark().step() + " " + pair.tidemark().label() + " "
                        + pair.tidemark().fields() + ": " + fault.getKey());
    }

    @Test
    void aRuleAppliesOnlyToItsCaseAndPlaceAndToBothOfItsValues() {
        Rule rule = Rule.parse("Produce [repeat] {partition}/logAppendTimeMs: {largest} -> none");
        Exchange plain = response(Step.parse("PRODUCE:1"), "5").get(0);
        var declared = List.of(new Exchange.Case("repeat", Map.of("partition", "a/0", "largest", "T+1")));
        Exchange repeat = new Exchange(plain.step(), plain.label(), List.of(), declared, "", plain.fields());

        assertThat(rule.allows(repeat, "a/0/logAppendTimeMs: T+1 -> none")).isTrue();
        assertThat(rule.allows(plain, "a/0/logAppendTimeMs: T+1 -> none")).isFalse();
        assertThat(List.of(
                        "a/1/logAppendTimeMs: T+1 -> none",
                        "a/0/logAppendTimeMs: T+10 -> none",
                        "a/0/logAppendTimeMs: T+1 -> now"))
                .noneMatch(line -> rule.allows(repeat, line));
    }

    @Test
    void aChangedResponseIsReportedAndEndsTheSequenceIfItMayHaveChangedState() {
        List<Step> steps = List.of(Step.parse("FETCH:1"), Step.parse("PRODUCE:2"), Step.parse("FETCH:3"));
        Difference.Result result = Difference.compare(
                steps.stream(), step -> response(step, "5"), (step, expected) -> response(step, "6"));
        assertThat(result.unlisted())
                .flatExtracting(Difference::unlistedLines)
                .containsExactly("Fetch v9 [] a/0/offset: 5 -> 6", "Produce v9 [] a/0/offset: 5 -> 6");
        assertThat(result.divergedAt()).isEqualTo(steps.get(1));
    }

    @Test
    void aJoinThatContinuesOnOneBrokerOnlyEndsTheSequence() {
        Step join = Step.parse("CLASSIC_JOIN:1");
        Difference.Result result = Difference.compare(
                Stream.of(join),
                step -> joinError(step, "INCONSISTENT_GROUP_PROTOCOL"),
                (step, expected) -> joinError(step, "MEMBER_ID_REQUIRED"));
        assertThat(result.divergedAt()).isEqualTo(join);
    }

    private static List<Exchange> joinError(Step step, String error) {
        return List.of(new Exchange(step, "JoinGroup v5", new TreeMap<>(Map.of("errorCode", error))));
    }

    private static List<Exchange> response(Step step, String offset) {
        String label = step.kind() == Step.Kind.FETCH ? "Fetch v9" : "Produce v9";
        return List.of(new Exchange(step, label, new TreeMap<>(Map.of("a/0/offset", offset))));
    }

    @Test
    void shrinkingKeepsOnlyTheStepsThatTheFailureNeeds() {
        List<Integer> needed = List.of(3, 64, 65, 99);
        assertThat(Shrinker.shrink(IntStream.range(0, 100).boxed().toList(), 100, steps -> steps.containsAll(needed)))
                .isEqualTo(needed);
    }

    @Test
    void theCompatibilityPageListsTheAllowedDifferencesWithAcceptedReasons() throws IOException {
        assertThat(Allowed.ALL)
                .extracting(Allowed::reason)
                .isSubsetOf(
                        "Stronger guarantee",
                        "More lenient",
                        "Memory bound",
                        "Defect of Kafka",
                        "API not advertised",
                        WEAKER);
        assertThat(Allowed.ALL)
                .extracting(Allowed::area)
                .isSubsetOf("data", "groups", "transactions", "admin", "security");
        assertThat(Allowed.ALL)
                .filteredOn(entry ->
                        entry.area().matches("data|groups") && !entry.reason().equals(WEAKER))
                .hasSizeLessThanOrEqualTo(10);
        String table = table(entry -> !entry.reason().equals(WEAKER), true)
                + "### Where Tidemark is weaker\n"
                + table(entry -> entry.reason().equals(WEAKER), false);
        if (Boolean.getBoolean("golden.rewrite")) {
            Files.writeString(
                    PAGE, TABLE.matcher(Files.readString(PAGE)).replaceFirst(Matcher.quoteReplacement(table)));
        }
        assertThat(TABLE.matcher(Files.readString(PAGE)).results().map(found -> found.group()))
                .as("regenerate it with -Dgolden.rewrite=true")
                .containsExactly(table);
    }

    private static String table(Predicate<Allowed> filter, boolean hasReason) {
        return Allowed.ALL.stream()
                .filter(filter)
                .map(entry -> "| " + String.join(" | ", entry.subject(), entry.kafka(), entry.tidemark())
                        + (hasReason ? " | " + entry.reason() : "") + " |\n")
                .collect(Collectors.joining(
                        "",
                        hasReason
                                ? "| Subject | Kafka | Tidemark | Reason |\n|---|---|---|---|\n"
                                : "| Subject | Kafka | Tidemark |\n|---|---|---|\n",
                        "\n"));
    }
}
