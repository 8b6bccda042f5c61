// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand.AddPartitions;
import io.tidemark.metadata.command.ClusterCommand.CreateTopic;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.SiteLayout;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.BalancerMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random operations and outages in a cluster that adopts two sites. */
class SitePropertiesTest {
    static IntStream seeds() {
        return IntStream.range(0, 150);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void replicasStayInTheirSitesAndThePrimaryLeadsInTheEnd(int seed) {
        Random random = new Random(seed);
        TwoSites sites = new TwoSites(
                BalancerMode.forNumber(1 + seed % 3),
                "e".repeat(2 + random.nextInt(3)) + "w".repeat(2 + random.nextInt(3)));
        IntStream.range(0, 4).forEach(number -> sites.world.topic("old" + number, 3, 1 + random.nextInt(4)));
        sites.primary("e");

        for (int step = 0; step < 60; step++) {
            ClusterImage before = sites.cluster.image;
            act(sites, random, step);
            check(sites, before);
        }

        List.copyOf(sites.cluster.image.brokers().values()).stream()
                .filter(BrokerImage::fenced)
                .forEach(broker -> sites.cluster.unfence(broker.brokerId()));
        sites.world.copies = true;
        sites.world.run(60);
        sites.returnLeaders();
        assertThat(sites.cluster.image.rows(Sites.ADOPTIONS)).isEmpty();
        assertThat(RackSpread.broken(sites.cluster.image)).isEmpty();
        assertThat(sites.world.partitions())
                .allMatch(each -> each.leader() == each.replicas().get(0));
        assertThat(sites.world.waits()).isEmpty();
        sites.world.assertSettled();
    }

    private static void act(TwoSites sites, Random random, int step) {
        TestCluster cluster = sites.cluster;
        List<Integer> brokers = new ArrayList<>(cluster.image.brokers().keySet());
        Collections.shuffle(brokers, random);
        String site = random.nextBoolean() ? "e" : "w";
        Integer[] inSite = brokers.stream()
                .filter(id -> cluster.broker(id).rack().equals(site))
                .toArray(Integer[]::new);
        TopicImage topic = List.copyOf(cluster.image.topics().values())
                .get(random.nextInt(cluster.image.topics().size()));
        switch (random.nextInt(16)) {
            case 0 -> cluster.fence(inSite);
            case 1 -> cluster.fence(brokers.get(0));
            case 2, 3, 4 -> Stream.of(inSite).forEach(cluster::unfence);
            case 5 -> switchOver(sites, site);
            case 6 ->
                cluster.submit(new CreateTopic(
                        "new" + step, new UUID(5, step), 2, 1 + random.nextInt(6), new TreeMap<>(), List.of()));
            case 7 ->
                cluster.submit(
                        new AddPartitions(topic.topicId(), topic.partitions().size() + 1, List.of()));
            case 8 -> cluster.start(10 + step, site);
            case 9 -> sites.world.decommission(brokers.get(0));
            case 10 -> sites.world.skip(BalancedCluster.LOST_MS);
            case 11 -> sites.world.changeController();
            case 12 -> sites.world.copies = !sites.world.copies;
            case 13 -> sites.set("min.insync.racks", String.valueOf(1 + random.nextInt(2)));
            default -> sites.world.run(1 + random.nextInt(4));
        }
    }

    private static void switchOver(TwoSites sites, String site) {
        List<PartitionImage> before = sites.world.partitions();
        List<PartitionImage> after = sites.primary(site).world.partitions();
        for (int i = 0; i < before.size(); i++) {
            assertThat(after.get(i).replicas())
                    .containsExactlyInAnyOrderElementsOf(before.get(i).replicas());
            assertThat(after.get(i).isr()).isEqualTo(before.get(i).isr());
            assertThat(after.get(i).partitionEpoch() - before.get(i).partitionEpoch())
                    .isBetween(0, 1);
        }
    }

    private static void check(TwoSites sites, ClusterImage before) {
        ClusterImage image = sites.cluster.image;
        SiteLayout layout = Objects.requireNonNull(Sites.layout(image));
        for (TopicImage topic : image.topics().values()) {
            for (int number = 0; number < topic.partitions().size(); number++) {
                PartitionKey key = new PartitionKey(topic.topicId(), number);
                PartitionImage now = topic.partitions().get(number);
                assertThat(layout.isOrdered(now.target())).as("%s", now).isTrue();
                assertThat(!now.hasLeader() || now.isr().contains(now.leader()))
                        .as("%s", now)
                        .isTrue();
                assertThat(now.lastUncleanLeaderEpoch()).isNegative();
                if (!image.rows(Sites.ADOPTIONS).containsKey(key)) {
                    assertThat(layout.problem(now.target())).isNull();
                }
                PartitionImage earlier = before.partition(key);
                if (earlier != null && !before.rows(Sites.ADOPTIONS).containsKey(key)) {
                    assertThat(sites.sites(now.target())).isEqualTo(sites.sites(layout.ordered(earlier.target())));
                }
            }
        }
    }
}
