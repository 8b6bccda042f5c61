// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.v1.DrillAction.DRILL_ACTION_FINISH;
import static io.tidemark.v1.DrillAction.DRILL_ACTION_PREPARE;
import static io.tidemark.v1.DrillAction.DRILL_ACTION_START;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand.CreateTopic;
import io.tidemark.metadata.command.DrillCommands;
import io.tidemark.metadata.command.DrillCommands.ChangeDrill;
import io.tidemark.metadata.command.RequestStop;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.Tables;
import io.tidemark.v1.DrillAction;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Stops and drills, with brokers 0 and 1 in east, and 2 and 3 in west. */
class SiteMaintenanceTest {
    private static final UUID DRILL = new UUID(77, 77);

    private final TestCluster cluster = new TestCluster();

    private void place(Integer... replicas) {
        for (int id = 0; id < 4; id++) {
            cluster.start(id, id < 2 ? "east" : "west");
        }
        cluster.upgraded()
                .ok(new CreateTopic(
                        "orders",
                        TestCluster.TOPIC,
                        1,
                        replicas.length,
                        TestCluster.configs("min.insync.replicas", "2"),
                        List.of(List.of(replicas))));
        ClusterImage image = cluster.image;
        cluster.image = new ClusterImage(
                image.index(),
                image.clusterId(),
                image.brokers(),
                image.topics(),
                image.topicIds(),
                image.clusterConfigs().plus(Sites.PRIMARY_RACK, "east").plus(Sites.SECONDARY_RACK, "west"),
                image.nextProducerId(),
                FeatureLevel.LATEST,
                Tables.EMPTY);
    }

    private RequestStop stop(int brokerId) {
        return new RequestStop(brokerId, cluster.life(brokerId).brokerEpoch(), 0, List.of(), 25_000);
    }

    private static ChangeDrill drill(DrillAction action, String rack) {
        return new ChangeDrill(action, DRILL, -1, 5_000, rack);
    }

    @Test
    void aSitesLastInSyncReplicaWaitsForItsNeighbour() {
        place(0, 1, 2, 3);

        cluster.ok(stop(2));
        assertThat(cluster.submit(stop(3)).message())
                .isEqualTo("partition orders-0 would have no in-sync replica in this broker's site");
        cluster.ok(stop(1));
    }

    @Test
    void aSitesOnlyReplicaHasNobodyToWaitFor() {
        place(0, 1, 2);

        cluster.ok(stop(2));
    }

    @Test
    void theDrillOfARackTakesAllItsBrokersAndReturnsTheirLeaderships() {
        place(1, 0, 2, 3);

        cluster.ok(drill(DRILL_ACTION_PREPARE, "east"));
        cluster.ok(drill(DRILL_ACTION_START, "east"));
        assertThat(DrillCommands.failing(Objects.requireNonNull(DrillCommands.current(cluster.image))))
                .containsOnlyKeys(0, 1);
        cluster.fence(0, 1);
        assertThat(DrillRules.blocker(cluster.image, List.of(0, 1))).isNull();
        assertThat(cluster.partition(new PartitionKey(DRILL, 0)).isr()).containsExactlyInAnyOrder(2, 3);

        cluster.unfence(0);
        cluster.unfence(1);
        cluster.alterIsr(0, 1, 2, 3);
        cluster.ok(drill(DRILL_ACTION_FINISH, "east"));
        assertThat(cluster.p0().leader()).isEqualTo(1);
    }

    @Test
    void theDrillOfARackIsRefusedIfWritesWouldStop() {
        place(0, 1, 2);

        assertThat(cluster.submit(drill(DRILL_ACTION_PREPARE, "east")).message())
                .contains("1 in-sync replica(s) without brokers [0, 1]");
        assertThat(cluster.submit(drill(DRILL_ACTION_PREPARE, "north")).message())
                .contains("no broker is in that rack");
    }

    @Test
    void theDrillOfARackDoesNotStartAfterOneOfItsBrokersRestarted() {
        place(0, 1, 2, 3);
        cluster.ok(drill(DRILL_ACTION_PREPARE, "west"));
        cluster.restartKilled(3);

        assertThat(cluster.submit(drill(DRILL_ACTION_START, "west")).message()).contains("broker 3 restarted");
    }

    @Test
    void theDrillOfARackNeedsAFeatureLevelThatOlderNodesLack() {
        assertThat(drill(DRILL_ACTION_PREPARE, "west").requiredLevel()).isEqualTo(FeatureLevel.TWO_SITES);
        assertThat(drill(DRILL_ACTION_PREPARE, "").requiredLevel()).isEqualTo(FeatureLevel.DRILLS);
    }
}
