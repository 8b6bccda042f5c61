// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.console.http.Query;
import io.tidemark.console.source.Topology;
import io.tidemark.diagnostics.Finding;
import io.tidemark.diagnostics.FindingCode;
import io.tidemark.diagnostics.MirrorProgress;
import io.tidemark.diagnostics.Resource;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.DescribeBackupsResponse;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.TopicDescription;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ViewsTest {
    @Test
    void theMapIsPagedAndItsTotalsAreNot() {
        TopicDescription.Builder topic = TopicDescription.newBuilder().setName("Orders");
        for (int id = 0; id < 10_000; id++) {
            topic.addPartitionsBuilder()
                    .setPartition(id)
                    .addReplicas(1)
                    .addIsr(1)
                    .setLeader(id == 7_777 ? -1 : 1);
        }
        Topology topology = Topology.of(DescribeClusterResponse.getDefaultInstance(), List.of(topic.build()));

        MapView pastTheEnd = MapView.of(topology, new Query("page=2147483647"));
        assertThat(pastTheEnd.partitions().items())
                .extracting(PartitionRow::id)
                .hasSize(500)
                .endsWith(9_999);
        assertThat(pastTheEnd.cluster().states()).containsEntry(PartitionRow.State.OFFLINE, 1);
        assertThat(MapView.of(topology, new Query("q=ord&problems=on"))
                        .partitions()
                        .items())
                .extracting(PartitionRow::id)
                .containsExactly(7_777);
        assertThat(MapView.of(topology, new Query("q=.*")).partitions().items()).isEmpty();
    }

    @Test
    void theSitesAreListedWithThePrimaryFirst() {
        DescribeClusterResponse.Builder cluster = DescribeClusterResponse.newBuilder();
        cluster.addBrokersBuilder().setBrokerId(1).setRack("east");
        cluster.addBrokersBuilder().setBrokerId(2).setRack("west").setFenced(true);
        cluster.getBrokersBuilderList()
                .forEach(broker ->
                        broker.getEndpointBuilder().setHost("localhost").setPort(1));
        TopicDescription.Builder topic = TopicDescription.newBuilder().setName("orders");
        topic.addPartitionsBuilder().addReplicas(2).addReplicas(1).addIsr(1).setLeader(1);
        List<TopicDescription> topics = List.of(topic.build());

        assertThat(ClusterTotals.of(Topology.of(cluster.build(), topics)).sites())
                .isEmpty();
        assertThat(ClusterTotals.of(Topology.of(cluster.setPrimaryRack("west").build(), topics))
                        .sites())
                .containsExactly(
                        new ClusterTotals.Site("west", true, 1, 0, 0, 1, 0),
                        new ClusterTotals.Site("east", false, 1, 1, 1, 1, 1));
    }

    @Test
    void aTimeInTheFutureHasNoAgeAndIsNotRecent() {
        assertThat(recordedAt(1_000, 2_000).backup()).isEqualTo(new BackupsView.Backup(1_000, 1_000L, true));
        assertThat(recordedAt(3_000, 2_000).backup()).isEqualTo(new BackupsView.Backup(3_000, 0L, true));
        assertThat(recordedAt(60_000, 2_000))
                .isEqualTo(new BackupsView.Topic(
                        "orders",
                        new BackupsView.Backup(60_000, null, false),
                        new BackupsView.Drill(false, null, 0),
                        new BackupsView.Copy("", "", null, 0)));
    }

    private static BackupsView.Topic recordedAt(long timeMs, long nowMs) {
        BackupStatus.Builder status = BackupStatus.newBuilder().setRestorableUntilMs(timeMs);
        status.getDrillBuilder().setTimeMs(timeMs);
        status.getMirrorBuilder().setTimeMs(timeMs);
        Topology topology = Topology.of(
                DescribeClusterResponse.getDefaultInstance(),
                List.of(TopicDescription.newBuilder().setName("orders").build()));
        DescribeBackupsResponse recorded = DescribeBackupsResponse.newBuilder()
                .setWallTimeMs(nowMs)
                .addStatuses(status)
                .build();
        return BackupsView.of(topology, recorded, new Query(""))
                .topics()
                .items()
                .get(0);
    }

    @Test
    void thousandsOfWarningsDoNotHideAnError() {
        Resource partition = Resource.partition("orders", 0);
        List<Finding> findings = new ArrayList<>(
                Collections.nCopies(9_999, new Finding(FindingCode.PARTITION_UNDER_REPLICATED, partition, "", "")));
        findings.add(new Finding(FindingCode.PARTITION_OFFLINE, partition, "", ""));
        List<FindingGroup> groups = FindingGroup.of(findings);
        assertThat(groups).extracting(FindingGroup::count).containsExactly(1, 9_999);
        assertThat(groups.get(1).examples()).hasSize(10);
    }

    @Test
    void aMirrorShowsNoClientSettingsAndNoUnknownLag() {
        MirrorDescription.Builder mirror = MirrorDescription.newBuilder();
        mirror.getLinkBuilder().getSpecBuilder().setName("east").putClientConfigs("sasl.password", "secret");
        mirror.addPartitionsBuilder().setLagRecords(-1);
        MirrorsView view = MirrorsView.of(List.of(new MirrorProgress(mirror.build())), new Query(""));
        assertThat(view.toString()).contains("east").doesNotContain("secret");
        assertThat(view.links().get(0).lag()).isNull();
    }
}
