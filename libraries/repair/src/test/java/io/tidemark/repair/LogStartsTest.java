// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.ReplicaDescription;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierRecord;
import io.tidemark.v1.TopicDescription;
import org.junit.jupiter.api.Test;

class LogStartsTest {
    private final LogStarts starts = new LogStarts();
    private final Retraction row = Retraction.newBuilder()
            .addSpans(RetractedSpan.newBuilder().setEndOffset(10))
            .build();
    private final TopicDescription.Builder topic = TopicDescription.newBuilder()
            .setName("orders")
            .addPartitions(PartitionRecord.newBuilder().addReplicas(1).addReplicas(2));

    private static ReplicaDescription.Builder log(long startOffset) {
        return ReplicaDescription.newBuilder().setTopic("orders").setLogStartOffset(startOffset);
    }

    @Test
    void aRowStaysUntilEveryReplicaAndTheTierHaveDeletedItsRecords() {
        assertThat(starts.arePast(row)).isFalse();
        starts.add(topic.build());
        starts.add(1, log(10).build());
        assertThat(starts.arePast(row)).isFalse();
        starts.add(2, log(10).setOffline("disk").build());
        assertThat(starts.arePast(row)).isFalse();
        starts.add(2, log(9).build());
        assertThat(starts.arePast(row)).isFalse();
        starts.add(2, log(10).build());
        assertThat(starts.arePast(row)).isTrue();

        starts.add(topic.addTiers(TierRecord.newBuilder()
                        .setContent(TierContent.newBuilder().setRootKey("root").setStartOffset(9)))
                .build());
        assertThat(starts.arePast(row)).isFalse();
    }
}
