// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import io.tidemark.engine.runtime.coordinator.TransactionTopic;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import java.util.List;
import java.util.stream.IntStream;

/** The components of a simulation run, through which they reach each other. */
public interface Stage {
    World world();

    SimulationConfig config();

    SimNetwork network();

    SimQuorum quorum();

    Witness oracle();

    List<Machine> machines();

    /** Of the topics that a run creates. */
    default int replicationFactor() {
        return quorum().spansSites() ? 4 : 3;
    }

    /** Whether a partition exists and is certain to hold everything that it ever committed. */
    default boolean isIntact(PartitionKey key) {
        PartitionImage partition = quorum().image().partition(key);
        return partition != null && partition.lastUncleanLeaderEpoch() < 0 && !oracle().isBeyondBudget(key);
    }

    /** The offset below which everything that was committed in a leader epoch is still committed; 0 if that is unknown. */
    default long keptEndOffset(PartitionKey key, int leaderEpoch) {
        return heldEndOffset(key, leaderEpoch, leaderEpoch);
    }

    /** See {@link Truth#heldEndOffset}. */
    default long heldEndOffset(PartitionKey key, int recordEpoch, int leaderEpoch) {
        PartitionImage partition = quorum().image().partition(key);
        return partition == null || oracle().isBeyondBudget(key)
                ? 0
                : oracle().truth(key).heldEndOffset(partition.lastUncleanLeaderEpoch(), recordEpoch, leaderEpoch);
    }

    /** The offset below which compaction may have removed records in favour of others that were lost later; 0 for none. */
    default long voidCompactionEndOffset(PartitionKey key) {
        return oracle().truth(key).originals().compactedBeyond(leaderEpoch -> keptEndOffset(key, leaderEpoch));
    }

    /** As {@link #isIntact(PartitionKey)}, for every partition of a topic. */
    default boolean isIntact(String topicName) {
        TopicImage topic = quorum().image().topic(topicName);
        return topic != null
                && IntStream.range(0, topic.partitions().size())
                        .allMatch(number -> isIntact(new PartitionKey(topic.topicId(), number)));
    }

    /** Transactions promise nothing once their coordinators have lost committed state. */
    default boolean keepsTransactionState() {
        return isIntact(TransactionTopic.NAME);
    }
}
