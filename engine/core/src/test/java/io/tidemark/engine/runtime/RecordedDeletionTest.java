// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Lifetimes;
import io.tidemark.metadata.image.TableChanges;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.TopicLifetime;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The records of deletions that let a starting broker delete a log. */
class RecordedDeletionTest {
    private static final long DELETED_MS = 1_000;

    @Test
    void aDeletionCountsOnlyIfNoQuorumRecoveryFollowedIt() {
        ClusterImage image = withDeletion(TestCluster.image(5));

        assertThat(Lifetimes.purged(image)).containsExactly(TestCluster.TOPIC_ID);
        assertThat(Lifetimes.purged(Lifetimes.afterRecovery(image, DELETED_MS - 1)))
                .containsExactly(TestCluster.TOPIC_ID);
        assertThat(Lifetimes.purged(Lifetimes.afterRecovery(image, DELETED_MS))).isEmpty();
    }

    @Test
    void aTopicThatIsInItsGracePeriodOrWasUndeletedIsNotPurged() {
        ClusterImage image = TestCluster.image(5, TestCluster.topic(TestCluster.partition(1, 0, 0, List.of(1))));

        assertThat(Lifetimes.purged(withDeletion(image))).isEmpty();
    }

    private static ClusterImage withDeletion(ClusterImage image) {
        TopicLifetime row = TopicLifetime.newBuilder()
                .setTopicId(Uuids.toBytes(TestCluster.TOPIC_ID))
                .setSequence(1)
                .setDeletedMs(DELETED_MS)
                .build();
        return new ClusterImage(
                image.index(),
                image.clusterId(),
                image.brokers(),
                image.topics(),
                image.topicIds(),
                image.clusterConfigs(),
                image.nextProducerId(),
                image.featureLevel(),
                image.tables().apply(TableChanges.NONE.put(Lifetimes.DELETED, row)));
    }
}
