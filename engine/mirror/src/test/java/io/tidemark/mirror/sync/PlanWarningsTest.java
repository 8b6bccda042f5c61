// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_SWITCHOVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.MirrorCut;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorPartitionState;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorPlan;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.SwitchMirrorRequest;
import io.tidemark.v1.TopicStatus;
import io.tidemark.warning.WarningCode;
import io.tidemark.warning.Warnings;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The order, codes and subjects of a switch's warnings. */
class PlanWarningsTest {
    private static final long NOW_MS = Instant.parse("2026-01-31T12:00:00Z").toEpochMilli();

    private final MetadataSite east = new MetadataSite("east");
    private final MetadataSite west = new MetadataSite("west");

    PlanWarningsTest() {
        east.create("t", TopicStatus.getDefaultInstance());
        west.linkTo(east, "");
        west.follow(east);
        west.apply(Links.change(west.link())
                .setCut(MirrorCut.newBuilder().setName("dr").setTimeMs(NOW_MS - 20_000)));
    }

    @Test
    void aFailoverStartsWithWhatIsLostAndSinceWhen() {
        MirrorPlan plan = decide(MIRROR_SWITCH_FAILOVER, mirror().addTopics("app-changelog"))
                .plan();

        assertThat(codes(plan))
                .containsExactly(
                        "RECORDS_NOT_COPIED",
                        "NEW_TOPICS_NOT_COPIED",
                        "TRANSACTION_COPY_BEHIND",
                        "STREAMS_STATE_STALE",
                        "SOURCE_STILL_WRITABLE",
                        "EXTERNAL_STATE_STALE",
                        "CLIENTS_NEED_RESTART");
        assertThat(plan.getWarnings(0)).contains("in the last 16000 ms", "2026-01-31T11:59:44Z");
        assertThat(plan.getFindings(2).getSubjectsList()).containsExactly("t-0");
        assertThat(plan.getWarningsList()).isEqualTo(Warnings.messages(plan.getFindingsList()));
    }

    @ParameterizedTest
    @CsvSource({
        "true, 'kcat, and Kafka''s Java client before 4.0, as in Spark and Flink'",
        "false, Restart producers and consumers"
    })
    void aFailoverNamesTheClientsThatNeedARestart(boolean redirects, String clients) {
        MirrorDescription.Builder mirror = mirror();
        mirror.getLinkBuilder().getSpecBuilder().setRedirectClients(redirects);

        assertThat(decide(MIRROR_SWITCH_FAILOVER, mirror).plan().getFindingsList())
                .filteredOn(WarningCode.CLIENTS_NEED_RESTART::isCodeOf)
                .singleElement()
                .satisfies(warning -> assertThat(warning.getMessage()).contains(clients));
    }

    @Test
    void aRepeatedFailoverIsStillAtRiskEvenIfItsLinkStoredNoCodes() {
        SwitchDecision first = decide(MIRROR_SWITCH_FAILOVER, mirror());
        west.apply(first.change().toBuilder());
        MirrorDescription.Builder uncoded = mirror();
        uncoded.getLinkBuilder().clearFindings();

        MirrorPlan repeated = decide(MIRROR_SWITCH_FAILOVER, mirror()).plan();
        MirrorPlan old = decide(MIRROR_SWITCH_FAILOVER, uncoded).plan();

        assertThat(repeated.getFindingsList()).isEqualTo(first.plan().getFindingsList());
        assertThat(repeated.getTransactionsAtRisk()).isTrue();
        assertThat(old.getTransactionsAtRisk()).isTrue();
        assertThat(codes(old)).containsOnly("TRANSACTIONS_AT_RISK", "UNCLASSIFIED");
    }

    @Test
    void filtersThatSelectEverythingTearNoTransaction() {
        MirrorDescription.Builder mirror = mirror();
        mirror.getLinkBuilder().getSpecBuilder().addTopics(".*").addGroups(".*");

        assertThat(codes(decide(MIRROR_SWITCH_FAILOVER, mirror).plan()))
                .doesNotContain("TRANSACTION_TOPIC_NOT_SELECTED", "TRANSACTION_GROUP_NOT_SELECTED");
    }

    @Test
    void aLinkWithoutGroupsDoesNotWarnOfTheirLastCommits() {
        MirrorDescription.Builder mirror = mirror();
        assertThat(codes(decide(MIRROR_SWITCH_SWITCHOVER, mirror).plan())).contains("LATE_COMMITS_NOT_COPIED");

        mirror.getLinkBuilder().getSpecBuilder().setSkipGroups(true);
        assertThat(codes(decide(MIRROR_SWITCH_SWITCHOVER, mirror).plan())).doesNotContain("LATE_COMMITS_NOT_COPIED");
    }

    private MirrorDescription.Builder mirror() {
        return MirrorDescription.newBuilder()
                .setLink(west.link())
                .addTopics("t")
                .addPartitions(MirrorPartitionStatus.newBuilder()
                        .setTopic("t")
                        .setState(MirrorPartitionState.MIRROR_PARTITION_STATE_COPYING)
                        .setRecoveryPointMs(16_000));
    }

    private SwitchDecision decide(MirrorSwitch kind, MirrorDescription.Builder mirror) {
        return new SwitchDecision(
                west.image,
                mirror.build(),
                SwitchMirrorRequest.newBuilder().setKind(kind).build(),
                NOW_MS);
    }

    private static List<String> codes(MirrorPlan plan) {
        return plan.getFindingsList().stream().map(PlanWarning::getCode).toList();
    }
}
