// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer;

import io.grpc.MethodDescriptor;
import io.tidemark.client.metadata.CallFault;
import io.tidemark.client.metadata.Lane;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.metadata.UnaryCall;
import io.tidemark.client.transfer.ReadResult.Status;
import io.tidemark.record.Batches;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.Crc;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchPartition;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchServiceGrpc;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.wire.AliasingMarshaller;
import io.tidemark.wire.FieldBytes;
import io.tidemark.wire.RetractedSpans;
import io.tidemark.wire.TransferReads;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Sends single fetches and classifies their outcomes. Thread-safe. */
final class RawFetches {
    private static final MethodDescriptor<FetchRequest, FetchResponse> FETCH =
            AliasingMarshaller.aliasing(FetchServiceGrpc.getFetchMethod());
    private static final int MISSING_MAX = 100_000;

    private final Routes routes;
    private final int requestTimeoutMs;
    private final boolean isStored;
    private final Map<TransferPartition, Long> missingSinceMs = new ConcurrentHashMap<>();
    private final Map<TransferPartition, Long> misroutedSinceMs = new ConcurrentHashMap<>();

    RawFetches(Routes routes, int requestTimeoutMs) {
        this(routes, requestTimeoutMs, false);
    }

    /** Fetches that also return markers and aborted records. */
    RawFetches stored() {
        return new RawFetches(routes, requestTimeoutMs, true);
    }

    private RawFetches(Routes routes, int requestTimeoutMs, boolean isStored) {
        this.routes = routes;
        this.requestTimeoutMs = requestTimeoutMs;
        this.isStored = isStored;
    }

    /** A broker to fetch from; its address is null for the partitions without a known leader. */
    record Leader(@Nullable NodeAddress address) {}

    Map<Leader, List<ReadPosition>> byLeader(List<ReadPosition> positions) {
        Map<Leader, List<ReadPosition>> groups = new LinkedHashMap<>();
        for (ReadPosition position : positions) {
            Leader leader = new Leader(routes.leaderOf(position.partition()).orElse(null));
            groups.computeIfAbsent(leader, unused -> new ArrayList<>()).add(position);
        }
        return groups;
    }

    LeaderFetch start(Leader leader, List<ReadPosition> positions, ReadLimits limits) {
        NodeAddress node = leader.address();
        if (node == null) {
            return new LeaderFetch(
                    positions,
                    CompletableFuture.completedFuture(positions.stream()
                            .map(from -> failed(from, routes.noLeader(from.partition()), ""))
                            .toList()));
        }
        FetchRequest.Builder request = FetchRequest.newBuilder()
                .setTransfer(true)
                .setRawBatches(isStored)
                .setKnowsRetractions(true)
                .setRetractionFormat(RetractedSpans.FORMAT)
                .setMaxWaitMs(limits.maxWaitMs())
                .setMaxBytes(limits.maxBytes());
        positions.forEach(from -> request.addPartitions(toWire(from).setMaxBytes(limits.partitionMaxBytes())));
        CompletableFuture<FetchResponse> call =
                routes.call(node, Lane.FETCH, FETCH, request.build(), (long) limits.maxWaitMs() + requestTimeoutMs);
        return new LeaderFetch(
                positions,
                call.thenApply(response -> IntStream.range(0, positions.size())
                                .mapToObj(i -> resultOf(positions.get(i), response.getPartitions(i))
                                        .servedBy(UnaryCall.connectionOf(call)))
                                .toList())
                        .exceptionally(failure -> positions.stream()
                                .map(from -> failed(from, CallFault.of(failure), node + " "))
                                .toList()));
    }

    private FetchPartition.Builder toWire(ReadPosition from) {
        TransferPartition partition = from.partition();
        FetchPartition.Builder wanted = TransferReads.at(from.offset(), from.lastEpoch(), from.copiedAt())
                .setTopic(partition.topic())
                .setTopicId(partition.topicId())
                .setPartition(partition.partition())
                .setOwner(partition.owner());
        routes.leaderEpochOf(partition).ifPresent(wanted::setCurrentLeaderEpoch);
        return wanted;
    }

    private ReadResult failed(ReadPosition from, CallFault fault, String prefix) {
        return ReadResult.error(statusOf(from.partition(), fault.code()), from, fault.code(), prefix + fault.message());
    }

    private ReadResult resultOf(ReadPosition from, FetchedPartition response) {
        if (response.getError() != ErrorCode.ERROR_CODE_UNSPECIFIED) {
            return new ReadResult(statusOf(from.partition(), response.getError()), from, from, response);
        }
        missingSinceMs.remove(from.partition());
        misroutedSinceMs.remove(from.partition());
        if (response.hasDivergingEpoch()) {
            return new ReadResult(Status.DIVERGED, from, from, response);
        }
        if (!response.hasTransfer()) {
            return ReadResult.error(
                    Status.FAILED,
                    from,
                    ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL,
                    "the leader runs a version without arrival times; upgrade the cluster");
        }
        try {
            List<ByteBuffer> batches = Batches.split(FieldBytes.inPlace(response.getBatches()));
            batches.forEach(Crc::requireMatch);
            if (batches.isEmpty()) {
                return new ReadResult(Status.OK, from, from, response);
            }
            ByteBuffer last = batches.get(batches.size() - 1);
            return new ReadResult(
                    Status.OK,
                    from,
                    new ReadPosition(from.partition(), RecordBatch.endOffset(last), RecordBatch.leaderEpoch(last)),
                    response);
        } catch (CorruptBatchException corrupt) {
            return ReadResult.error(
                    Status.RETRY,
                    from,
                    ErrorCode.ERROR_CODE_CORRUPT_BATCH,
                    corrupt.fault().message());
        }
    }

    private Status statusOf(TransferPartition partition, ErrorCode error) {
        forgetIfMisrouted(partition, error);
        routes.refresh(partition);
        if (Routes.isMissingTopic(error)) {
            return isGone(partition) ? Status.TOPIC_GONE : Status.RETRY;
        }
        missingSinceMs.remove(partition);
        if (error == ErrorCode.ERROR_CODE_OFFSET_OUT_OF_RANGE) {
            return Status.OUT_OF_RANGE;
        }
        return Routes.isTransient(error) ? Status.RETRY : Status.FAILED;
    }

    /** Cached leaders never return to a lower epoch, but a cluster that was restarted from older disks does. */
    private void forgetIfMisrouted(TransferPartition partition, ErrorCode error) {
        if (misroutedSinceMs.size() > MISSING_MAX) {
            misroutedSinceMs.clear();
        }
        long nowMs = MonotonicClock.nowMs();
        if (Routes.isTransient(error)
                && nowMs - misroutedSinceMs.computeIfAbsent(partition, unused -> nowMs) >= Routes.METADATA_LAG_MS) {
            misroutedSinceMs.keySet().removeIf(other -> other.topic().equals(partition.topic()));
            routes.forget(partition);
        }
    }

    /** A restarting broker knows no topics, so the cluster's metadata has to agree. */
    private boolean isGone(TransferPartition partition) {
        if (missingSinceMs.size() > MISSING_MAX) {
            missingSinceMs.clear();
        }
        long nowMs = MonotonicClock.nowMs();
        long sinceMs = missingSinceMs.computeIfAbsent(partition, unused -> nowMs);
        return nowMs - sinceMs >= Routes.METADATA_LAG_MS
                && routes.leaderEpochOf(partition).isEmpty();
    }
}
