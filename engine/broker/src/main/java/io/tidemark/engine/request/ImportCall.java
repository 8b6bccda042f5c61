// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.ImportInput;
import io.tidemark.engine.replication.ReplicaError;
import io.tidemark.engine.runtime.HostInput;
import io.tidemark.engine.runtime.ProduceReply;
import io.tidemark.engine.runtime.ProducerQuota;
import io.tidemark.engine.runtime.Rejection;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.StampedBatch;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ImportRequest;
import io.tidemark.v1.ImportResponse;
import io.tidemark.v1.TopicState;
import io.tidemark.wire.BatchErrors;
import io.tidemark.wire.FieldBytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/** One import in flight: takes memory, validates, submits to the shard and builds the response. */
final class ImportCall implements ProduceReply {
    /** An estimate of the heap for a batch's view, stamp and effect. */
    private static final int BATCH_OVERHEAD_BYTES = 224;

    private static final int REORDER_MS = 1_000;
    private static final String NO_MEMORY = "the memory for unacknowledged writes is used up; retry with back-off";

    private final DataPath path;
    private final TopicAccess topics;
    private final PartitionKey key;
    private final MemoryPool.Lease lease;
    private final Consumer<ImportResponse> answer;

    ImportCall(DataPath path, PartitionKey key, RequestContext context, Consumer<ImportResponse> answer) {
        this.path = path;
        this.topics = path.topics().seenBy(context);
        this.key = key;
        this.lease = path.lease(path.memory().produce(), context);
        this.answer = answer;
    }

    /** {@code batchMaxBytes} limits a batch both as it is stored and decompressed. */
    void start(ImportRequest request, ImportDeletion deletion, Executor validation, int batchMaxBytes) {
        ByteBuffer batches = FieldBytes.inPlace(request.getBatches());
        int count = Math.max(ImportLayout.count(batches), request.getArrivalTimesMsCount());
        if (request.getTimeoutMs() < 0 || request.getTimeoutMs() > ProduceRequests.TIMEOUT_LIMIT_MS) {
            refuse(Refusal.invalid("timeout_ms must be 0 to " + ProduceRequests.TIMEOUT_LIMIT_MS));
        } else if (count > ImportLayout.BATCHES_MAX) {
            refuse(Refusal.invalid("an import may have at most " + ImportLayout.BATCHES_MAX + " batches; split it"));
        } else if (holdOrRefuse(request, count)) {
            try {
                validation.execute(() -> validate(request, deletion, batches, batchMaxBytes));
            } catch (RejectedExecutionException stopping) {
                refuse(Refusal.overloaded("the node is shutting down"));
            }
        }
    }

    void awaitSealedEnd(int leaderEpoch, int timeoutMs) {
        submit((host, nowMs) -> host.importBatches(
                this,
                token -> new ImportInput.SealedEnd(token, OptionalInt.of(leaderEpoch), nowMs + timeoutMs),
                nowMs));
    }

    private boolean holdOrRefuse(ImportRequest request, long batches) {
        boolean held = lease.tryHold(
                retainedBytes(request) + batches * BATCH_OVERHEAD_BYTES + ProduceRequests.WRITE_OVERHEAD_BYTES);
        if (!held) {
            refuse(path.overloaded(lease, DataPath.PRODUCE_MEMORY, NO_MEMORY));
        }
        return held;
    }

    /** A parsed request keeps its whole message alive, which repeated fields can make larger than its content. */
    @SuppressWarnings("ByteBufferBackingArray")
    private static long retainedBytes(ImportRequest request) {
        return Math.max(
                request.getSerializedSize(),
                FieldBytes.inPlace(request.getTopicId()).array().length);
    }

    private void validate(ImportRequest request, ImportDeletion deletion, ByteBuffer batches, int batchMaxBytes) {
        long requestBytes = lease.bytes();
        List<StampedBatch> run;
        try {
            run = ImportLayout.of(request, batches, batchMaxBytes, this::reserve);
        } catch (RejectedExecutionException noMemory) {
            refuse(path.overloaded(NO_MEMORY));
            return;
        } catch (CorruptBatchException invalid) {
            refuse(new Refusal(
                    BatchErrors.errorCode(invalid.fault().kind()),
                    invalid.fault().message()));
            return;
        } catch (RuntimeException | LinkageError failure) {
            refuse(new Refusal(
                    ErrorCode.ERROR_CODE_UNKNOWN_SERVER_ERROR, "failed to validate the batches: " + failure));
            return;
        }
        // Of the memory for clipping, only the result remains.
        lease.shrinkTo(requestBytes + (run.isEmpty() ? 0 : run.get(0).batch().remaining()));
        if (holdOrRefuse(request, run.size())) {
            submit((host, nowMs) -> {
                Refusal denied = deletion.authorize(host);
                IntConsumer importing =
                        limit -> host.importBatches(this, token -> toInput(token, request, run, limit, nowMs), nowMs);
                if (denied != null) {
                    refuse(denied);
                } else if (keepsProducers()) {
                    ProducerQuota quota = path.directory().shardFor(key).producerQuota();
                    quota.copy(host, path.memory().limits(), nowMs, importing);
                } else {
                    importing.accept(0);
                }
            });
        }
    }

    private void reserve(long moreBytes) {
        if (!lease.tryHold(lease.bytes() + moreBytes)) {
            throw new RejectedExecutionException(NO_MEMORY);
        }
    }

    /** The producers of a mirror's source may continue here. Those of a backup do not. */
    private boolean keepsProducers() {
        ClusterImage image = path.image().get();
        TopicImage topic = image.topics().get(key.topicId());
        return topic != null && topic.state() == TopicState.TOPIC_STATE_MIRROR;
    }

    private static ImportInput toInput(
            long token, ImportRequest request, List<StampedBatch> run, int producerLimit, long nowMs) {
        int timeoutMs = request.getTimeoutMs() == 0 ? ProduceRequests.DEFAULT_TIMEOUT_MS : request.getTimeoutMs();
        return new ImportInput.Append(
                token,
                request.getOwner(),
                request.hasLeaderEpoch() ? OptionalInt.of(request.getLeaderEpoch()) : OptionalInt.empty(),
                request.hasExpectedEndOffset() ? OptionalLong.of(request.getExpectedEndOffset()) : OptionalLong.empty(),
                run,
                request.getLogStartOffset(),
                request.getCompleteUntilMs(),
                request.getPipelined() ? nowMs + Math.min(REORDER_MS, timeoutMs) : nowMs,
                nowMs + timeoutMs,
                producerLimit);
    }

    private void submit(HostInput input) {
        if (!path.directory().shardFor(key).submit(key, this, input)) {
            refuse(path.overloaded(DataPath.SHARD_FULL));
        }
    }

    @Override
    public void completed(Effect.CompleteProduce result) {
        finish(ImportResponse.newBuilder()
                .setEndOffset(result.baseOffset())
                .setLogStartOffset(result.logStartOffset()));
    }

    @Override
    public void rejected(Rejection rejection) {
        ErrorCode error = ErrorCodes.of(rejection.error());
        ImportResponse.Builder response = failure(new Refusal(error, ErrorCodes.describe(error, rejection.appended())));
        if (rejection.error() == ReplicaError.UNEXPECTED_LOG_END) {
            response.setEndOffset(rejection.logEndOffset())
                    .setErrorMessage("the log ends at offset " + rejection.logEndOffset()
                            + ", not at the expected one; resume from there");
        }
        finish(response.setLogStartOffset(rejection.logStartOffset())
                .setAppended(rejection.appended())
                .setCurrentLeader(topics.leaderOf(key)));
    }

    static ImportResponse.Builder failure(Refusal refusal) {
        return ImportResponse.newBuilder()
                .setError(refusal.error())
                .setErrorMessage(refusal.message())
                .setEndOffset(-1)
                .setLogStartOffset(-1);
    }

    private void refuse(Refusal refusal) {
        finish(failure(refusal));
    }

    private void finish(ImportResponse.Builder response) {
        lease.release();
        answer.accept(response.build());
    }
}
