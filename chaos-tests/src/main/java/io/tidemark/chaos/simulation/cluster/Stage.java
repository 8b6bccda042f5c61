// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.simulation.cluster;

import io.tidemark.engine.runtime.TransactionTopic;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import java.util.List;

/** The components of a simulation run, through which they reach each other. */
public interface Stage {
    World world();

    SimulationConfig config();

    SimNetwork network();

    SimQuorum quorum();

    Witness oracle();

    List<Machine> machines();

    /** Whether a partition exists and is certain to hold everything that it ever committed. */
    default boolean isIntact(PartitionKey key) {
        PartitionImage partition = quorum().image().partition(key);
        return partition != null && partition.lastUncleanLeaderEpoch() < 0 && !oracle().isBeyondBudget();
    }

    /** The same for every partition of a topic. */
    default boolean isIntact(String topicName) {
        TopicImage topic = quorum().image().topic(topicName);
        return topic != null
                && !oracle().isBeyondBudget()
                && topic.partitions().stream().allMatch(partition -> partition.lastUncleanLeaderEpoch() < 0);
    }

    /** Transactions promise nothing once their coordinators have lost committed state. */
    default boolean keepsTransactionState() {
        return isIntact(TransactionTopic.NAME);
    }
}
