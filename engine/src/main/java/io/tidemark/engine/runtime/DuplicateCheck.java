// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.OffsetOutOfRangeException;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.ReplicaError;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.Batches;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;

/**
 * Compares a batch that has the sequences of an earlier one with that original, before it is reported as a duplicate
 * (R18). A client that restarts its sequence sends new records under old sequences. The batch's CRC cannot tell the two
 * cases apart, because some clients encode a retry again with new timestamps. Reads on a log thread, and responds on
 * the shard.
 */
final class DuplicateCheck {
    private final PartitionLog log;
    private final TruncationCounter cuts;
    private final LogFaults faults;
    private final PartitionShard shard;
    private final Executor reads;

    DuplicateCheck(PartitionLog log, TruncationCounter cuts, LogFaults faults, PartitionShard shard, Executor reads) {
        this.log = log;
        this.cuts = cuts;
        this.faults = faults;
        this.shard = shard;
        this.reads = reads;
    }

    /** Completes a write; a duplicate only after the comparison. */
    void complete(Effect.CompleteProduce result, ProduceReply reply, int leaderEpoch) {
        ByteBuffer batch = result.duplicate() ? reply.batch() : null;
        if (batch == null) {
            reply.completed(result);
            return;
        }
        int cutsBefore = cuts.count();
        reads.execute(() -> {
            Runnable response = compare(batch, result, reply, leaderEpoch);
            shard.handBack(() -> {
                if (cuts.noneSince(cutsBefore)) {
                    response.run();
                } else {
                    reply.rejected(rejection(ReplicaError.NOT_LEADER_OR_FOLLOWER, true, leaderEpoch));
                }
            });
        });
    }

    private Runnable compare(ByteBuffer batch, Effect.CompleteProduce result, ProduceReply reply, int leaderEpoch) {
        long lastOffset = result.baseOffset() + RecordBatch.lastOffsetDelta(batch);
        // Where retention or compaction has removed the original's records, the equal sequences decide, as in Kafka.
        try (LogSlice slice = log.readVerified(lastOffset, 1, Long.MAX_VALUE)) {
            // The comparison decompresses, which an unreadable page would not survive.
            ByteBuffer original = Batches.split(ByteBuffer.wrap(slice.copy())).stream()
                    .filter(stored -> RecordBatch.baseOffset(stored) == result.baseOffset())
                    .findFirst()
                    .orElse(null);
            if (original != null && !BatchSubset.isSubset(original, batch)) {
                return () -> reply.rejected(rejection(ReplicaError.OUT_OF_ORDER_SEQUENCE, false, leaderEpoch));
            } else if (original == null || !RecordBatch.isLogAppendTime(original)) {
                return () -> reply.completed(result);
            }
            long appendTimeMs = RecordBatch.maxTimestampMs(original);
            return () -> {
                reply.appendedEarlier(appendTimeMs);
                reply.completed(result);
            };
        } catch (OffsetOutOfRangeException deleted) {
            return () -> reply.completed(result);
        } catch (IOException | RuntimeException fault) {
            return () -> {
                reply.rejected(rejection(ReplicaError.LOG_OFFLINE, true, leaderEpoch));
                faults.tell(fault instanceof IOException io ? io : new IOException(fault));
            };
        }
    }

    private Rejection rejection(ReplicaError error, boolean appended, int leaderEpoch) {
        return new Rejection(error, appended, -1, leaderEpoch, log.logStartOffset(), log.logEndOffset());
    }
}
