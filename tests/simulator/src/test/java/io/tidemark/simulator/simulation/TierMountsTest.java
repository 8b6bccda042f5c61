// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.TierCommands;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.simulator.simulation.TieredCluster.Partition;
import io.tidemark.v1.AdoptTier;
import io.tidemark.v1.AdoptedPartition;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicState;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class TierMountsTest {
    private final TieredCluster cluster = new TieredCluster();

    @Test
    void aClusterWithOnlyAMountForgetsItsRowOnceItIsDeleted() {
        cluster.store.deny(key -> true);
        Partition mount = cluster.tiered("orders");
        ByteString id = Uuids.toBytes(mount.key.topicId());
        cluster.submit(new TopicStateCommands.Alter(List.of(TopicAlteration.newBuilder()
                .setTopicId(id)
                .setState(TopicState.TOPIC_STATE_READ_ONLY)
                .build())));
        AdoptTier adoption = AdoptTier.newBuilder()
                .setTopicId(id)
                .setMount(true)
                .addPartitions(AdoptedPartition.newBuilder().addPrefixes("other/topic/0/"))
                .build();
        assertThat(cluster.submit(new TierCommands.Adopt(adoption)).message()).isEmpty();

        cluster.submit(new ClusterCommand.DeleteTopic(mount.key.topicId(), 0L));

        cluster.await("the row is gone", () -> cluster.image().rows(Tiers.TABLE).isEmpty());
    }
}
