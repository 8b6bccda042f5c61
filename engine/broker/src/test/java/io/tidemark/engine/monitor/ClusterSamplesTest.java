// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import static io.tidemark.engine.monitor.Fixtures.BROKER_EPOCH;
import static io.tidemark.engine.monitor.Fixtures.broker;
import static io.tidemark.engine.monitor.Fixtures.image;
import static io.tidemark.engine.monitor.Fixtures.inSync;
import static io.tidemark.engine.monitor.Fixtures.series;
import static io.tidemark.engine.monitor.Fixtures.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.engine.observe.Metric;
import io.tidemark.metadata.command.BackupCommands;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ClusterImages;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.TableChanges;
import io.tidemark.metadata.image.Tables;
import io.tidemark.metadata.image.TopicImage;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class ClusterSamplesTest {
    private static final PartitionImage ADDING_THREE = Fixtures.partition(List.of(1, 2), List.of(3), -1);
    private static final ClusterImage DELETED = image(broker(1), topic(inSync()).deletedUntil(5));

    @Test
    void countsEachDegreeOfRisk() throws IOException {
        ClusterImage image = image(inSync(1, 2, 3), inSync(1, 2), inSync(1), inSync(), ADDING_THREE);

        assertThat(series(ClusterSamples.of(image, 0, 10)))
                .contains(
                        "cluster_partitions_leaderless 1.0",
                        "cluster_partitions_under_min_isr 2.0",
                        "cluster_partitions_at_min_isr 2.0",
                        "cluster_partitions_under_replicated 3.0",
                        "cluster_partitions_reassigning 1.0")
                .noneMatch(line -> line.startsWith("topic_backup_age"));
    }

    @Test
    void countsThePartitionsThatASiteHasLeft() throws IOException {
        ClusterImage racks = image(
                broker(1, "east"),
                topic(
                        inSync(1, 2),
                        inSync(2, 3),
                        inSync(1),
                        inSync(),
                        Fixtures.partition(List.of(2, 3), List.of(1), -1)));
        var sites = new ClusterImage(
                9,
                "cluster",
                racks.brokers().plus(2, broker(2, "west")).plus(3, broker(3, "west")),
                racks.topics(),
                racks.topicIds(),
                TreePMap.singleton("primary.rack", "east"),
                0,
                racks.featureLevel(),
                Tables.EMPTY);

        assertThat(series(ClusterSamples.of(sites, 0, 10))).contains("cluster_partitions_one_site 2.0");
        assertThat(series(ClusterSamples.of(racks, 0, 10))).contains("cluster_partitions_one_site 0.0");
    }

    @Test
    void aSiteStaysLostWhenItsBrokersAreUnregistered() throws IOException {
        ClusterImage racks = image(broker(1, "east"), topic(inSync(1)));
        var sites = new ClusterImage(
                9,
                "cluster",
                racks.brokers().minus(2).minus(3),
                racks.topics(),
                racks.topicIds(),
                TreePMap.singleton("primary.rack", "east"),
                0,
                racks.featureLevel(),
                Tables.EMPTY);

        assertThat(series(ClusterSamples.of(sites, 0, 10))).contains("cluster_partitions_one_site 1.0");
    }

    @Test
    void theLimitHidesNeitherTheOldestBackupNorAFailedDrill() throws IOException {
        var users = new TopicImage(new UUID(2, 2), "users", List.of(inSync(1)), new TreeMap<>());
        var oldest = new BackupCommands.Result(
                Fixtures.TOPIC, 1_000, new BackupCommands.Drill(true, 1), null, null, null, null, null, null, 0);
        var failed = new BackupCommands.Result(
                users.topicId(), 2_000, new BackupCommands.Drill(false, 1), null, null, null, null, null, null, 0);
        TableChanges rows =
                TableChanges.NONE.put(BackupCommands.TABLE, oldest.toRow()).put(BackupCommands.TABLE, failed.toRow());
        ClusterImage base = image(inSync(1));
        var image = new ClusterImage(
                9,
                "cluster",
                base.brokers(),
                base.topics().plus(users.topicId(), users),
                TreePMap.empty(),
                TreePMap.empty(),
                0,
                base.featureLevel(),
                Tables.EMPTY.apply(rows));

        assertThat(series(ClusterSamples.of(image, 5_000, 1)))
                .filteredOn(line -> line.startsWith("topic_"))
                .containsExactlyInAnyOrder(
                        "topic_backup_age_seconds{topic=\"orders\"} 4.0",
                        "topic_restore_drill_passed{topic=\"users\"} 0.0");
    }

    @Test
    void aDeletedTopicIsNoOutage() throws IOException {
        assertThat(series(ClusterSamples.of(DELETED, 0, 10))).contains("cluster_partitions_leaderless 0.0");
        assertThat(InSyncProbe.problem(DELETED, 1, BROKER_EPOCH, true)).isEmpty();
        assertThat(elections(DELETED, image(inSync(2)))).isEmpty();
    }

    @Test
    void theProbeWaitsForEveryReplicaOfTheCurrentRegistration() {
        assertThat(InSyncProbe.problem(image(inSync(1, 2, 3), inSync(1, 2)), 3, BROKER_EPOCH, true))
                .contains("out of sync: 1");
        assertThat(InSyncProbe.problem(image(inSync(1, 2, 3)), 3, BROKER_EPOCH + 1, true))
                .contains("not registered");
        assertThat(InSyncProbe.problem(image(inSync(1, 3), ADDING_THREE), 3, BROKER_EPOCH, true))
                .isEmpty();
    }

    @Test
    void electionsAreClassifiedByWhyTheLeaderLeft() {
        BrokerImage crashed = broker(1).withFenced(true);
        BrokerImage stopped = crashed.shuttingDown();

        assertThat(elections(image(inSync(1, 2)))).isEmpty();
        assertThat(elections(image(inSync(2, 1, 3)))).containsExactly("planned");
        assertThat(elections(image(stopped, topic(inSync(2, 3))))).containsExactly("planned");
        assertThat(elections(image(stopped, topic(inSync())), image(inSync(1)))).containsExactly("planned");
        assertThat(elections(image(inSync(2, 3)))).containsExactly("unplanned");
        assertThat(elections(image(crashed, topic(inSync(2, 3))))).containsExactly("unplanned");
        assertThat(elections(image(crashed, topic(inSync())), image(inSync(1)))).containsExactly("unplanned");
        assertThat(elections(image(Fixtures.partition(List.of(2), List.of(), 1))))
                .containsExactly("unclean");
    }

    /** The elections on the way from a healthy partition that broker 1 leads. */
    private static List<String> elections(ClusterImage... images) {
        var registry = new SimpleMeterRegistry();
        var counter = new ElectionCounter(registry);
        ClusterImage before = image(inSync(1, 2, 3));
        for (ClusterImage after : images) {
            counter.onImage(before, after, ClusterImages.diff(before, after));
            before = after;
        }
        return Stream.of("planned", "unplanned", "unclean")
                .flatMap(kind ->
                        Collections.nCopies(
                                (int) Metric.LEADER_ELECTIONS
                                        .counter(registry, kind)
                                        .count(),
                                kind)
                                .stream())
                .toList();
    }
}
