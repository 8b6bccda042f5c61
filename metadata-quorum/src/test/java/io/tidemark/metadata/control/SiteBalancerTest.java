// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.AddPartitions;
import io.tidemark.metadata.command.ClusterCommand.UnregisterBroker;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Sites;
import io.tidemark.v1.BalancerMode;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SiteBalancerTest {
    @ParameterizedTest
    @EnumSource(
            value = BalancerMode.class,
            names = {"BALANCER_MODE_OFF", "BALANCER_MODE_REPAIR", "BALANCER_MODE_BALANCE"})
    void spreadsExistingPartitionsInAnyMode(BalancerMode mode) {
        TwoSites sites = new TwoSites(mode, "eeeeww");
        sites.partition("three", 4, 0, 5);
        sites.partition("local", 0, 1, 2);
        sites.partition("two", 4, 5);
        sites.partition("one", 4);
        sites.partition("five", 0, 1, 2, 3, 4);
        sites.partition("__consumer_offsets", 5);
        sites.partition("__transaction_state", 0, 1);

        sites.primary("e");
        sites.world.run(20);

        assertThat(sites.layouts()).containsExactly("eeww", "eeww", "ew", "w", "eeeww", "eeww", "eeww");
        assertThat(sites.cluster.image.rows(Sites.ADOPTIONS)).isEmpty();
        sites.world.assertSettled();
    }

    @Test
    void adoptsThroughAFewThrottledMovesThatSurviveTheController() {
        TwoSites sites = TwoSites.of("eeww");
        UUID topic = sites.world.topic("orders", 40, 3);
        sites.world.copies = false;
        sites.primary("e");
        sites.world.run(5);

        assertThat(sites.world.partitions())
                .filteredOn(PartitionImage::isMoving)
                .hasSizeBetween(1, 8)
                .allMatch(each -> each.throttleBytesPerS() == 50_000_000
                        && each.removing().isEmpty());

        sites.cluster.ok(new AddPartitions(topic, 42, List.of()));
        sites.world.changeController();
        sites.world.copies = true;
        sites.world.run(30);
        sites.returnLeaders();

        assertThat(sites.layouts()).containsOnly("eeww");
        assertThat(Collections.frequency(sites.leaders(), 0)).isBetween(19, 23);
        assertThat(Collections.frequency(sites.primary("w").leaders(), 2)).isBetween(19, 23);
    }

    @Test
    void anAdoptionWaitsForASiteThatIsAway() {
        TwoSites sites = TwoSites.of("eeeww");
        PartitionKey key = sites.partition("orders", 0, 1, 2);
        sites.cluster.fence(3, 4);
        sites.primary("e");
        sites.world.skip(BalancedCluster.LOST_MS);

        assertThat(sites.world.moves).isEmpty();
        assertThat(sites.world.waits()).containsExactly("the brokers that site w needs are down, drained or full");

        List.of(3, 4).forEach(sites.cluster::unfence);
        sites.world.run(5);
        assertThat(sites.layout(key)).isEqualTo("eeww");
    }

    @Test
    void aDeletedTopicIsSpreadWhenItComesBack() {
        TwoSites sites = TwoSites.of("eeww");
        sites.set("delete.grace.ms", "999999999");
        PartitionKey key = sites.partition("orders", 2, 3, 0);
        sites.cluster.ok(new ClusterCommand.DeleteTopic(key.topicId(), null));
        sites.primary("e");
        sites.world.run(5);

        sites.cluster.ok(new ClusterCommand.UndeleteTopic(key.topicId(), ""));
        sites.world.run(5);

        assertThat(sites.layout(key)).isEqualTo("eeww");
    }

    @Test
    void theRemovalEndsAnAdoption() {
        TwoSites sites = TwoSites.of("eeww");
        sites.partition("orders", 0, 2, 1);

        sites.primary("e").primary(null);

        sites.world.assertSettled();
        assertThat(sites.layouts()).containsExactly("eew");
        assertThat(sites.cluster.image.clusterConfigs()).isEmpty();
    }

    @Test
    void aRepairWaitsForABrokerInTheSite() {
        TwoSites sites = new TwoSites(BalancerMode.BALANCER_MODE_REPAIR, "eeeww").primary("e");
        PartitionKey key = sites.partition("orders", 0, 1, 3, 4);
        sites.cluster.fence(4);
        sites.world.skip(BalancedCluster.LOST_MS);
        sites.cluster.ok(new UnregisterBroker(sites.cluster.life(4)));
        sites.world.run(5);

        assertThat(sites.world.moves).isEmpty();
        assertThat(sites.world.waits()).singleElement().asString().contains("site has no other available broker");

        sites.cluster.start(5, "w");
        sites.world.run(5);
        assertThat(sites.cluster.partition(key).replicas()).containsExactlyInAnyOrder(0, 1, 3, 5);
    }

    @Test
    void aDecommissionStaysInItsSiteEvenWhileTheOtherIsAway() {
        TwoSites sites = TwoSites.of("eeeww").primary("e");
        sites.world.topic("orders", 6, 4);
        assertThat(sites.world.decommission(4).message()).contains("site w would have 1 broker(s)");
        assertThat(Evacuation.plan(sites.cluster.image, List.of(4))).isEmpty();
        sites.cluster.fence(3, 4);

        assertThat(sites.world.decommission(0).isOk()).isTrue();
        sites.world.run(10);

        assertThat(sites.world.replicas(0)).isZero();
        assertThat(sites.layouts()).containsOnly("eeww");
    }

    @Test
    void eachSiteIsBalancedByItself() {
        TwoSites sites = new TwoSites(BalancerMode.BALANCER_MODE_BALANCE, "eeww").primary("e");
        sites.world.topic("orders", 12, 4);
        sites.cluster.start(4, "w");

        sites.world.run(20);

        assertThat(IntStream.range(0, 5).mapToLong(sites.world::replicas)).containsExactly(12L, 12L, 8L, 8L, 8L);
        assertThat(sites.layouts()).containsOnly("eeww");
        sites.world.assertSettled();
    }
}
