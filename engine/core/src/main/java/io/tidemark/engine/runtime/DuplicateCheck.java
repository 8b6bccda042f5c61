// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.DigestTable;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.OffsetOutOfRangeException;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.RecordDigest;
import io.tidemark.engine.log.RecordDigest.Match;
import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.ReplicaError;
import io.tidemark.engine.runtime.read.TruncationCounter;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.Batches;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Compares a batch that has the sequences of an earlier one with that original, before it is reported as a duplicate
 * (R18). A client that restarts its sequence sends new records under old sequences. The batch's CRC cannot tell the two
 * cases apart, because some clients encode a retry again with new timestamps. Where records of the original are gone,
 * their digest decides. Reads on a log thread, and responds on the shard.
 */
final class DuplicateCheck {
    private final PartitionLog log;
    private final TruncationCounter cuts;
    private final LogFaults faults;
    private final PartitionShard shard;
    private final Executor reads;
    private final Supplier<ProducerFold> folds;
    private volatile Trimmed digested = new Trimmed(0, 0);

    /** A log start. The batches below it change only with a truncation or a reset. */
    private record Trimmed(long logStartOffset, int cuts) {}

    DuplicateCheck(
            PartitionLog log,
            TruncationCounter cuts,
            LogFaults faults,
            PartitionShard shard,
            Executor reads,
            Supplier<ProducerFold> folds) {
        this.folds = folds;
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
        try {
            ByteBuffer original = original(result.baseOffset(), lastOffset);
            Match match = match(batch, original, lastOffset);
            if (match == Match.OTHER) {
                return () -> reply.rejected(rejection(ReplicaError.OUT_OF_ORDER_SEQUENCE, false, leaderEpoch));
            } else if (match == Match.UNKNOWN) {
                // After OUT_OF_ORDER_SEQUENCE, a correct producer would write its retry again under a new epoch.
                return () -> reply.rejected(rejection(ReplicaError.DUPLICATE_SEQUENCE, true, leaderEpoch));
            } else if (original == null || !RecordBatch.isLogAppendTime(original)) {
                return () -> reply.completed(result);
            }
            long appendTimeMs = RecordBatch.maxTimestampMs(original);
            return () -> {
                reply.appendedEarlier(appendTimeMs);
                reply.completed(result);
            };
        } catch (IOException | RuntimeException fault) {
            return () -> {
                reply.rejected(rejection(ReplicaError.LOG_OFFLINE, true, leaderEpoch));
                faults.tell(fault instanceof IOException io ? io : new IOException(fault));
            };
        }
    }

    /** What is left of the original; null if nothing is. */
    private @Nullable ByteBuffer original(long baseOffset, long lastOffset) throws IOException {
        try (LogSlice slice = log.readVerified(lastOffset, 1, Long.MAX_VALUE)) {
            // The comparison decompresses, which an unreadable page would not survive.
            return Batches.split(ByteBuffer.wrap(slice.copy())).stream()
                    .filter(stored -> RecordBatch.baseOffset(stored) == baseOffset)
                    .findFirst()
                    .orElse(null);
        } catch (OffsetOutOfRangeException deleted) {
            return null;
        }
    }

    private Match match(ByteBuffer batch, @Nullable ByteBuffer original, long lastOffset) throws IOException {
        if (original != null && !BatchSubset.isSubset(original, batch)) {
            return Match.OTHER;
        } else if (original != null && RecordBatch.count(original) == RecordBatch.count(batch)) {
            return Match.RETRY;
        }
        if (lastOffset < log.logStartOffset()) {
            digestTrimmed();
        }
        RecordDigest digest =
                DigestTable.of(log.digests(lastOffset, lastOffset + 1)).get(lastOffset);
        return digest == null ? Match.UNKNOWN : digest.match(batch);
    }

    /** The log digests a trimmed batch only when it deletes the segment, which can be much later. */
    private void digestTrimmed() throws IOException {
        int cutsBefore = cuts.count();
        Trimmed trimmed = new Trimmed(log.logStartOffset(), cutsBefore);
        if (trimmed.equals(digested)) {
            return;
        }
        ProducerFold producers = folds.get();
        try {
            log.fold(producers, trimmed.logStartOffset());
        } catch (OffsetOutOfRangeException deleted) {
            // A deletion has passed that log start, and has kept the digests.
            return;
        }
        log.keepDigests(producers, trimmed.logStartOffset());
        digested = trimmed;
    }

    private Rejection rejection(ReplicaError error, boolean appended, int leaderEpoch) {
        return new Rejection(error, appended, -1, leaderEpoch, log.logStartOffset(), log.logEndOffset());
    }
}
