// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.diagnostics.TopicSafety.Answer;
import io.tidemark.diagnostics.TopicSafety.Failure;
import io.tidemark.diagnostics.TopicSafety.Verdict;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.QuorumVoter;
import io.tidemark.v1.TopicDescription;
import io.tidemark.wire.ReservedNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Brokers 1 and 2 are in east, and 3 and 4 in west. Nodes 1, 3 and 5 vote. */
class TwoSitesTest {
    private static final List<String> RACKS = List.of("east", "east", "west", "west");

    private final List<TopicDescription> internal = new ArrayList<>();
    private String primary = "east";
    private String thirdRack = "third";
    private Set<Integer> liveVoters = Set.of(1, 3, 5);
    private Set<Integer> fenced = Set.of();
    private Set<Integer> unregistered = Set.of();
    private Map<Integer, List<Integer>> unreachable = Map.of();
    private boolean seesInternalTopics = true;

    private static PartitionRecord.Builder partition(int replicaCount, Integer... isr) {
        return PartitionRecord.newBuilder()
                .setLeader(isr.length == 0 ? -1 : isr[0])
                .setMinIsr(2)
                .addAllReplicas(List.of(1, 2, 3, 4).subList(0, replicaCount))
                .addAllIsr(List.of(isr));
    }

    private static PartitionRecord.Builder inBothSites(Integer... isr) {
        return partition(4, isr).setMinRacks(2).addAllReplicaRacks(RACKS);
    }

    private static TopicDescription topic(String name, PartitionRecord.Builder... partitions) {
        TopicDescription.Builder topic = TopicDescription.newBuilder().setName(name);
        IntStream.range(0, partitions.length).forEach(i -> topic.addPartitions(partitions[i].setPartition(i)));
        return topic.build();
    }

    private DescribeClusterResponse cluster() {
        DescribeClusterResponse.Builder cluster =
                DescribeClusterResponse.newBuilder().setPrimaryRack(primary);
        IntStream.rangeClosed(1, 4).filter(id -> !unregistered.contains(id)).forEach(id -> cluster.addBrokersBuilder()
                .setBrokerId(id)
                .setRack(RACKS.get(id - 1))
                .setFenced(fenced.contains(id)));
        return cluster.build();
    }

    private QuorumHealth quorum() {
        return new QuorumHealth(
                true,
                Stream.of(1, 3, 5)
                        .map(id -> QuorumVoter.newBuilder()
                                .setNodeId(id)
                                .setRack(id == 5 ? thirdRack : "")
                                .addAllUnreachableVoters(unreachable.getOrDefault(id, List.of()))
                                .build())
                        .toList(),
                liveVoters);
    }

    private SiteSafety safety() {
        return new SiteSafety(BrokerSites.of(cluster()), quorum(), internal, name -> seesInternalTopics);
    }

    private Answer site(PartitionRecord.Builder partition, Finding... findings) {
        var replicas = new ReplicaSafety(BrokerSites.of(cluster()).racks(), quorum());
        var checklist = new Checklist(
                topic("orders", partition), List.of(findings), BackupStatus.getDefaultInstance(), replicas, 0);
        return Objects.requireNonNull(checklist.answer(safety()).survives().get(Failure.SITE));
    }

    private static Finding finding(FindingCode code) {
        return new Finding(code, Resource.topic("orders"), code.name(), "");
    }

    private List<Finding> health(PartitionRecord.Builder... partitions) {
        List<TopicDescription> topics = List.of(topic("orders", partitions));
        return SiteHealth.summarize(ClusterHealth.problems(quorum(), cluster(), topics), cluster(), topics).stream()
                .filter(finding -> finding.code() != FindingCode.BROKER_FENCED)
                .toList();
    }

    private List<FindingCode> blockers(int nodeId, PartitionRecord.Builder partition) {
        return StopCheck.blockers(nodeId, List.of(topic("orders", partition)), quorum(), BrokerSites.of(cluster()))
                .stream()
                .map(Finding::code)
                .toList();
    }

    @Test
    void aTopicSurvivesASiteOnlyIfEitherCouldWriteAlone() {
        assertThat(site(partition(4, 1, 2, 3, 4)).verdict()).isEqualTo(Verdict.YES);
        assertThat(site(partition(4, 1, 2, 3, 4)).reason()).endsWith("a lost cluster is not covered");
        assertThat(site(partition(4, 1, 2, 3)).verdict()).isEqualTo(Verdict.PARTLY);
        assertThat(site(partition(3, 1, 2, 3)).verdict()).isEqualTo(Verdict.PARTLY);
        assertThat(site(inBothSites(1, 2, 3, 4)).reason()).contains("until min.insync.racks is 1");
        assertThat(site(inBothSites(1, 2).addElr(3)).verdict()).isEqualTo(Verdict.PARTLY);
        assertThat(site(partition(4, 1, 2)).verdict()).isEqualTo(Verdict.NO);
        assertThat(site(partition(4, 1, 2, 3, 4), finding(FindingCode.TOPIC_WRITTEN_WITHOUT_ACKS_ALL))
                        .verdict())
                .isEqualTo(Verdict.PARTLY);
    }

    @Test
    void aMirrorCoversTheClusterAndATopicInOneSite() {
        Finding mirrored = finding(FindingCode.TOPIC_SURVIVES_SITE_LOSS);

        assertThat(site(partition(4, 1, 2, 3, 4), mirrored).reason()).doesNotContain("not covered");
        assertThat(site(partition(4, 1, 2), mirrored).verdict()).isEqualTo(Verdict.YES);
    }

    @Test
    void theInternalTopicsMustBeSeenToSurviveToo() {
        seesInternalTopics = false;
        assertThat(site(partition(4, 1, 2, 3, 4)).verdict()).isEqualTo(Verdict.UNKNOWN);

        internal.add(topic(ReservedNames.OFFSETS_TOPIC, partition(4, 1, 2, 3, 4)));
        internal.add(topic(ReservedNames.TRANSACTION_TOPIC, partition(3, 1, 2, 3)));
        assertThat(site(partition(4, 1, 2, 3, 4))).satisfies(answer -> {
            assertThat(answer.verdict()).isEqualTo(Verdict.PARTLY);
            assertThat(answer.reason()).contains(ReservedNames.TRANSACTION_TOPIC);
        });
    }

    @Test
    void theLiveVotersMustKeepAMajorityWithoutEitherSite() {
        thirdRack = "";
        assertThat(site(partition(4, 1, 2, 3, 4)).verdict()).isEqualTo(Verdict.UNKNOWN);
        thirdRack = "west";
        assertThat(site(partition(4, 1, 2, 3, 4)).reason()).contains("without the voters of site west");
        assertThat(safety().findings(List.of())).extracting(Finding::code).contains(FindingCode.QUORUM_NEEDS_SITE);

        thirdRack = "third";
        liveVoters = Set.of(1, 3);
        assertThat(site(partition(4, 1, 2, 3, 4)).verdict()).isEqualTo(Verdict.PARTLY);
        liveVoters = Set.of(1);
        assertThat(site(partition(4, 1, 2, 3, 4)).verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void aQuorumThatNeedsASiteIsUnhealthy() {
        assertThat(quorum().neededSites(BrokerSites.of(cluster()))).isEmpty();
        thirdRack = "west";
        assertThat(quorum().neededSites(BrokerSites.of(cluster())))
                .extracting(Finding::summary)
                .containsExactly("quorum would not outlast site west, which has 2 of the 3 voter(s)");
        primary = "";
        assertThat(quorum().neededSites(BrokerSites.of(cluster()))).isEmpty();
    }

    @Test
    void theVotersThatOutlastASiteMustReachEachOther() {
        unreachable = Map.of(3, List.of(5));
        assertThat(site(partition(4, 1, 2, 3, 4)).verdict()).isEqualTo(Verdict.YES);

        unreachable = Map.of(3, List.of(5), 5, List.of(3));
        assertThat(site(partition(4, 1, 2, 3, 4))).satisfies(answer -> {
            assertThat(answer.verdict()).isEqualTo(Verdict.PARTLY);
            assertThat(answer.reason()).contains("without site east", "[3, 5] cannot reach each other");
        });
        assertThat(safety().findings(List.of())).extracting(Finding::code).contains(FindingCode.QUORUM_NEEDS_SITE);
    }

    @Test
    void aBrokenPathBetweenFollowersIsUnhealthyAndBlocksTheStopOfTheOtherVoter() {
        unreachable = Map.of(3, List.of(5), 5, List.of(3));

        assertThat(health(partition(4, 1, 2, 3, 4)))
                .extracting(Finding::code)
                .containsExactly(FindingCode.VOTERS_DISCONNECTED);
        assertThat(blockers(1, partition(4, 1, 2, 3, 4))).containsExactly(FindingCode.STOP_LOSES_QUORUM);
        assertThat(List.of(2, 3, 4, 5))
                .allMatch(id -> blockers(id, partition(4, 1, 2, 3, 4)).isEmpty());
    }

    @Test
    void anOddReplicationFactorIsNamedIfItsWritesWouldStop() {
        List<Finding> findings = safety().findings(List.of(
                topic("even", partition(4, 1, 2)),
                topic("lenient", partition(3, 1, 2, 3).setMinIsr(1)),
                topic("connect-offsets", partition(3, 1, 2, 3))));

        assertThat(findings)
                .extracting(Finding::code)
                .containsExactly(FindingCode.SITE_FAULT_TOLERANCE, FindingCode.TOPIC_NEEDS_SITE);
        assertThat(findings.get(1).summary()).contains("connect-offsets", "without site east", "1 of its 3");
    }

    @Test
    void anAbsentSiteIsNamedOnceAndHidesNoOtherProblem() {
        fenced = Set.of(3, 4);
        assertThat(health(partition(4, 1, 2), partition(4, 2, 1)))
                .singleElement()
                .satisfies(finding -> assertThat(finding.summary()).contains("lost site west", "2 partition(s)"));
        assertThat(health(inBothSites(1, 2), inBothSites(2, 1), partition(4, 1), partition(4)))
                .extracting(Finding::code)
                .containsExactly(
                        FindingCode.SITE_DOWN,
                        FindingCode.SITE_BLOCKS_WRITES,
                        FindingCode.PARTITION_UNDER_MIN_ISR,
                        FindingCode.PARTITION_OFFLINE);
    }

    @Test
    void anUnregisteredBrokerIsPartOfAnAbsentSiteOnlyIfTheOtherIsWhole() {
        fenced = Set.of(3, 4);
        unregistered = Set.of(4);
        assertThat(health(inBothSites(1, 2), partition(4, 2, 1)))
                .extracting(Finding::code)
                .containsExactly(FindingCode.SITE_DOWN, FindingCode.SITE_BLOCKS_WRITES);

        unregistered = Set.of(2);
        assertThat(health(partition(4, 1)))
                .extracting(Finding::code)
                .containsExactly(FindingCode.SITE_DOWN, FindingCode.PARTITION_UNDER_MIN_ISR);
    }

    @Test
    void aSiteThatRunsButLagsIsNamedToo() {
        assertThat(health(
                        partition(4, 1, 2),
                        partition(2, 1, 2),
                        partition(4, 1, 2).addAdding(3).addAdding(4)))
                .extracting(Finding::summary)
                .containsExactly("cluster has no in-sync replica in site west for 1 partition(s) of orders");
    }

    @Test
    void aSitesLastInSyncReplicaMustNotStopUnlessItIsTheOnlyOneThere() {
        assertThat(blockers(4, partition(4, 1, 2, 4))).containsExactly(FindingCode.STOP_LEAVES_ONE_SITE);
        assertThat(blockers(2, partition(4, 1, 2, 4))).isEmpty();
        assertThat(blockers(3, partition(3, 1, 2, 3))).isEmpty();
    }

    @Test
    void racksAloneAreNoSites() {
        primary = "";
        fenced = Set.of(3, 4);

        assertThat(blockers(4, partition(4, 1, 2, 4))).isEmpty();
        assertThat(health(partition(4, 1, 2)))
                .extracting(Finding::code)
                .containsExactly(FindingCode.PARTITION_UNDER_REPLICATED);
    }
}
