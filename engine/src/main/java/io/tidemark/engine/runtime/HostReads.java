// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.LargestTimestamp;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.OffsetOutOfRangeException;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.PinnedBatches;
import io.tidemark.engine.log.TimestampedOffset;
import io.tidemark.engine.log.internal.MappedReads;
import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.MarkerIndex;
import io.tidemark.engine.replication.MarkerRuns;
import io.tidemark.engine.replication.ProducerStates;
import io.tidemark.engine.replication.ReplicaError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves reads of a partition's log. Recent data is read on the shard thread, which owns this object. Data that may
 * need disk I/O is read on a log thread, and the response is sent from the shard thread.
 */
final class HostReads {
    /** The most recently appended bytes, between this many and twice as many, are assumed to be in memory. */
    private static final long HOT_BYTES = 16L << 20;

    private final PartitionLog log;
    private final TruncationCounter cuts;
    private final LogFaults faults;
    private final PartitionShard shard;
    private final QueuedReads coldReads;
    private final Supplier<ProducerFold> folds;
    private final RecentBatches recent = new RecentBatches();
    private long appendedBytes;
    private long hotFromOffset;
    private long nextHotFromOffset;

    HostReads(
            PartitionLog log,
            TruncationCounter cuts,
            LogFaults faults,
            PartitionShard shard,
            Executor coldReads,
            Supplier<ProducerFold> folds) {
        this.log = log;
        this.cuts = cuts;
        this.faults = faults;
        this.shard = shard;
        this.coldReads = new QueuedReads(coldReads);
        this.folds = folds;
        this.hotFromOffset = log.logEndOffset();
        this.nextHotFromOffset = hotFromOffset;
    }

    void onAppended(ByteBuffer batch, long stamp, long endOffset) {
        if (batch.remaining() < PinnedBatches.MIN_BYTES) {
            recent.add(batch, stamp);
            shard.onBatchKept(batch.remaining());
        } else {
            // Readers get it from the mapping without a copy, but would each copy it from the heap.
            recent.forget();
        }
        appendedBytes += batch.remaining();
        if (appendedBytes >= HOT_BYTES) {
            hotFromOffset = nextHotFromOffset;
            nextHotFromOffset = endOffset;
            appendedBytes = 0;
        }
    }

    void cancel(Reply reply) {
        coldReads.cancel(reply);
    }

    void onTick() {
        recent.forget();
    }

    void onCut(long endOffset) {
        recent.forget();
        hotFromOffset = Math.min(hotFromOffset, endOffset);
        nextHotFromOffset = Math.min(nextHotFromOffset, endOffset);
    }

    void onRestart(long offset) {
        recent.forget();
        hotFromOffset = offset;
        nextHotFromOffset = offset;
    }

    /** Reads a log without transactions and responds to the fetch. */
    void serve(Effect.ServeFetch effect, ReadReply reply) {
        serve(effect, reply, MarkerIndex.EMPTY);
    }

    /** Reads the log and responds to the fetch. */
    void serve(Effect.ServeFetch effect, ReadReply reply, MarkerIndex index) {
        reply.beforeRead(log);
        if (isCold(effect)) {
            int cutsBefore = cuts.count();
            coldReads.submit(reply, () -> readCold(effect, reply, index, cutsBefore));
        } else {
            serveHere(effect, reply, index);
        }
    }

    /** @param outcomes null if the slice has no transactional batch and no marker */
    private record Read(LogSlice slice, @Nullable Outcomes outcomes) {}

    private Read read(Effect.ServeFetch effect, ReadReply reply, MarkerIndex index, Outcomes.Reader reader)
            throws IOException {
        boolean isPlain = index.endOffset() <= effect.fetchOffset();
        MarkerRuns needed = isPlain ? null : reply.neededMarkers(index);
        while (true) {
            long compactedBefore = needed == null ? 0 : log.compactedEndOffset();
            LogSlice slice = reader.read(effect.fetchOffset(), effect.maxBytes(), effect.upperOffset());
            if (needed == null) {
                return new Read(slice, isPlain ? null : Outcomes.NONE);
            }
            boolean isTaken = false;
            try {
                Outcomes outcomes = Outcomes.of(slice, needed, reader);
                // Once compaction has passed the batches, their markers may expire before they are looked up.
                isTaken = log.compactedEndOffset() == compactedBefore;
                if (isTaken) {
                    return new Read(slice, outcomes);
                }
            } finally {
                if (!isTaken) {
                    slice.close();
                }
            }
        }
    }

    private boolean isCold(Effect.ServeFetch effect) {
        return effect.maxBytes() > 0
                && effect.fetchOffset() < hotFromOffset
                && effect.fetchOffset() < effect.upperOffset();
    }

    private void serveHere(Effect.ServeFetch effect, ReadReply reply, MarkerIndex index) {
        Read read;
        try {
            read = effect.maxBytes() <= 0
                    ? new Read(EmptySlice.at(effect.fetchOffset()), null)
                    : read(effect, reply, index, this::readHot);
        } catch (OffsetOutOfRangeException outside) {
            answerOutOfRange(outOfRange(effect), reply);
            return;
        } catch (IOException | UncheckedIOException unreadable) {
            faults.refuse(unreadable, reply, effect.leaderEpoch());
            return;
        }
        answer(effect, reply, read);
    }

    private LogSlice readHot(long offset, int maxBytes, long upperOffset) throws IOException {
        LogSlice slice = offset < log.logStartOffset() ? null : recent.read(offset, maxBytes, upperOffset);
        return slice == null ? log.read(offset, maxBytes, upperOffset) : slice;
    }

    /** Runs on a log thread. */
    private void readCold(Effect.ServeFetch effect, ReadReply reply, MarkerIndex index, int cutsBefore) {
        Read read;
        try {
            read = read(effect, reply, index, log::readVerified);
        } catch (OffsetOutOfRangeException outside) {
            foldForRestart(outOfRange(effect), reply, cutsBefore);
            return;
        } catch (IOException | RuntimeException fault) {
            faults.refuse(fault, reply, effect.leaderEpoch());
            return;
        }
        shard.handBack(() -> answerCold(effect, reply, read, cutsBefore));
    }

    private void answerCold(Effect.ServeFetch effect, ReadReply reply, Read read, int cutsBefore) {
        if (cuts.noneSince(cutsBefore)) {
            answer(effect, reply, read);
        } else {
            // The records that were read may have been truncated meanwhile.
            read.slice.close();
            reply.rejected(faults.rejection(ReplicaError.NOT_LEADER_OR_FOLLOWER, effect.leaderEpoch()));
        }
    }

    /** Copying from the mapped files can fail. No response has been sent then, so the read is rejected. */
    private void answer(Effect.ServeFetch effect, ReadReply reply, Read read) {
        try {
            MappedReads.runUnchecked(() -> {
                if (read.outcomes == null) {
                    reply.served(effect, read.slice);
                } else {
                    reply.served(effect, read.slice, read.outcomes);
                }
            });
        } catch (UncheckedIOException unreadable) {
            faults.refuse(unreadable, reply, effect.leaderEpoch());
        }
    }

    private Effect.AnswerOutOfRange outOfRange(Effect.ServeFetch effect) {
        long logStartOffset = log.logStartOffset();
        return new Effect.AnswerOutOfRange(
                effect.replyToken(), effect.leaderEpoch(), logStartOffset, logStartOffset, log.logEndOffset(), false);
    }

    /** Responds with the producer state below the follower's reset offset, which a log thread has to read. */
    void answerOutOfRange(Effect.AnswerOutOfRange effect, ReadReply reply) {
        int cutsBefore = cuts.count();
        coldReads.submit(reply, () -> foldForRestart(effect, reply, cutsBefore));
    }

    private void foldForRestart(Effect.AnswerOutOfRange effect, ReadReply reply, int cutsBefore) {
        ProducerFold fold = folds.get();
        try {
            log.fold(fold, effect.restartOffset());
        } catch (OffsetOutOfRangeException trimmedFurther) {
            shard.handBack(
                    () -> reply.rejected(faults.rejection(ReplicaError.NOT_LEADER_OR_FOLLOWER, effect.leaderEpoch())));
            return;
        } catch (IOException | RuntimeException fault) {
            faults.refuse(fault, reply, effect.leaderEpoch());
            return;
        }
        List<ProducerStates.Snapshot> producers = fold.newest();
        shard.handBack(() -> {
            if (cuts.noneSince(cutsBefore)) {
                reply.outOfRange(effect, producers);
            } else {
                reply.rejected(faults.rejection(ReplicaError.NOT_LEADER_OR_FOLLOWER, effect.leaderEpoch()));
            }
        });
    }

    /** Looks up the timestamp and responds, both on a log thread. */
    void lookUp(Effect.LookUpTime effect, OffsetReply reply) {
        coldReads.submit(reply, () -> lookUpNow(effect, reply));
    }

    private void lookUpNow(Effect.LookUpTime effect, OffsetReply reply) {
        TimestampedOffset found;
        try {
            found = effect.timestampMs() == Effect.LookUpTime.LARGEST
                    ? largestTimestamp(effect.upperOffset())
                    : log.offsetForTime(effect.timestampMs(), effect.upperOffset());
        } catch (IOException | RuntimeException fault) {
            faults.refuse(fault, reply, effect.leaderEpoch());
            return;
        }
        if (found == null) {
            reply.found(-1, -1, effect.leaderEpoch());
        } else {
            reply.found(found.offset(), found.timestampMs(), effect.leaderEpoch());
        }
    }

    /** If no record has a timestamp, Kafka returns the first one. */
    private @Nullable TimestampedOffset largestTimestamp(long upperOffset) throws IOException {
        TimestampedOffset largest = LargestTimestamp.of(log, upperOffset);
        return largest == null ? log.offsetForTime(-1, upperOffset) : largest;
    }
}
