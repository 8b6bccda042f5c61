// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.QuorumVoter;
import io.tidemark.v1.TopicDescription;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Brokers 1 and 2 are in rack a, 3 in b and 4 in c. */
class MinRacksTest {
    private static final Map<Integer, String> RACKS = Map.of(1, "a", 2, "a", 3, "b", 4, "c");
    private static final QuorumHealth QUORUM = new QuorumHealth(
            true,
            Stream.of(1, 3, 4)
                    .map(id -> QuorumVoter.newBuilder().setNodeId(id).build())
                    .toList(),
            Set.of(1, 3, 4));

    private static PartitionRecord partition(int replicaCount, Integer... isr) {
        return PartitionRecord.newBuilder()
                .setLeader(1)
                .setMinIsr(2)
                .setMinRacks(2)
                .addAllReplicas(List.of(1, 2, 3, 4).subList(0, replicaCount))
                .addAllReplicaRacks(List.of("a", "a", "b", "c").subList(0, replicaCount))
                .addAllIsr(List.of(isr))
                .build();
    }

    private static TopicDescription topic(PartitionRecord partition) {
        return TopicDescription.newBuilder()
                .setName("orders")
                .addPartitions(partition)
                .build();
    }

    @Test
    void enoughReplicasInOneRackAreUnderTheMinimum() {
        assertThat(new PartitionHealth(partition(4, 1, 2)).problem("orders")).hasValueSatisfying(finding -> {
            assertThat(finding.code()).isEqualTo(FindingCode.PARTITION_UNDER_MIN_ISR);
            assertThat(finding.message()).contains("min.insync.racks", "1 rack(s) and needs 2");
        });
    }

    @Test
    void theOnlyInSyncReplicaOfAnotherRackMustNotStop() {
        List<TopicDescription> topics = List.of(topic(partition(4, 1, 2, 3)));

        assertThat(StopCheck.blockers(3, topics, QUORUM, BrokerSites.NONE))
                .extracting(Finding::code)
                .containsExactly(FindingCode.STOP_BREAKS_MIN_ISR);
        assertThat(StopCheck.blockers(2, topics, QUORUM, BrokerSites.NONE)).isEmpty();
    }

    @Test
    void theRuleMakesATopicSurviveARackThatHoldsTwoReplicas() {
        ReplicaSafety safety = new ReplicaSafety(RACKS, QUORUM);
        PartitionRecord with = partition(4, 1, 2, 3, 4);
        PartitionRecord without =
                with.toBuilder().clearMinRacks().clearReplicaRacks().build();

        assertThat(safety.rack(with).verdict()).isEqualTo(TopicSafety.Verdict.YES);
        assertThat(safety.rack(without).verdict()).isEqualTo(TopicSafety.Verdict.PARTLY);
    }

    @Test
    void aTopicThatNeedsAllItsRacksIsReported() {
        assertThat(new TopicCheckup(topic(partition(3, 1, 2, 3)), Map.of(), RACKS).run(Set.of(), false))
                .extracting(Finding::code)
                .contains(FindingCode.TOPIC_MIN_RACKS_ALL);
    }
}
