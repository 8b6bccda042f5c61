// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.DamagedLogException;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.MappedReads;
import io.tidemark.engine.log.OffsetOutOfRangeException;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.PinnedBatches;
import io.tidemark.engine.log.TimestampedOffset;
import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.MarkerIndex;
import io.tidemark.engine.replication.MarkerRuns;
import io.tidemark.engine.replication.ProducerStates;
import io.tidemark.engine.replication.ReplicaError;
import io.tidemark.engine.runtime.read.EmptySlice;
import io.tidemark.engine.runtime.read.ReaderCut;
import io.tidemark.engine.runtime.read.RecentBatches;
import io.tidemark.engine.runtime.read.SkippingSlice;
import io.tidemark.engine.runtime.read.TimeLookup;
import io.tidemark.engine.runtime.read.TruncationCounter;
import io.tidemark.engine.runtime.read.VisibleEnd;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves reads of a partition's log. Recent data is read on the shard thread, which owns this object. Data that may
 * need disk I/O is read on a log thread, and the response is sent from the shard thread.
 */
final class HostReads {
    private static final Logger LOG = LoggerFactory.getLogger(HostReads.class);

    /** The most recently appended bytes, between this many and twice as many, are assumed to be in memory. */
    private static final long HOT_BYTES = 16L << 20;

    private final PartitionLog log;
    private final TruncationCounter cuts;
    private final LogFaults faults;
    private final PartitionShard shard;
    private final QueuedReads coldReads;
    private final Supplier<ProducerFold> folds;
    private final Executor logThreads;
    private final VisibleEnd visibleEnd;
    private final AtomicBoolean searching = new AtomicBoolean();
    private final RecentBatches recent = new RecentBatches();
    private long appendedBytes;
    private long hotFromOffset;
    private long nextHotFromOffset;
    private volatile @Nullable TierReads tier;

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
        this.logThreads = coldReads;
        this.visibleEnd = new VisibleEnd(log, cuts);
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

    /** Sets who serves the offsets below the local start; null if the topic is not tiered. */
    void useTier(@Nullable TierReads reads) {
        tier = reads;
    }

    void cancel(Reply reply) {
        coldReads.cancel(reply);
        TierReads tiered = tier;
        if (tiered != null) {
            tiered.cancel(reply);
        }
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

    /** Reads the log and responds to the fetch. */
    void serve(Effect.ServeFetch effect, ReadReply reply, MarkerIndex index, ReaderCut cut) {
        PendingRead pending = new PendingRead(effect, reply, ServedRead.Start.of(reply.options(), log));
        TierReads tiered = tier;
        if (tiered != null && tiered.serves(effect, reply)) {
            tiered.serve(pending.limitedTo(VisibleEnd.limit(effect, reachableEnd(cut, effect.highWatermark()))));
        } else if (isCold(effect) || isSearchCold(cut, effect.highWatermark())) {
            int cutsBefore = cuts.count();
            coldReads.submit(reply, () -> readCold(pending, index, cut, cutsBefore));
        } else {
            serveHere(pending, index, cut);
        }
    }

    /** Compaction keeps digests before it rewrites batches, so they are read after the batches. */
    private ServedRead read(PendingRead pending, MarkerIndex index, ReaderCut cut, Outcomes.Reader reader)
            throws IOException {
        ServedRead read = readBatches(pending.limitedTo(visibleEnd.limit(pending.effect(), cut)), index, reader);
        LogSlice slice = read.slice();
        if (!pending.options().isFollower() || slice.sizeBytes() == 0) {
            return read;
        }
        try {
            ByteBuffer digests = log.digests(read.limits().fetchOffset(), slice.endOffset());
            return new ServedRead(read.limits(), slice, read.outcomes(), digests, read.start());
        } catch (IOException | RuntimeException failed) {
            slice.close();
            throw failed;
        }
    }

    private ServedRead readBatches(PendingRead pending, MarkerIndex index, Outcomes.Reader reader) throws IOException {
        Effect.ServeFetch effect = pending.effect();
        if (effect.maxBytes() <= 0) {
            return pending.served(EmptySlice.at(effect.fetchOffset()), null);
        }
        boolean isPlain = index.endOffset() <= effect.fetchOffset();
        // With markers ahead the log is read, because consumers get every marker.
        LogSlice skipping = isPlain && pending.reply().options().reader() != ReadOptions.Reader.COPY
                ? SkippingSlice.read(log, pending.start().hidden(), effect.fetchOffset(), effect.upperOffset())
                : null;
        if (skipping != null) {
            return pending.served(skipping, null);
        }
        MarkerRuns needed = isPlain ? null : pending.options().neededMarkers(index);
        int maxBytes = effect.maxBytes();
        while (true) {
            long compactedBefore = needed == null ? 0 : log.compactedEndOffset();
            LogSlice slice = reader.read(effect.fetchOffset(), maxBytes, effect.upperOffset());
            if (needed == null) {
                return pending.served(slice, isPlain ? null : Outcomes.NONE);
            }
            boolean isTaken = false;
            try {
                Outcomes outcomes = Outcomes.of(slice, needed, reader);
                // Once compaction has passed the batches, their markers may expire before they are looked up.
                isTaken = log.compactedEndOffset() == compactedBefore;
                if (isTaken) {
                    return pending.served(slice, outcomes);
                }
            } catch (DamagedLogException unknownOutcome) {
                // The batches before that transaction are still readable.
                if (slice.buffers().size() <= 1) {
                    throw unknownOutcome;
                }
                maxBytes = slice.sizeBytes() / 2;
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

    private boolean isSearchCold(ReaderCut cut, long upperOffset) {
        VisibleEnd.End known = visibleEnd.known(cut, upperOffset);
        return !known.isExact() && known.offset() < hotFromOffset;
    }

    private void serveHere(PendingRead pending, MarkerIndex index, ReaderCut cut) {
        Effect.ServeFetch effect = pending.effect();
        ReadReply reply = pending.reply();
        ServedRead read;
        try {
            read = read(pending, index, cut, this::readHot);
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
        return slice == null ? log.readVerified(offset, maxBytes, upperOffset) : slice;
    }

    /** Runs on a log thread. */
    private void readCold(PendingRead pending, MarkerIndex index, ReaderCut cut, int cutsBefore) {
        Effect.ServeFetch effect = pending.effect();
        ReadReply reply = pending.reply();
        ServedRead read;
        try {
            read = read(pending, index, cut, log::readVerified);
        } catch (OffsetOutOfRangeException outside) {
            if (tier == null || reply.options().isFollower()) {
                foldForRestart(outOfRange(effect), reply, cutsBefore);
            } else {
                shard.handBack(() -> serveOvertaken(effect, reply, cut));
            }
            return;
        } catch (IOException | RuntimeException fault) {
            faults.refuse(fault, reply, effect.leaderEpoch());
            return;
        }
        shard.handBack(() -> answerCold(effect, reply, read, cutsBefore));
    }

    /** Local retention has deleted the batches while the read was queued, so they are in the tier. */
    private void serveOvertaken(Effect.ServeFetch effect, ReadReply reply, ReaderCut cut) {
        TierReads tiered = tier;
        if (tiered != null && tiered.serves(effect, reply)) {
            serve(effect, reply, MarkerIndex.EMPTY, cut);
        } else {
            reply.rejected(faults.rejection(ReplicaError.NOT_LEADER_OR_FOLLOWER, effect.leaderEpoch()));
        }
    }

    private void answerCold(Effect.ServeFetch effect, ReadReply reply, ServedRead read, int cutsBefore) {
        if (cuts.noneSince(cutsBefore)) {
            answer(effect, reply, read);
        } else {
            // The records that were read may have been truncated meanwhile.
            read.slice().close();
            reply.rejected(faults.rejection(ReplicaError.NOT_LEADER_OR_FOLLOWER, effect.leaderEpoch()));
        }
    }

    /** Copying from the mapped files can fail. No response has been sent then, so the read is rejected. */
    private void answer(Effect.ServeFetch effect, ReadReply reply, ServedRead read) {
        try {
            MappedReads.runUnchecked(() -> reply.served(read));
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
        ByteBuffer digests;
        try {
            log.fold(fold, effect.restartOffset());
            digests = reply.options().isFollower() ? digestsForRestart(effect, fold) : ServedRead.NO_DIGESTS;
        } catch (OffsetOutOfRangeException trimmedFurther) {
            shard.handBack(
                    () -> reply.rejected(faults.rejection(ReplicaError.NOT_LEADER_OR_FOLLOWER, effect.leaderEpoch())));
            return;
        } catch (IOException | RuntimeException fault) {
            faults.refuse(fault, reply, effect.leaderEpoch());
            return;
        }
        List<ProducerStates.Snapshot> producers = fold.newest();
        ByteBuffer sent = ProducerFold.digestsBeside(producers.size(), digests);
        shard.handBack(() -> {
            if (cuts.noneSince(cutsBefore)) {
                reply.outOfRange(effect, producers, sent);
            } else {
                reply.rejected(faults.rejection(ReplicaError.NOT_LEADER_OR_FOLLOWER, effect.leaderEpoch()));
            }
        });
    }

    /** Above the log start, the state may include batches that are not committed, and so displaces no digest. */
    private ByteBuffer digestsForRestart(Effect.AnswerOutOfRange effect, ProducerFold fold) throws IOException {
        long offset = effect.restartOffset();
        log.keepDigests(fold, offset <= effect.logStartOffset() ? offset : 0);
        return log.digests(0, offset);
    }

    /** Looks up the timestamp and responds, both on a log thread. */
    void lookUp(Effect.LookUpTime effect, OffsetReply asked, ReaderCut cut) {
        TierReads tiered = tier;
        OffsetReply reply = tiered == null ? asked : tiered.thenSearch(effect, asked);
        coldReads.submit(
                asked,
                () -> atVisibleEnd(cut, effect.upperOffset(), effect.leaderEpoch(), reply, end -> {
                    TimestampedOffset found = new TimeLookup(
                                    log,
                                    cut.visibility(),
                                    asked.options().hidden().get(),
                                    end)
                            .find(effect.timestampMs());
                    return found == null ? new TimestampedOffset(-1, -1) : found;
                }));
    }

    /** Responds with the offset, or with the start of the first batch below it that the cut withholds. */
    void answer(Effect.AnswerOffset effect, OffsetReply reply, ReaderCut cut) {
        Runnable answer = () ->
                atVisibleEnd(cut, effect.offset(), effect.leaderEpoch(), reply, end -> new TimestampedOffset(-1, end));
        if (isSearchCold(cut, effect.offset())) {
            coldReads.submit(reply, answer);
        } else {
            answer.run();
        }
    }

    @FunctionalInterface
    private interface Lookup {
        TimestampedOffset below(long endOffset) throws IOException;
    }

    private void atVisibleEnd(ReaderCut cut, long upperOffset, int leaderEpoch, OffsetReply reply, Lookup lookup) {
        TimestampedOffset found;
        try {
            VisibleEnd.End end = visibleEnd.find(cut, upperOffset);
            found = end.isExact() ? MappedReads.get(() -> lookup.below(end.offset())) : null;
        } catch (IOException | RuntimeException fault) {
            faults.refuse(fault, reply, leaderEpoch);
            return;
        }
        if (found == null) {
            reply.rejected(faults.rejection(ReplicaError.OFFSET_NOT_AVAILABLE, leaderEpoch));
        } else {
            reply.found(found.offset(), found.timestampMs(), leaderEpoch);
        }
    }

    /** An end that readers can reach, for monitoring. A search that needs the disk runs on a log thread, for a later call. */
    long reachableEnd(ReaderCut cut, long upperOffset) {
        if (!isSearchCold(cut, upperOffset)) {
            search(cut, upperOffset);
        } else if (searching.compareAndSet(false, true)) {
            logThreads.execute(() -> {
                search(cut, upperOffset);
                searching.set(false);
            });
        }
        return visibleEnd.known(cut, upperOffset).offset();
    }

    private void search(ReaderCut cut, long upperOffset) {
        try {
            visibleEnd.find(cut, upperOffset);
        } catch (IOException | RuntimeException fault) {
            // Fetches and the scrubber report a log that cannot be read.
            LOG.debug("Failed to search a log for its first withheld batch", fault);
        }
    }
}
