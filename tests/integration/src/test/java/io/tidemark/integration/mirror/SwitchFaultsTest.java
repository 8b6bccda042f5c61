// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.integration.mirror.LinkSite.eventually;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_PROMOTED;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_PROMOTING;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILED_OVER;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILBACK;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_SWITCHOVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicState;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Switches between a single node and three nodes while nodes die. */
@Tag("full")
@Timeout(180)
class SwitchFaultsTest {
    private static LinkSite east;
    private static LinkSite west;

    @BeforeAll
    static void start() {
        east = new LinkSite(1);
        west = new LinkSite(3);
    }

    @AfterEach
    void heal() {
        east.startStoppedNodes();
        west.startStoppedNodes();
        east.deleteLinks();
        west.deleteLinks();
    }

    @AfterAll
    static void stop() {
        try {
            west.close();
        } finally {
            east.close();
        }
    }

    @Test
    void failoverNeedsNoSourceAndFencesItWhenItReturns() {
        mirror("orders");
        west.pause("orders");
        east.write("orders", "tail");
        east.cluster.kill(1);
        startAndKillCoordinator("orders", MIRROR_SWITCH_FAILOVER);
        assertThat(west.mirrors.awaitSwitch("orders", LinkSite.LIMIT).getLink().getSourceFenced())
                .isFalse();
        west.write("orders", "b");

        east.startStoppedNodes();
        west.startStoppedNodes();
        eventually(() -> assertThat(west.mirrors.describe("orders").getLink().getSourceFenced())
                .isTrue());
        east.assertRefusesWrites("orders");
        assertThat(east.topic("orders").getStatus().getCleanupHeld()).isTrue();
        west.admin.alterTopics(List.of(TopicAlteration.newBuilder()
                .setTopicId(west.topic("orders").getTopicId())
                .setState(TopicState.TOPIC_STATE_READ_ONLY)
                .build()));

        startAndKillCoordinator("orders", MIRROR_SWITCH_FAILBACK);
        west.mirrors.awaitSwitch("orders", LinkSite.LIMIT);
        east.awaitRecordsAndGaps("orders", "a", "b");
        east.awaitRecords("orders.diverged.1", "a", "tail");
        assertThat(east.topics("orders")).hasSize(2);
    }

    @Test
    void switchoverSurvivesDeathsOnBothSides() {
        mirror("carts");
        east.write("carts", "b");
        east.commit("carts", "carts", 2);
        startAndKillCoordinator("carts", MIRROR_SWITCH_SWITCHOVER);
        east.cluster.kill(1);
        east.startStoppedNodes();
        west.mirrors.awaitSwitch("carts", LinkSite.LIMIT);
        assertThat(west.committed("carts", "carts")).isEqualTo(2);
        west.write("carts", "c");

        east.mirrors.switchover("carts");
        east.write("carts", "d");
        west.awaitRecords("carts", "a", "b", "c", "d");
        assertThat(east.topics("carts")).containsExactly("carts");
        assertThat(west.topics("carts")).containsExactly("carts");
    }

    @Test
    void aResyncThatCannotAskTheSourceDoesNotReportThatNothingIsNeeded() {
        mirror("rates");
        west.mirrors.resync("rates");
        east.cluster.kill(1);

        assertThatThrownBy(() -> west.mirrors.resync("rates")).hasMessageContaining("only the source can tell");
    }

    @Test
    void anOfflinePartitionBlocksOnlyItself() {
        east.admin.createTopic("wide", 3, 1, Map.of());
        east.write("wide", "a");
        west.mirrors.create(east.spec("wide").setReplicationFactor(1).build());
        west.awaitRecords("wide", "a");
        west.cluster.stop(west.topic("wide").getPartitions(1).getLeader());

        west.start("wide", MIRROR_SWITCH_FAILOVER);
        eventually(() -> assertThat(west.mirrors.describe("wide").getPartitionsList())
                .extracting(MirrorPartitionStatus::getState)
                .containsExactly(
                        MIRROR_PARTITION_STATE_PROMOTED,
                        MIRROR_PARTITION_STATE_PROMOTING,
                        MIRROR_PARTITION_STATE_PROMOTED));
        west.write("wide", "b");
        west.startStoppedNodes();
        assertThat(west.mirrors.awaitSwitch("wide", LinkSite.LIMIT).getLink().getPhase())
                .isEqualTo(MIRROR_PHASE_FAILED_OVER);
    }

    @Test
    void runningClientsContinueInTheClusterThatTheirAddressNowLeadsTo() {
        mirror("feed");
        // Stands in for a DNS change: the second address responds only after the clients have connected.
        west.cluster.stop(3);
        String servers = west.cluster.bootstrapServers();
        ClientConfig config =
                ClientConfig.of(east.cluster.bootstrapServers() + servers.substring(servers.lastIndexOf(',')));
        try (Producer producer = Producer.create(config);
                GroupConsumer consumer =
                        GroupConsumer.create(config.with("group.id", "feed").with("auto.offset.reset", "earliest"))) {
            consumer.subscribe(List.of("feed"));
            LinkSite.awaitPolled(consumer, "a");
            consumer.commitSync();
            west.awaitCommitted("feed", "feed", 1);
            west.pause("feed");
            producer.send(LinkSite.record("feed", "unmirrored")).join();
            LinkSite.awaitPolled(consumer, "unmirrored");

            east.cluster.kill(1);
            west.mirrors.failover("feed");
            west.startStoppedNodes();
            assertThat(producer.send(LinkSite.record("feed", "b")).join().offset())
                    .isEqualTo(west.offsetOf("feed", 1));
            LinkSite.awaitPolled(consumer, "b");
        }
    }

    private static void mirror(String name) {
        east.create(name, "a");
        west.mirrors.create(east.spec(name).build());
        west.awaitRecords(name, "a");
    }

    private static void startAndKillCoordinator(String name, MirrorSwitch kind) {
        eventually(() -> assertThat(west.admin.describeTopics(List.of()))
                .flatExtracting(TopicDescription::getPartitionsList)
                .allMatch(partition -> partition.getIsrCount() == partition.getReplicasCount()));
        int coordinator = west.mirrors.describe(name).getCoordinatorId();
        west.start(name, kind);
        west.cluster.kill(coordinator);
    }
}
