// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.replication.WriteAccess;
import io.tidemark.engine.runtime.TestCluster;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.Tables;
import java.util.List;
import org.junit.jupiter.api.Test;

class AssignmentsTest {
    private static final PartitionImage LED_BY_2 = TestCluster.partition(2, 4, 4, List.of(1, 2, 3));

    @Test
    void aLeaderThatStaysInSyncMustHearOfItsSuccessorFirst() {
        assertThat(mayServe(LED_BY_2, TestCluster.partition(1, 5, 5, List.of(1, 2, 3))))
                .isFalse();
    }

    @Test
    void aLeaderThatWasReplacedAliveAndLeftTheInSyncReplicasMayServe() {
        assertThat(mayServe(LED_BY_2, TestCluster.partition(1, 5, 5, List.of(1, 3))))
                .isTrue();
        assertThat(mayServe(LED_BY_2, TestCluster.movedTo(1, 5, List.of(1, 3)))).isTrue();
    }

    @Test
    void theFirstLeaderHasNoPredecessorAmongTheFollowersThatLeave() {
        assertThat(mayServe(
                        TestCluster.partition(1, 0, 0, List.of(1, 2, 3)),
                        TestCluster.partition(1, 0, 1, List.of(1, 2))))
                .isFalse();
    }

    @Test
    void aFencedLeaderHasNoLease() {
        ClusterImage image = TestCluster.image(9);
        ClusterImage fenced = new ClusterImage(
                9,
                "test",
                image.brokers().plus(2, TestCluster.broker(2, true)),
                image.topics(),
                image.topicIds(),
                image.clusterConfigs(),
                0,
                FeatureLevel.LATEST,
                Tables.EMPTY);

        assertThat(Assignments.of(
                                fenced,
                                TestCluster.TOPIC_ID,
                                TestCluster.partition(1, 5, 5, List.of(1, 3)),
                                LED_BY_2,
                                WriteAccess.WRITABLE)
                        .predecessorServes())
                .isFalse();
    }

    @Test
    void leaderEpochsThatTheImagePassedOverMayHaveHadAnyReplicaForLeader() {
        PartitionImage before = TestCluster.partition(2, 4, 4, List.of(1, 2));
        PartitionImage next = TestCluster.partition(1, 5, 5, List.of(1, 2));
        PartitionImage later = TestCluster.partition(1, 6, 6, List.of(1, 2));

        assertThat(mayServe(before, next)).isFalse();
        assertThat(mayServe(before, later)).isTrue();
    }

    @Test
    void aPartitionThatIsSeenForTheFirstTimeHasAPastUnlessItIsNew() {
        ClusterImage image = TestCluster.image(9);

        assertThat(Assignments.of(
                                image,
                                TestCluster.TOPIC_ID,
                                TestCluster.partition(1, 0, 0, List.of(1, 2)),
                                null,
                                WriteAccess.WRITABLE)
                        .predecessorServes())
                .isFalse();
        assertThat(Assignments.of(
                                image,
                                TestCluster.TOPIC_ID,
                                TestCluster.partition(1, 3, 3, List.of(1, 2)),
                                null,
                                WriteAccess.WRITABLE)
                        .predecessorServes())
                .isTrue();
        assertThat(Assignments.of(
                                image,
                                TestCluster.TOPIC_ID,
                                TestCluster.partition(1, 3, 3, List.of(1, 2, 3)),
                                null,
                                WriteAccess.WRITABLE)
                        .predecessorServes())
                .isFalse();
    }

    private static boolean mayServe(PartitionImage before, PartitionImage after) {
        return Assignments.of(TestCluster.image(9), TestCluster.TOPIC_ID, after, before, WriteAccess.WRITABLE)
                .predecessorServes();
    }
}
