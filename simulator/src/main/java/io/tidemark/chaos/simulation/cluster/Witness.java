// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.simulation.cluster;

import io.tidemark.metadata.image.PartitionKey;
import java.nio.ByteBuffer;
import java.util.List;

/** Receives what brokers and clients do, so that the invariants can check it. */
public interface Witness {
    /** From now on a partition has lost more than is promised against, but nothing below the offset. */
    void beyondBudget(PartitionKey key, long fromOffset);

    /** For a cluster whose records come from elsewhere, and whose logs another checker compares with their source. */
    void suspendLogInvariants();

    boolean isBeyondBudget(PartitionKey key);

    /** Whether any partition is. */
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

    /** A client received the latest offset; {@code floor} is the highest that any client had received when it asked. */
    void onLatest(PartitionKey key, long offset, Truth.Floor floor, int leaderEpoch);

    /** A client received the offset of a time; -1 for none. */
    void onTime(PartitionKey key, long offset, int leaderEpoch);

    /** A reader got an out-of-range error for a position that it had reached by reading a batch of that leader epoch. */
    void onReaderOutOfRange(PartitionKey key, long position, int lastEpoch, Object answer);

    /** A broker treated everything below the offset as committed or aborted, for the given purpose. */
    void onStable(PartitionKey key, long offset, String purpose);
}
