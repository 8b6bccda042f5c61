// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.cli.CommandRun;
import io.tidemark.cli.FakeCluster;
import io.tidemark.v1.ReplicaDescription;
import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.Test;

class HealthCommandTest {
    private final FakeCluster cluster = new FakeCluster();

    @Test
    void aWholeClusterIsHealthy() {
        cluster.create("orders", 3, 3);

        CommandRun run = CommandRun.of(cluster, "cluster", "health");

        assertThat(run.exitCode()).isZero();
        assertThat(run.out()).isEqualTo("The cluster is healthy.\n");
    }

    @Test
    void eachProblemIsALineAndTheCommandEndsWith3() {
        cluster.create("orders", 3, 3);
        cluster.fenced.add(2);
        cluster.change("orders", 0, partition -> partition.clearIsr().addIsr(1));
        cluster.change("orders", 1, partition -> partition.setLeader(-1).clearIsr());
        cluster.change("orders", 2, partition -> partition.clearIsr().addAllIsr(List.of(3, 1)));

        CommandRun run = CommandRun.of(cluster, "cluster", "health");

        assertThat(run.exitCode()).isEqualTo(3);
        assertThat(run.out().lines())
                .containsExactly(
                        "voter 2 is not replicating the metadata log at 127.0.0.1:9192",
                        "broker 2 is down or unreachable",
                        "partition orders-0 is under min.insync.replicas: writes with acks=all are refused",
                        "partition orders-1 is offline: it has no leader",
                        "partition orders-2 is under-replicated");
        assertThat(JsonParser.parseString(CommandRun.of(cluster, "cluster", "health", "-o", "json")
                                .out())
                        .getAsJsonObject()
                        .get("healthy")
                        .getAsBoolean())
                .isFalse();
    }

    @Test
    void describeShowsOnlyThePartitionsAskedForAndWhyReplicasAreBehind() {
        cluster.create("orders", 3, 3);
        cluster.fenced.add(2);
        cluster.change("orders", 0, partition -> partition.clearIsr().addAllIsr(List.of(1, 3)));
        cluster.change("orders", 1, partition -> partition.setLeader(-1).clearIsr());

        assertThat(CommandRun.of(cluster, "topic", "describe", "--offline")
                        .out()
                        .lines())
                .singleElement()
                .asString()
                .contains(
                        "Partition: 1  Leader: none",
                        "2 (down: it does not answer)",
                        "3 (up, but may lack acknowledged records)");
        assertThat(CommandRun.of(cluster, "topic", "describe", "--at-min-isr")
                        .out()
                        .lines())
                .singleElement()
                .asString()
                .endsWith("Behind: 2 (down: it does not answer)");
        assertThat(CommandRun.of(cluster, "topic", "describe", "--under-replicated", "--under-min-isr")
                        .out()
                        .lines())
                .hasSize(2);
    }

    @Test
    void theDoctorSaysWhatATopicSurvives() {
        cluster.create("orders", 1, 3);

        CommandRun run = CommandRun.of(cluster, "doctor");

        assertThat(run.exitCode()).isZero();
        assertThat(run.out())
                .contains("info     quorum: has 3 voters and tolerates the loss of 1")
                .contains("info     topic orders: keeps acks=all records through the loss of 1 disk(s)"
                        + " and accepts them with 1 replica(s) down");
    }

    @Test
    void theDoctorWarnsOfWhatExpectedFailuresWouldBreak() {
        cluster.create("single", 1, 1);
        cluster.create("lonely", 1, 3);
        cluster.change("lonely", 0, partition -> partition.setMinIsr(1));
        cluster.create("brittle", 1, 2);
        cluster.create("unclean", 1, 3);
        cluster.settings.put("unclean.leader.election.enable", "true");

        String out = CommandRun.of(cluster, "doctor").out();

        assertThat(out)
                .contains("warning  topic single: has one replica")
                .contains("warning  topic lonely: has min.insync.replicas=1")
                .contains("warning  topic brittle: has min.insync.replicas equal to its replication factor")
                .contains("warning  topic unclean: has unclean.leader.election.enable=true");
    }

    @Test
    void theDoctorWarnsOfClocksThatDifferAndOfDisksThatAreNearlyFull() {
        assertThat(CommandRun.of(cluster, "doctor").out()).doesNotContain("warning  clocks", "disk space");

        cluster.clockAheadMs.put(2, 60_000);
        cluster.diskUsableBytes = 4_000_000_000L;
        assertThat(CommandRun.of(cluster, "doctor").out())
                .containsPattern("warning  clocks: of the brokers differ by \\d{5} ms \\(1: \\+\\d+, 2: \\+\\d{5}, 3: ")
                .contains("warning  broker 3: has 4.0 of 100.0 GB of disk space left");
    }

    @Test
    void theDoctorWarnsOfASmallVolumeThatHasOnlyItsHeadroomLeft() {
        cluster.diskTotalBytes = 200L << 20;
        cluster.diskUsableBytes = 32L << 20;
        cluster.diskHeadroomBytes = 32L << 20;

        assertThat(CommandRun.of(cluster, "doctor").out()).contains("disk space left");
    }

    @Test
    void theDoctorWarnsOfProducersThatDoNotWaitForTheInSyncReplicas() {
        cluster.create("orders", 2, 3);
        cluster.create("events", 1, 3);
        report(1, weaklyWritten("orders", 125_000), weaklyWritten("events", 3_700_000));
        report(2, weaklyWritten("orders", 65_000));

        assertThat(CommandRun.of(cluster, "doctor").out())
                .contains("warning  topic orders: was written without acks=all 1 minute(s) ago")
                .doesNotContain("topic events: was written");
        assertThat(CommandRun.of(cluster, "doctor", "events").out()).doesNotContain("was written");
    }

    @Test
    void everyCheckPrintsTypedFindingsAsJson() {
        cluster.create("orders", 1, 3);
        cluster.change("orders", 0, partition -> partition.clearIsr().addIsr(1));

        JsonObject health = json("cluster health");
        JsonObject finding = health.getAsJsonArray("findings").get(0).getAsJsonObject();

        assertThat(health.keySet()).containsExactly("healthy", "problems", "findings");
        assertThat(finding.get("code").getAsString()).isEqualTo("PARTITION_UNDER_MIN_ISR");
        assertThat(finding.get("severity").getAsString()).isEqualTo("error");
        assertThat(finding.get("resource"))
                .isEqualTo(JsonParser.parseString("{type: PARTITION, topic: orders, id: 0}"));
        assertThat(finding.get("remedy").getAsString()).contains("tidemark topic describe orders");
        assertThat(finding.get("subject").getAsString()).isEqualTo("topic orders");
        assertThat(finding.get("text").getAsString()).startsWith("partition 0 is under min.insync.replicas");
        assertThat(json("doctor").getAsJsonArray("findings")).contains(finding);
        assertThat(json("broker can-stop 1").keySet()).containsExactly("canStop", "reasons", "findings");
    }

    private JsonObject json(String command) {
        return JsonParser.parseString(CommandRun.of(cluster, (command + " -o json").split(" "))
                        .out())
                .getAsJsonObject();
    }

    private void report(int broker, ReplicaDescription... replicas) {
        cluster.reports.put(broker, new ArrayDeque<>(List.of(List.of(replicas))));
    }

    private static ReplicaDescription weaklyWritten(String topic, long sinceMs) {
        return ReplicaDescription.newBuilder()
                .setTopic(topic)
                .setSinceWeakWriteMs(sinceMs)
                .build();
    }

    @Test
    void theDoctorEndsWith3WhenWritesAreRefusedNow() {
        cluster.create("orders", 1, 3);
        cluster.change("orders", 0, partition -> partition.clearIsr().addIsr(1));

        assertThat(CommandRun.of(cluster, "doctor", "orders").exitCode()).isEqualTo(3);
    }

    @Test
    void theDoctorSummarizesThousandsOfTopicsAndListsTheWeakestFirst() {
        for (int i = 0; i < 2_000; i++) {
            cluster.create("topic-" + i, 1, 3);
        }
        cluster.create("weak", 1, 1);

        String out = CommandRun.of(cluster, "doctor").out();

        assertThat(out.lines()).hasSizeLessThan(30);
        assertThat(out).containsSubsequence("topic weak: has one replica", "\nweak ", "topic-0 and 1999 more");
        assertThat(out).containsPattern("\nindependent recovery +\\S+, \\S+, \\S+ and 1998 more\n");
        assertThat(CommandRun.of(cluster, "doctor", "weak").out())
                .contains("\nindependent recovery", "leader-loss never");
        assertThat(json("doctor weak").keySet()).containsExactly("findings", "stale", "topics");
    }
}
