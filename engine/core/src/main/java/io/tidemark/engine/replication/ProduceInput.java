// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import java.nio.ByteBuffer;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * A request to write one batch. The batch was validated: CRC, count, deltas, size, timestamps.
 *
 * @param replyToken identifies the request to respond to
 * @param batch one whole batch in a writable buffer; the leader sets its base offset and leader epoch in place
 * @param acks 0, 1 or -1 (all)
 * @param leaderEpoch leader epoch the client knows; empty means unchecked
 * @param deadlineMs time at which waiting for replicas ends, in the shard's clock
 * @param mayResume whether a producer without state may start at this batch's sequence, and not only at 0
 * @param transaction null unless the batch is transactional
 */
public record ProduceInput(
        long replyToken,
        ByteBuffer batch,
        int acks,
        OptionalInt leaderEpoch,
        long deadlineMs,
        boolean mayResume,
        @Nullable Transaction transaction) {
    static final int ACKS_NONE = 0;
    static final int ACKS_LEADER = 1;
    static final int ACKS_ALL = -1;

    /**
     * What the coordinator needs to grant a write.
     *
     * @param addsPartition whether the write adds the partition to the transaction (version 2, KIP-890)
     * @param user the user whose share the request for a grant counts towards
     */
    public record Transaction(String transactionalId, boolean addsPartition, String user) {}

    /** A write outside any transaction. */
    public ProduceInput(
            long replyToken, ByteBuffer batch, int acks, OptionalInt leaderEpoch, long deadlineMs, boolean mayResume) {
        this(replyToken, batch, acks, leaderEpoch, deadlineMs, mayResume, null);
    }

    /** A write whose producer must start at sequence 0 if it has no state. */
    public ProduceInput(long replyToken, ByteBuffer batch, int acks, OptionalInt leaderEpoch, long deadlineMs) {
        this(replyToken, batch, acks, leaderEpoch, deadlineMs, false);
    }

    ProduceInput withoutResume() {
        return new ProduceInput(replyToken, batch, acks, leaderEpoch, deadlineMs, false, transaction);
    }

    /** Whether every in-sync replica is to have the batch before it is acknowledged. */
    public boolean isAcksAll() {
        return acks != ACKS_NONE && acks != ACKS_LEADER;
    }

    /** Whether the write is served as acks=all. Every acknowledgement of a flushed topic makes the same promise. */
    public boolean awaitsReplicas(boolean isFlushed) {
        return isAcksAll() || (isFlushed && acks == ACKS_LEADER);
    }
}
