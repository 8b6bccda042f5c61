// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.runtime.ProduceReply;
import io.tidemark.engine.runtime.Rejection;
import io.tidemark.engine.runtime.TransactionGrants;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ProduceResponse;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** Converts the outcome of one in-flight write into its response. */
final class ProduceCall implements ProduceReply {
    private final PartitionKey key;
    private final ByteBuffer batch;
    private final TopicAccess topics;
    private final EngineMetrics metrics;
    private final MemoryPool.Lease lease;
    private final Consumer<ProduceResponse> answer;
    private final long startNs = System.nanoTime();
    private long logAppendTimeMs = -1;
    private long originalAppendTimeMs = -1;

    ProduceCall(
            PartitionKey key,
            ByteBuffer batch,
            TopicAccess topics,
            EngineMetrics metrics,
            MemoryPool.Lease lease,
            Consumer<ProduceResponse> answer) {
        this.key = key;
        this.batch = batch;
        this.topics = topics;
        this.metrics = metrics;
        this.lease = lease;
        this.answer = answer;
    }

    /** Returns the memory of a write that has ended, or that no shard has accepted. */
    void release() {
        lease.release();
    }

    /** Runs on the shard, so that timestamps follow the log's order and a batch refused as OVERLOADED can be resubmitted. */
    void stamp(long wallMs) {
        RecordBatch.setLogAppendTime(batch, wallMs);
        logAppendTimeMs = wallMs;
    }

    @Override
    public ByteBuffer batch() {
        return batch;
    }

    @Override
    public void appendedEarlier(long timeMs) {
        originalAppendTimeMs = timeMs;
    }

    @Override
    public void completed(Effect.CompleteProduce result) {
        ProduceResponse.Builder response = ProduceResponse.newBuilder();
        // A batch that waited for a grant was stamped again.
        long ownTimeMs = logAppendTimeMs < 0 ? -1 : RecordBatch.maxTimestampMs(batch);
        long timeMs = result.duplicate() ? originalAppendTimeMs : ownTimeMs;
        if (timeMs >= 0) {
            response.setLogAppendTimeMs(timeMs);
        }
        finish(response.setBaseOffset(result.baseOffset())
                .setLogStartOffset(result.logStartOffset())
                .setReplicaCount(result.replicaCount())
                .setFlushed(result.flushed())
                .setDuplicate(result.duplicate())
                .build());
    }

    @Override
    public void rejected(Rejection rejection) {
        ErrorCode error = ErrorCodes.of(rejection.error());
        finish(ProduceResponse.newBuilder()
                .setError(error)
                .setErrorMessage(ErrorCodes.describe(error, rejection.appended()))
                .setMoving(error == ErrorCode.ERROR_CODE_TOPIC_NOT_WRITABLE
                        && topics.isMoving(key, RecordBatch.isTransactional(batch)))
                .setBaseOffset(-1)
                .setLogStartOffset(rejection.logStartOffset())
                .setAppended(rejection.appended())
                .setCurrentLeader(topics.leaderOf(key))
                .build());
    }

    @Override
    public void notGranted(TransactionGrants.Answer refusal, Rejection rejection) {
        finish(refused(refusal.error(), refusal.message()));
    }

    void tooManyProducers(String cause) {
        metrics.requestOverloaded();
        finish(refused(
                ErrorCode.ERROR_CODE_OVERLOADED,
                cause + "; reuse producers, lower producer.id.expiration.ms or raise the heap"));
    }

    /** Refused before it reached the partition. */
    static ProduceResponse refused(ErrorCode error, String message) {
        return ProduceResponse.newBuilder()
                .setError(error)
                .setErrorMessage(message)
                .setBaseOffset(-1)
                .setLogStartOffset(-1)
                .build();
    }

    private void finish(ProduceResponse response) {
        metrics.produceAnswered(System.nanoTime() - startNs);
        release();
        answer.accept(response);
    }
}
