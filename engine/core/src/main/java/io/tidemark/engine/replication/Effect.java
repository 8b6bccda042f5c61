// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import io.tidemark.record.ArrivalStamp;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Something the core asks its host to do. Effects are carried out in the order emitted; results come back only as new
 * inputs, never from within an effect.
 */
public sealed interface Effect {
    /** Calls the handler's method for this kind of effect. */
    void dispatch(EffectHandler handler);

    /**
     * Append {@code batch} as it is; the host responds with {@code onAppended}, {@code
     * onAppendRefused} or {@code onLogFailed}.
     *
     * @param baseOffset offset of its first record, set in the batch already
     * @param endOffset offset after its last record
     * @param previousEndOffset log end offset before it
     * @param batch one whole batch
     * @param stamp its {@link ArrivalStamp}
     */
    record AppendBatch(long baseOffset, long endOffset, long previousEndOffset, ByteBuffer batch, long stamp)
            implements Effect {

        @Override
        public void dispatch(EffectHandler handler) {
            handler.appendBatch(this);
        }
    }

    /** Record that {@code leaderEpoch} starts at the log end; the host responds only on failure. */
    record AppendEpoch(int leaderEpoch) implements Effect {
        @Override
        public void dispatch(EffectHandler handler) {
            handler.appendEpoch(this);
        }
    }

    /**
     * Truncate the log to {@code endOffset}; the host responds with {@code onTruncated} or {@code onLogFailed}.
     *
     * @param lostMarkers where an unclean election has taken back markers. If compaction has used one, the host empties the log.
     */
    record TruncateLog(long endOffset, int leaderEpoch, List<MarkerRuns.Run> lostMarkers) implements Effect {
        /** Without lost markers. */
        public TruncateLog(long endOffset, int leaderEpoch) {
            this(endOffset, leaderEpoch, List.of());
        }

        @Override
        public void dispatch(EffectHandler handler) {
            handler.truncateLog(this);
        }
    }

    /**
     * Reset the log to be empty at {@code offset}; the host responds with {@code onTruncated}.
     *
     * @param producers the producer state below the offset, ordered by last write; null if unknown
     */
    record RestartLog(long offset, @Nullable List<ProducerStates.Snapshot> producers) implements Effect {
        @Override
        public void dispatch(EffectHandler handler) {
            handler.restartLog(this);
        }
    }

    /** Raise the log start offset; the host responds only on failure. */
    record TrimLog(long logStartOffset) implements Effect {
        @Override
        public void dispatch(EffectHandler handler) {
            handler.trimLog(this);
        }
    }

    /** Fsync the log start, and the log at least up to {@code endOffset}; the host responds with {@code onFlushed}. */
    record FlushLog(long endOffset) implements Effect {
        @Override
        public void dispatch(EffectHandler handler) {
            handler.flushLog(this);
        }
    }

    /**
     * Read the log and answer a fetch, of a consumer or a follower, with what was read. All limits were captured when
     * the effect was emitted.
     *
     * @param replyToken identifies the request to respond to
     * @param fetchOffset first offset wanted
     * @param maxBytes bound of the read
     * @param upperOffset read only batches that end at or below it
     * @param arrivalFloorMs the floor that a follower adopts; 0 for none
     * @param completeUntilMs every batch from the high watermark on has a later arrival time; 0 if unknown
     * @param sealed whether the log end is final
     * @param lastStableOffset every transaction that begins below it has ended
     * @param requestedStartOffset for a transfer, the highest log start that retention or a trim has asked of this replica; else 0
     */
    record ServeFetch(
            long replyToken,
            long fetchOffset,
            int maxBytes,
            long upperOffset,
            int leaderEpoch,
            long highWatermark,
            long logStartOffset,
            long logEndOffset,
            long arrivalFloorMs,
            long completeUntilMs,
            boolean sealed,
            long lastStableOffset,
            long requestedStartOffset)
            implements Effect {
        /** A read that vouches for no deletion. */
        public ServeFetch(
                long replyToken,
                long fetchOffset,
                int maxBytes,
                long upperOffset,
                int leaderEpoch,
                long highWatermark,
                long logStartOffset,
                long logEndOffset,
                long arrivalFloorMs,
                long completeUntilMs,
                boolean sealed,
                long lastStableOffset) {
            this(
                    replyToken,
                    fetchOffset,
                    maxBytes,
                    upperOffset,
                    leaderEpoch,
                    highWatermark,
                    logStartOffset,
                    logEndOffset,
                    arrivalFloorMs,
                    completeUntilMs,
                    sealed,
                    lastStableOffset,
                    0);
        }

        @Override
        public void dispatch(EffectHandler handler) {
            handler.serveFetch(this);
        }
    }

    /** Respond to a fetch with the point where the fetcher's log diverges from the leader's. */
    record AnswerDiverging(long replyToken, int leaderEpoch, int divergingEpoch, long divergingEndOffset)
            implements Effect {
        @Override
        public void dispatch(EffectHandler handler) {
            handler.answerDiverging(this);
        }
    }

    /**
     * Respond to a follower that cannot continue from its position. The response has the offset to reset its log to,
     * and the producer state below that offset (guard G41), since the follower never sees those batches.
     *
     * @param restartOffset the leader's log start, or the follower's own if it only needs the producer state
     * @param parts whether the fetch offset is in range but no epoch is left to find the divergence point with
     */
    record AnswerOutOfRange(
            long replyToken, int leaderEpoch, long restartOffset, long logStartOffset, long logEndOffset, boolean parts)
            implements Effect {
        /** The error for the follower; null if it gets a divergence point instead. */
        public @Nullable ReplicaError error() {
            return parts ? null : ReplicaError.OFFSET_OUT_OF_RANGE;
        }

        /** The divergence point; null if the offset is out of range. */
        public FetchReply.@Nullable Diverging diverging() {
            return parts ? new FetchReply.Diverging(FetchReply.Diverging.UNKNOWN, restartOffset) : null;
        }

        @Override
        public void dispatch(EffectHandler handler) {
            handler.answerOutOfRange(this);
        }
    }

    /** Answer a consumer's fetch with the replica near it that it should read from (KIP-392). */
    record RedirectRead(long replyToken, int replica, int leaderEpoch) implements Effect {
        @Override
        public void dispatch(EffectHandler handler) {
            handler.redirectRead(this);
        }
    }

    /** Answer a look-up of an offset. */
    record AnswerOffset(long replyToken, long offset, int leaderEpoch) implements Effect {
        @Override
        public void dispatch(EffectHandler handler) {
            handler.answerOffset(this);
        }
    }

    /** Look the time up in the log below {@code upperOffset} and answer. */
    record LookUpTime(long replyToken, long timestampMs, long upperOffset, int leaderEpoch) implements Effect {
        /** The {@code timestampMs} that stands for the largest timestamp in the log. */
        public static final long LARGEST = Long.MIN_VALUE;

        @Override
        public void dispatch(EffectHandler handler) {
            handler.lookUpTime(this);
        }
    }

    /**
     * Answer a produce request with success.
     *
     * @param baseOffset offset of the batch's first record
     * @param replicaCount replicas known to hold the batch, the leader included; 0 for acks=0
     * @param flushed whether each of those flushed it
     * @param duplicate whether the batch was there before
     */
    record CompleteProduce(
            long replyToken, long baseOffset, long logStartOffset, int replicaCount, boolean flushed, boolean duplicate)
            implements Effect {
        @Override
        public void dispatch(EffectHandler handler) {
            handler.completeProduce(this);
        }
    }

    /**
     * Answer any request with an error.
     *
     * @param appended for produce: whether the batch is in the log although the answer is an error
     * @param leader the leader's broker id as known; -1 when there is none
     */
    record RejectRequest(
            long replyToken,
            ReplicaError error,
            boolean appended,
            int leader,
            int leaderEpoch,
            long logStartOffset,
            long logEndOffset)
            implements Effect {
        @Override
        public void dispatch(EffectHandler handler) {
            handler.rejectRequest(this);
        }
    }

    /**
     * Fetch from the leader; the host responds with {@code onFetchReply} or {@code onFetchFailed}. A new fetch replaces
     * an older one that is still open.
     *
     * @param flushedOffset end of what this replica has flushed
     * @param lastFetchedEpoch latest leader epoch in the log; empty only for an empty log
     * @param wantsProducers whether it asks for the producer state below the fetch offset instead of records
     * @param hasReaders whether consumers wait here for the high watermark to move
     * @param arrivalFloorMs as leader, this replica would assign only later arrival times
     */
    record SendFetch(
            long fetchId,
            int leader,
            int leaderEpoch,
            long fetchOffset,
            long flushedOffset,
            OptionalInt lastFetchedEpoch,
            long logStartOffset,
            long highWatermark,
            boolean wantsProducers,
            boolean hasReaders,
            long arrivalFloorMs)
            implements Effect {

        @Override
        public void dispatch(EffectHandler handler) {
            handler.sendFetch(this);
        }
    }

    /** Stop fetching: the partition has no leader or this replica leads now. Open fetches are dropped. */
    record StopFetching() implements Effect {
        @Override
        public void dispatch(EffectHandler handler) {
            handler.stopFetching(this);
        }
    }

    /**
     * Propose a new ISR to the controller; the host responds with {@code onIsrDecision}.
     *
     * @param newIsr the members, each with the broker epoch that this leader knows
     * @param unflushed whether committed records may still be missing from disks (R59); any other proposal confirms the log
     */
    record ProposeIsr(long proposalId, int leaderEpoch, int partitionEpoch, List<ReplicaLife> newIsr, boolean unflushed)
            implements Effect {
        @Override
        public void dispatch(EffectHandler handler) {
            handler.proposeIsr(this);
        }
    }

    /** Ask a transaction's coordinator for a grant; the host responds with {@link PartitionReplica#onGrant}. */
    record RequestGrant(
            long requestId,
            long producerId,
            short producerEpoch,
            ProduceInput.Transaction transaction,
            GrantPosition position)
            implements Effect {

        @Override
        public void dispatch(EffectHandler handler) {
            handler.requestGrant(this);
        }
    }

    /** The high watermark moved: remember it as a hint and wake what waits on it. */
    record PublishHighWatermark(long highWatermark) implements Effect {
        @Override
        public void dispatch(EffectHandler handler) {
            handler.publishHighWatermark(this);
        }
    }

    /**
     * Ask the controller to elect another leader, because this one's disk has stalled. This replica leads until the
     * metadata changes.
     */
    record GiveUpLeadership(int leaderEpoch, String reason) implements Effect {
        @Override
        public void dispatch(EffectHandler handler) {
            handler.giveUpLeadership(this);
        }
    }

    /** Take this partition offline; every later request is rejected with {@code LOG_OFFLINE}. */
    record TakeOffline(String reason) implements Effect {
        @Override
        public void dispatch(EffectHandler handler) {
            handler.takeOffline(this);
        }
    }

    /** Log a state change as one human-readable line that includes the epochs. */
    record Announce(String line) implements Effect {
        @Override
        public void dispatch(EffectHandler handler) {
            handler.announce(this);
        }
    }
}
