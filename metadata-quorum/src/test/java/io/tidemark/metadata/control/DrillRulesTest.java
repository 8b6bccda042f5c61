// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.v1.DrillAction.DRILL_ACTION_FINISH;
import static io.tidemark.v1.DrillAction.DRILL_ACTION_PREPARE;
import static io.tidemark.v1.DrillAction.DRILL_ACTION_RENEW;
import static io.tidemark.v1.DrillAction.DRILL_ACTION_START;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.BackupCommands;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.command.DrillCommands;
import io.tidemark.metadata.command.MetadataCodec;
import io.tidemark.metadata.command.MetadataFormatException;
import io.tidemark.metadata.image.ClusterImages;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.DrillAction;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DrillRulesTest {
    private static final UUID DRILL = new UUID(77, 77);

    private final TestCluster cluster = DemotingTest.partition(2, 0, 1, 2);

    private static ClusterCommand step(DrillAction action, UUID id) {
        return new DrillCommands.ChangeDrill(action, id, 0, 5_000, "");
    }

    private void take(DrillAction... actions) {
        for (DrillAction action : actions) {
            cluster.ok(step(action, DRILL));
        }
    }

    private void applyAt(long timeMs, ClusterCommand command) {
        Decision decision = ClusterController.decide(
                cluster.image, command, new CommandContext(cluster.image.index() + 1, 1, timeMs, 0));
        if (decision.delta() != null) {
            cluster.image = ClusterImages.apply(cluster.image, decision.delta());
        }
    }

    @Test
    void startingHandsNothingOverAndFinishingReturnsLeadership() {
        PartitionImage before = cluster.p0();
        take(DRILL_ACTION_PREPARE, DRILL_ACTION_PREPARE, DRILL_ACTION_START, DRILL_ACTION_START);
        assertThat(cluster.p0()).isEqualTo(before);
        assertThat(cluster.broker(0).fenced()).isFalse();

        cluster.fence(0);
        cluster.unfence(0);
        cluster.alterIsr(0, 1, 2);
        take(DRILL_ACTION_FINISH, DRILL_ACTION_FINISH);
        assertThat(cluster.p0().leader()).isZero();
        assertThat(cluster.image.topics()).doesNotContainKey(DRILL);
        assertThat(cluster.submit(step(DRILL_ACTION_START, DRILL)).message()).contains("has ended");
    }

    @Test
    void onlyOneDrillRunsAtATime() {
        take(DRILL_ACTION_PREPARE);
        assertThat(cluster.submit(step(DRILL_ACTION_PREPARE, new UUID(78, 78))).message())
                .contains("another drill");
    }

    @Test
    void safetyIsCheckedAgainAtTheStart() {
        take(DRILL_ACTION_PREPARE);
        cluster.alterIsr(0, 1);
        assertThat(cluster.submit(step(DRILL_ACTION_START, DRILL)).message()).contains("needs 2");
        take(DRILL_ACTION_FINISH);
        assertThat(cluster.submit(step(DRILL_ACTION_PREPARE, DRILL)).message()).contains("needs 2");
    }

    @Test
    void aDrillNeverDeletesAnotherTopic() {
        UUID existing = cluster.image.topics().firstKey();
        assertThat(cluster.submit(step(DRILL_ACTION_PREPARE, existing)).isOk()).isFalse();
        cluster.ok(step(DRILL_ACTION_FINISH, existing));
        assertThat(cluster.image.topics()).containsKey(existing);
    }

    @Test
    void aDrillThatIsNotRenewedIsPurgedWithItsTopic() {
        ClusterCommand purge = new ClusterCommand.PurgeTopics(List.of(DRILL));
        applyAt(0, step(DRILL_ACTION_PREPARE, DRILL));
        applyAt(1, step(DRILL_ACTION_RENEW, DRILL));
        applyAt(DrillRules.EXPIRY_MS, purge);
        assertThat(cluster.image.topics()).containsKey(DRILL);
        applyAt(DrillRules.EXPIRY_MS + 1, purge);
        assertThat(cluster.image.topics()).doesNotContainKey(DRILL);
        assertThat(DrillCommands.current(cluster.image)).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"finished", "expired", "deleted"})
    void aLatePrepareDoesNotCreateTheCanaryTopicAgain(String end) throws MetadataFormatException {
        applyAt(0, step(DRILL_ACTION_PREPARE, DRILL));
        applyAt(
                DrillRules.EXPIRY_MS,
                switch (end) {
                    case "finished" -> step(DRILL_ACTION_FINISH, DRILL);
                    case "expired" -> new ClusterCommand.PurgeTopics(List.of(DRILL));
                    default -> new ClusterCommand.DeleteTopic(DRILL, null);
                });
        // A controller that starts from a snapshot must refuse it too.
        cluster.image = MetadataCodec.fromProto(MetadataCodec.toProto(cluster.image));

        assertThat(cluster.submit(step(DRILL_ACTION_PREPARE, DRILL)).message()).contains("has ended");
        assertThat(cluster.image.topics()).doesNotContainKey(DRILL);
        assertThat(DrillCommands.current(cluster.image)).isNull();
    }

    @Test
    void onlyTheMostRecentIdsAreKept() {
        // Descending ids, so that the oldest row is not the first by key.
        for (int age = DrillRules.USED_IDS_MAX; age >= 0; age--) {
            applyAt(1_000 - age, step(DRILL_ACTION_PREPARE, new UUID(77, age)));
            applyAt(1_000 - age, step(DRILL_ACTION_FINISH, new UUID(77, age)));
        }
        assertThat(cluster.image.rows(DrillCommands.USED_IDS))
                .hasSize(DrillRules.USED_IDS_MAX)
                .doesNotContainKey(new UUID(77, DrillRules.USED_IDS_MAX));
    }

    @Test
    void aLogOfAnEarlierFeatureLevelReplaysWithoutUsedIds() {
        cluster.image = TestCluster.withPartition(2, 0, 1, 2).image;
        applyAt(0, new ClusterCommand.UpgradeFeatures(FeatureLevel.DRILLS));
        take(DRILL_ACTION_PREPARE, DRILL_ACTION_FINISH, DRILL_ACTION_PREPARE);

        assertThat(cluster.image.topics()).containsKey(DRILL);
        assertThat(cluster.image.rows(DrillCommands.USED_IDS)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.TOPIC_STATES, FeatureLevel.DRILLS})
    void theLastPassOutlivesFailuresFromTheFeatureLevelOn(int level) {
        cluster.image = TestCluster.withPartition(1, 0).image;
        applyAt(0, new ClusterCommand.UpgradeFeatures(level));
        UUID topic = cluster.image.topics().firstKey();
        for (int timeMs = 1; timeMs <= 3; timeMs++) {
            var drill = new BackupCommands.Drill(timeMs == 1, 9);
            applyAt(
                    timeMs,
                    new BackupCommands.RecordBackups(List.of(
                            new BackupCommands.Result(topic, 0, drill, null, drill, drill, null, null, null, 0))));
        }
        BackupStatus row =
                Objects.requireNonNull(cluster.image.rows(BackupCommands.TABLE).get(topic));
        assertThat(row.hasLeaderLossDrill()).isEqualTo(level == FeatureLevel.DRILLS);
        assertThat(List.of(row.getDrill(), row.getLeaderLossDrill(), row.getFailoverDrill()))
                .allMatch(drill -> drill.getLastPassedMs() == (level == FeatureLevel.DRILLS ? 1 : 0));
    }
}
