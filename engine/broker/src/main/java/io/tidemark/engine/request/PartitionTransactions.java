// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.MarkerInput;
import io.tidemark.engine.replication.OpenTransaction;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.runtime.LedPartitions;
import io.tidemark.engine.runtime.PartitionDirectory;
import io.tidemark.engine.runtime.PartitionShard;
import io.tidemark.engine.runtime.ProduceReply;
import io.tidemark.engine.runtime.Rejection;
import io.tidemark.engine.runtime.coordinator.SentMarkers;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.TransactionMarker;
import io.tidemark.v1.ErrorCode;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * What transaction coordinators ask of this broker's partitions. The caller authorizes. Nothing is refused for memory or a full
 * queue, so that a transaction can always end. Thread-safe.
 */
public final class PartitionTransactions implements LedPartitions {
    private final PartitionDirectory directory;
    private final MemoryLimits limits;

    /** Holds no state of its own. */
    public PartitionTransactions(PartitionDirectory directory) {
        this(directory, MemoryLimits.ofJvm());
    }

    PartitionTransactions(PartitionDirectory directory, MemoryLimits limits) {
        this.directory = directory;
        this.limits = limits;
    }

    /**
     * Writes a marker, unless the producer has one with the same or a higher number.
     *
     * @param answer called once on the partition's shard: with {@code ERROR_CODE_UNSPECIFIED} when the marker is committed, or
     *     with an error after which the marker has to be sent again, to the current leader
     */
    public void writeMarker(
            PartitionKey key,
            TransactionMarker marker,
            OptionalInt leaderEpoch,
            int timeoutMs,
            Consumer<ErrorCode> answer) {
        writeMarker(key, marker, leaderEpoch, 0, timeoutMs, answer);
    }

    public void writeMarker(
            PartitionKey key,
            TransactionMarker marker,
            OptionalInt leaderEpoch,
            long floorOffset,
            int timeoutMs,
            Consumer<ErrorCode> answer) {
        write(key, new Asked(marker, leaderEpoch, floorOffset, false), timeoutMs, answer);
    }

    @Override
    public void writeMarker(
            PartitionKey key, io.tidemark.v1.TransactionMarker sent, int timeoutMs, Consumer<ErrorCode> answer) {
        Asked asked = new Asked(
                SentMarkers.stored(sent), SentMarkers.leaderEpoch(sent), sent.getFloorOffset(), sent.getKeepsEpoch());
        write(key, asked, timeoutMs, answer);
    }

    private record Asked(TransactionMarker marker, OptionalInt leaderEpoch, long floorOffset, boolean keepsEpoch) {
        MarkerInput input(long replyToken, long deadlineMs, boolean hasRoom) {
            return new MarkerInput(replyToken, marker, leaderEpoch, deadlineMs, hasRoom, floorOffset, keepsEpoch);
        }
    }

    private void write(PartitionKey key, Asked asked, int timeoutMs, Consumer<ErrorCode> answer) {
        ProduceReply reply = new ProduceReply() {
            @Override
            public void completed(Effect.CompleteProduce result) {
                answer.accept(ErrorCode.ERROR_CODE_UNSPECIFIED);
            }

            @Override
            public void rejected(Rejection rejection) {
                answer.accept(ErrorCodes.of(rejection.error()));
            }
        };
        PartitionShard shard = directory.shardFor(key);
        shard.deliver(key, reply, (host, nowMs) -> {
            boolean hasRoom =
                    shard.producerQuota().admitsMarker(host, asked.marker().producerId(), limits, nowMs);
            host.writeMarker(reply, token -> asked.input(token, nowMs + timeoutMs, hasRoom), nowMs);
        });
    }

    /** The open transactions, oldest first, of the partitions that this broker leads and that have any. */
    @Override
    public CompletableFuture<Map<PartitionKey, List<OpenTransaction>>> open() {
        Map<PartitionKey, List<OpenTransaction>> found = Collections.synchronizedMap(new TreeMap<>());
        return directory
                .visitAll((host, nowMs) -> {
                    List<OpenTransaction> open = host.replica().transactions().open();
                    if (!open.isEmpty() && host.state().role() == ReplicaState.Role.LEADER) {
                        found.put(host.key(), open);
                    }
                })
                .thenApply(done -> found);
    }
}
