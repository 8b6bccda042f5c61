// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.tidemark.engine.log.LogRepair;
import io.tidemark.engine.log.LogRepair.Copy;
import io.tidemark.engine.log.LogRepair.Range;
import io.tidemark.engine.log.LogRepair.Stamped;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.WireIds;
import io.tidemark.engine.runtime.replica.LogRepairs;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.ReadCopyRequest;
import io.tidemark.v1.ReadCopyResponse;
import io.tidemark.v1.ReplicaServiceGrpc;
import io.tidemark.v1.StampedBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Both ends of the call with which a corrupt replica reads the batches of another. */
final class ReplicaCopies {
    private static final long TIMEOUT_SECONDS = 30;

    private ReplicaCopies() {}

    /** Blocks. Empty if the broker did not respond, or cannot read its log now. */
    static Optional<Copy> ask(ManagedChannel channel, PartitionKey key, Range range) {
        ReadCopyRequest request = ReadCopyRequest.newBuilder()
                .setTopicId(WireIds.toWire(key.topicId()))
                .setPartition(key.partition())
                .setFromOffset(range.fromOffset())
                .setToOffset(range.toOffset())
                .build();
        channel.resetConnectBackoff();
        try {
            ReadCopyResponse response = ReplicaServiceGrpc.newBlockingStub(channel)
                    .withMaxInboundMessageSize(2 * LogRepair.MAX_BYTES)
                    .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .readCopy(request);
            List<Stamped> batches = response.getBatchesList().stream()
                    .map(each -> new Stamped(ByteBuffer.wrap(each.getBatch().toByteArray()), each.getArrivalStamp()))
                    .toList();
            return response.getWasRead() ? Optional.of(new Copy(response.getIntact(), batches)) : Optional.empty();
        } catch (StatusRuntimeException failed) {
            return Optional.empty();
        }
    }

    static CompletionStage<ReadCopyResponse> answer(DataPath path, RequestContext context, ReadCopyRequest request) {
        path.authorizer().require(context, Permission.CLUSTER_ACTION, Authorizer.CLUSTER);
        UUID topicId = WireIds.fromWire(request.getTopicId());
        if (topicId == null) {
            return CompletableFuture.completedFuture(ReadCopyResponse.getDefaultInstance());
        }
        return path.directory()
                .part(LogRepairs.class)
                .read(
                        new PartitionKey(topicId, request.getPartition()),
                        new Range(request.getFromOffset(), request.getToOffset()))
                .thenApply(copy -> copy.map(ReplicaCopies::toWire).orElse(ReadCopyResponse.getDefaultInstance()));
    }

    private static ReadCopyResponse toWire(Copy copy) {
        ReadCopyResponse.Builder response =
                ReadCopyResponse.newBuilder().setWasRead(true).setIntact(copy.isIntact());
        for (Stamped each : copy.batches()) {
            response.addBatches(StampedBatch.newBuilder()
                    .setBatch(ByteString.copyFrom(each.batch().duplicate()))
                    .setArrivalStamp(each.stamp()));
        }
        return response.build();
    }
}
