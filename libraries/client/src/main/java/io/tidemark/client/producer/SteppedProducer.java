// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

import com.google.protobuf.ByteString;
import io.tidemark.client.Outcome;
import io.tidemark.v1.ErrorCode;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Exposes the producer's logic for one partition to the simulator, without threads, buffers or a network. Not
 * thread-safe, and not intended for applications.
 */
public final class SteppedProducer {
    private final ProducerPartition core;
    private final Consumer<ProducerEffect> effects;

    /** Receives the outcomes of batches. */
    public interface Listener {
        /** The batch is in the log, at {@code baseOffset}; -1 if the offset is unknown. */
        void onWritten(long batchId, long baseOffset);

        /** The batch failed permanently. */
        void onFailed(long batchId, ErrorCode error, Outcome outcome);

        /** The cached leader may be stale. */
        void onRefreshLeader();
    }

    /**
     * One attempt to write a batch.
     *
     * @param attemptId names it in its answer
     * @param leaderEpoch leader epoch that it is for
     */
    public record Attempt(
            long batchId, long attemptId, long producerId, short producerEpoch, int baseSequence, int leaderEpoch) {}

    /**
     * Nothing to write yet.
     *
     * @param maxInFlight batches that are open at once
     * @param idempotent whether batches carry sequences
     */
    public SteppedProducer(
            int maxInFlight, boolean idempotent, int retryBackoffMs, int retryBackoffMaxMs, Listener listener) {
        core = new ProducerPartition(new ProducerLimits(maxInFlight, idempotent, retryBackoffMs, retryBackoffMaxMs));
        ProducerEffect.Handler handler = new ListenerHandler(listener);
        effects = effect -> effect.dispatch(handler);
    }

    /** Queues a batch behind all earlier ones. */
    public void onBatch(long batchId, int recordCount, long deadlineMs) {
        core.onBatch(batchId, recordCount, deadlineMs);
    }

    /** Whether a producer id is needed before anything can be sent. */
    public boolean wantsProducerId() {
        return core.wantsProducerId();
    }

    /** Supplies an unused producer id. */
    public void onProducerId(long producerId) {
        core.onProducerId(producerId, (short) 0);
    }

    /** Where to send from now on: the topic's id, 16 bytes, the leader's epoch, and the stream to it, -1 for none. */
    public void onRoute(ByteString topicId, int leaderEpoch, long streamId) {
        core.onRoute(new ProducerRoute(topicId, leaderEpoch, streamId), effects);
    }

    /** The stream broke. */
    public void onStreamLost(long streamId, long nowMs) {
        core.onStreamLost(streamId, "the stream broke", nowMs, effects);
    }

    /** An attempt was answered. */
    public void onReply(long attemptId, ErrorCode error, boolean appended, long baseOffset, long nowMs) {
        core.onReply(
                attemptId, new WriteReply(error, "", appended, new WrittenAt(baseOffset, 0, false)), nowMs, effects);
    }

    /** Time passed. */
    public void onTick(long nowMs) {
        core.onTick(nowMs, effects);
    }

    /** Fails all pending batches. */
    public void failAll(ErrorCode error) {
        core.failAll(error, "", effects);
    }

    /** The next attempt to send now; null when there is none. */
    public @Nullable Attempt nextSend(long nowMs) {
        SendBatch send = core.nextSend(nowMs, effects);
        if (send == null) {
            return null;
        }
        BatchIdentity identity = send.identity();
        return new Attempt(
                send.batchId(),
                send.attemptId(),
                identity.producerId(),
                identity.producerEpoch(),
                identity.baseSequence(),
                send.leaderEpoch());
    }

    /** Whether every batch is settled. */
    public boolean isIdle() {
        return core.isIdle();
    }

    private record ListenerHandler(Listener listener) implements ProducerEffect.Handler {
        @Override
        public void completeBatch(ProducerEffect.CompleteBatch effect) {
            listener.onWritten(effect.batchId(), effect.writtenAt().baseOffset());
        }

        @Override
        public void failBatch(ProducerEffect.FailBatch effect) {
            listener.onFailed(effect.batchId(), effect.error(), effect.outcome());
        }

        @Override
        public void refreshLeader(ProducerEffect.RefreshLeader effect) {
            listener.onRefreshLeader();
        }

        @Override
        public void reportIdentity(ProducerEffect.ReportIdentity effect) {
            // Only for diagnostics.
        }
    }
}
