// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The part of the differential test that needs no Kafka installation. */
@Timeout(300)
class RecordedDifferentialTest {
    private static final Path PAGE = Path.of("../docs/reference/kafka-compatibility.md");
    private static final Pattern TABLE =
            Pattern.compile("(?s)(?<=by RecordedDifferentialTest. -->\n).*(?=<!-- End of the generated table)");

    @Test
    void tidemarkRespondsAsKafkaDid() throws IOException {
        Recording recording = Recording.read();
        try (EmbeddedCluster cluster = Broker.startTidemark(Map.of())) {
            for (Recording.Sequence sequence : recording.sequences()) {
                try (Run run = new Run(Broker.of(cluster), recording.versions())) {
                    Difference.Result result = Difference.compare(sequence.steps(), sequence::responsesTo, run::apply);
                    assertThat(result.unlisted())
                            .as("if the generator has changed, record the sample again")
                            .isEmpty();
                    assertThat(result.compared()).hasSameSizeAs(sequence.responses());
                }
            }
            assertThat(Versions.advertisedBy(cluster.kafkaBootstrap()).notAmong(recording.labels()))
                    .as("advertised but not compared; extend the generator and record the sample again")
                    .isEmpty();
        }
    }

    @Test
    void aChangedResponseIsReportedAndEndsTheSequenceIfItMayHaveChangedState() {
        List<Step> steps = List.of(Step.parse("FETCH:1"), Step.parse("PRODUCE:2"), Step.parse("FETCH:3"));
        Difference.Result result = Difference.compare(steps, step -> response(step, "5"), step -> response(step, "6"));
        assertThat(result.unlisted())
                .flatExtracting(Difference::unlistedLines)
                .containsExactly("Fetch v9 [] a/0/offset: 5 -> 6", "Produce v9 [] a/0/offset: 5 -> 6");
        assertThat(result.divergedAt()).isEqualTo(steps.get(1));
    }

    @Test
    void aJoinThatContinuesOnOneBrokerOnlyEndsTheSequence() {
        Step join = Step.parse("CLASSIC_JOIN:1");
        Difference.Result result = Difference.compare(
                List.of(join),
                step -> joinError(step, "INCONSISTENT_GROUP_PROTOCOL"),
                step -> joinError(step, "MEMBER_ID_REQUIRED"));
        assertThat(result.divergedAt()).isEqualTo(join);
    }

    private static List<Exchange> joinError(Step step, String error) {
        return List.of(new Exchange(step, "JoinGroup v5", List.of(), "", new TreeMap<>(Map.of("errorCode", error))));
    }

    private static List<Exchange> response(Step step, String offset) {
        String label = step.kind() == Step.Kind.FETCH ? "Fetch v9" : "Produce v9";
        return List.of(new Exchange(step, label, List.of(), "", new TreeMap<>(Map.of("a/0/offset", offset))));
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
                .isSubsetOf("Stronger guarantee", "Memory bound", "Defect of Kafka", "API not advertised");
        assertThat(Allowed.ALL)
                .extracting(Allowed::area)
                .isSubsetOf("data", "groups", "transactions", "admin", "security");
        assertThat(Allowed.ALL)
                .filteredOn(entry -> entry.area().matches("data|groups"))
                .hasSizeLessThanOrEqualTo(10);
        String table = Allowed.ALL.stream()
                .map(entry -> "| "
                        + String.join(" | ", entry.subject(), entry.kafka(), entry.tidemark(), entry.reason()) + " |\n")
                .collect(Collectors.joining("", "| Subject | Kafka | Tidemark | Reason |\n|---|---|---|---|\n", "\n"));
        if (Boolean.getBoolean("golden.rewrite")) {
            Files.writeString(
                    PAGE, TABLE.matcher(Files.readString(PAGE)).replaceFirst(Matcher.quoteReplacement(table)));
        }
        assertThat(TABLE.matcher(Files.readString(PAGE)).results().map(found -> found.group()))
                .as("regenerate it with -Dgolden.rewrite=true")
                .containsExactly(table);
    }
}
