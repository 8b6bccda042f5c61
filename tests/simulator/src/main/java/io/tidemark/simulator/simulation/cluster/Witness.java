// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import io.tidemark.metadata.image.PartitionKey;
import java.nio.ByteBuffer;
import java.util.List;

/** Receives the events of brokers and clients, so that the invariants can check them. */
public interface Witness {
    /** Records that a partition lost more data than the guarantee covers, but nothing below the offset. */
    void beyondBudget(PartitionKey key, long fromOffset);

    /** For a cluster whose records come from elsewhere, and whose logs another checker compares with their source. */
    void suspendLogInvariants();

    boolean isBeyondBudget(PartitionKey key);

    /** Whether any partition has lost more data than the guarantee covers. */
    boolean isBeyondBudget();

    Truth truth(PartitionKey key);

    /** A broker's shard completed an event loop iteration. */
    void onRound(SimBroker broker);

    /** A replica has trimmed its log on this disk. */
    void onTrim(SimDisk disk, PartitionKey key);

    /** A broker's process has ended, and its replicas' volatile state is gone. */
    void forget(int node);

    void opened(SimWrite door, long dueMs);

    void answered(SimWrite door);

    /** A leader acknowledged an acks=all write. */
    void acknowledged(SimBroker broker, PartitionKey key, ByteBuffer batch, long baseOffset);

    /** A broker served batches to a reader. They are checked after the current iteration, which may have committed them. */
    void onServedToReader(SimBroker broker, PartitionKey key, int leaderEpoch, List<ByteBuffer> batches);

    /** A client received the latest offset; {@code floor} is the highest that any client had received before the request. */
    void onLatest(PartitionKey key, long offset, Truth.Floor floor, int leaderEpoch);

    /** A client received the offset of a time; -1 for none. */
    void onTime(PartitionKey key, long offset, int leaderEpoch);

    /** A reader got an out-of-range error for a position that it had reached by reading a batch of that leader epoch. */
    void onReaderOutOfRange(PartitionKey key, long position, int lastEpoch, Object answer);

    /** A broker treated everything below the offset as committed or aborted, for the given purpose. */
    void onStable(PartitionKey key, long offset, String purpose);
}
