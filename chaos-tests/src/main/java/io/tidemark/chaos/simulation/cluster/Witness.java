// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.simulation.cluster;

import io.tidemark.metadata.image.PartitionKey;
import java.nio.ByteBuffer;
import java.util.List;

/** Receives what brokers and clients do, so that the invariants can check it. */
public interface Witness {
    /** From now on the run has lost more than is promised against. */
    void beyondBudget();

    boolean isBeyondBudget();

    Truth truth(PartitionKey key);

    /** A broker's shard took a round. */
    void onRound(SimBroker broker);

    /** A broker's process is gone: its replicas' volatile state with it. */
    void forget(int node);

    void opened(SimWrite door, long dueMs);

    void answered(SimWrite door);

    /** A leader answered acks=all with success. */
    void acknowledged(SimBroker broker, PartitionKey key, ByteBuffer batch, long baseOffset);

    /** A leader sent a follower its high watermark. */
    void onTold(PartitionKey key, long highWatermark);

    /** Batches on their way to a reader: looked at when the round has ended that may have committed them. */
    void onServedToReader(SimBroker broker, PartitionKey key, int leaderEpoch, List<ByteBuffer> batches);

    long latestAnswered(PartitionKey key);

    /** A client received the latest offset; {@code floor} is the highest that any client had received when it asked. */
    void onLatest(PartitionKey key, long offset, long floor, int leaderEpoch);

    /** A client received the offset of a time; -1 for none. */
    void onTime(PartitionKey key, long offset);

    /** A reader got an out-of-range error for a position that it had reached by reading. */
    void onReaderOutOfRange(PartitionKey key, long position, Object answer);

    /** A broker treated everything below the offset as committed or aborted, for the given purpose. */
    void onStable(PartitionKey key, long offset, String purpose);
}
