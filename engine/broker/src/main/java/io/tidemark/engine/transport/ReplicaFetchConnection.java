// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.request.ReplicaWire;
import io.tidemark.engine.request.WireIds;
import io.tidemark.engine.runtime.BrokerIdentity;
import io.tidemark.engine.runtime.PartitionFetch;
import io.tidemark.engine.runtime.ReplicaFetchSender;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.ReplicaFetchRequest;
import io.tidemark.v1.ReplicaFetchResponse;
import io.tidemark.v1.ReplicaFetchedPartition;
import io.tidemark.v1.ReplicaServiceGrpc;
import io.tidemark.wire.AliasingMarshaller;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One stream of fetches, the follower's end. When fetched batches wait for their shards beyond the budget, it reads no further
 * message until the last one is appended, and flow control holds the leader back.
 */
final class ReplicaFetchConnection
        implements ReplicaFetchSender.Stream, ClientResponseObserver<ReplicaFetchRequest, ReplicaFetchResponse> {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaFetchConnection.class);

    private static final MethodDescriptor<ReplicaFetchRequest, ReplicaFetchResponse> REPLICA_FETCH =
            AliasingMarshaller.aliasing(ReplicaServiceGrpc.getReplicaFetchMethod());

    private final BrokerIdentity identity;
    private final ReplicaFetchClient.FetchSettings settings;
    private final ReplicaFetchSender.Listener listener;
    private final MemoryPool pool;
    private final String leader;
    private volatile Predicate<ReplicaFetchResponse> isWrongNode = response -> false;
    private volatile @Nullable ClientCallStreamObserver<ReplicaFetchRequest> out;

    ReplicaFetchConnection(
            BrokerIdentity identity,
            ReplicaFetchClient.FetchSettings settings,
            ReplicaFetchSender.Listener listener,
            MemoryPool pool,
            String leader) {
        this.pool = pool;
        this.leader = leader;
        this.identity = identity;
        this.settings = settings;
        this.listener = listener;
    }

    /** Breaks the stream after a response that passes this test. */
    void breakIf(Predicate<ReplicaFetchResponse> isWrongNode) {
        this.isWrongNode = isWrongNode;
    }

    void start(Channel channel) {
        // beforeStart keeps the stream; the returned observer is the same.
        ClientCalls.asyncBidiStreamingCall(channel.newCall(REPLICA_FETCH, CallOptions.DEFAULT), this);
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<ReplicaFetchRequest> stream) {
        stream.disableAutoRequestWithInitial(1);
        out = stream;
    }

    @Override
    public void send(List<PartitionFetch> fetches, int waits) {
        ReplicaFetchRequest.Builder request = ReplicaFetchRequest.newBuilder()
                .setReplicaId(identity.brokerId())
                .setBrokerEpoch(identity.brokerEpoch())
                .setReplicaSecret(WireIds.toWire(identity.replicaSecret()))
                .setMaxWaitMs(settings.maxWaitMs() * waits);
        fetches.forEach(fetch -> request.addPartitions(ReplicaWire.toWire(fetch, settings.maxBytes())));
        ClientCallStreamObserver<ReplicaFetchRequest> stream = out;
        if (stream == null) {
            return;
        }
        try {
            stream.onNext(request.build());
        } catch (IllegalStateException cancelled) {
            // The channel may be shut down under it at any moment: when the leader has moved, and when the node stops.
            // The listener is notified that the stream has ended. The sending thread also serves other leaders.
            LOG.debug("Dropped fetches: the stream is closed", cancelled);
        }
    }

    @Override
    public void onNext(ReplicaFetchResponse response) {
        long sizeBytes = 0;
        for (ReplicaFetchedPartition answer : response.getPartitionsList()) {
            sizeBytes += answer.getSerializedSize();
        }
        MemoryPool.Lease lease = pool.lease(leader);
        boolean withinBudget = sizeBytes <= pool.shareBytes() && lease.tryHold(sizeBytes);
        Runnable whenConsumed = withinBudget ? lease::release : this::readNext;
        AtomicInteger pending = new AtomicInteger(1);
        Runnable consumed = () -> {
            if (pending.decrementAndGet() == 0) {
                whenConsumed.run();
            }
        };
        try {
            for (ReplicaFetchedPartition answer : response.getPartitionsList()) {
                PartitionKey key = ReplicaWire.keyOf(answer);
                if (key != null) {
                    pending.incrementAndGet();
                    try {
                        listener.onReply(key, ReplicaWire.toReply(answer));
                    } finally {
                        listener.afterReplies(key, consumed);
                    }
                }
            }
        } finally {
            consumed.run();
        }
        if (isWrongNode.test(response)) {
            Objects.requireNonNull(out).cancel("it refuses every fetch, so its name is looked up again", null);
        } else if (withinBudget) {
            readNext();
        }
    }

    private void readNext() {
        Objects.requireNonNull(out).request(1);
    }

    @Override
    public void onError(Throwable failure) {
        Status status = Status.fromThrowable(failure);
        String description = status.getDescription();
        listener.onBroken(description == null ? status.getCode().name() : status.getCode() + ", " + description);
    }

    @Override
    public void onCompleted() {
        listener.onBroken("the leader ended the stream");
    }

    @Override
    public void close() {
        ClientCallStreamObserver<ReplicaFetchRequest> stream = out;
        if (stream != null) {
            stream.cancel("the node is stopping or the leader moved", null);
        }
    }
}
