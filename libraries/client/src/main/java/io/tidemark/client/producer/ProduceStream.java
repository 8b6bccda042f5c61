// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.v1.Acks;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceServiceGrpc;
import io.tidemark.v1.ProduceStreamRequest;
import io.tidemark.v1.ProduceStreamResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One stream of writes to one broker. The sender thread sends and keeps the open attempts; the listener receives its
 * events on transport threads.
 */
final class ProduceStream implements ClientResponseObserver<ProduceStreamRequest, ProduceStreamResponse> {
    /**
     * The bytes that may be queued in the transport. With less, each typical batch would wait for a round trip to the
     * network thread. The partitions' unacknowledged batches bound the total.
     */
    private static final int READY_THRESHOLD_BYTES = 1 << 20;

    /** Batches share a message up to this size. The broker starts on the first only when it has received them all. */
    private static final int SHARED_MESSAGE_BYTES = 1 << 20;

    final long streamId;
    final int brokerId;
    final NodeAddress address;
    final ManagedChannel channel;

    private final Listener listener;
    private final Map<Long, Attempt> attempts = new LinkedHashMap<>();
    private @Nullable ClientCallStreamObserver<ProduceStreamRequest> requests;
    private final List<ProduceRequest> unsent = new ArrayList<>();
    private int unsentBytes;
    private int writesMax = 1;
    private long lastSequence;
    private boolean isOpen;

    /** Receives a stream's events. */
    interface Listener {
        void onReady(ProduceStream stream);

        void onReply(ProduceStream stream, ProduceStreamResponse response);

        void onLost(ProduceStream stream, Status status);
    }

    /** An attempt that is not answered. */
    record Attempt(PartitionLane lane, long attemptId, long sentMs) {}

    /** Where a stream leads. */
    record Target(int brokerId, NodeAddress address, ManagedChannel channel) {}

    ProduceStream(long streamId, Target target, Listener listener) {
        this.streamId = streamId;
        this.brokerId = target.brokerId();
        this.address = target.address();
        this.channel = target.channel();
        this.listener = listener;
    }

    void start() {
        ProduceServiceGrpc.newStub(channel)
                .withOnReadyThreshold(READY_THRESHOLD_BYTES)
                .produceStream(this);
    }

    /** The connection is established, so anything sent from now on may have been received. */
    void markOpen() {
        isOpen = true;
    }

    boolean isOpen() {
        return isOpen;
    }

    boolean isWritable() {
        return isOpen && requests != null && requests.isReady();
    }

    /** The batch may wait for {@link #flush}. */
    void send(SendBatch send, PartitionLane lane, ByteString bytes, AckTerms terms, long nowMs) {
        TopicPartition partition = lane.partition();
        ProduceRequest produce = ProduceRequest.newBuilder()
                .setTopic(partition.topic())
                .setTopicId(send.topicId())
                .setPartition(partition.partition())
                .setLeaderEpoch(send.leaderEpoch())
                .setAcks(terms.acks())
                .setTimeoutMs(terms.timeoutMs())
                .setTransactionalId(terms.transactionalId())
                .setBatch(bytes)
                .build();
        if (unsentBytes + bytes.size() > SHARED_MESSAGE_BYTES) {
            flush();
        }
        attempts.put(++lastSequence, new Attempt(lane, send.attemptId(), nowMs));
        unsent.add(produce);
        unsentBytes += bytes.size();
        if (unsent.size() >= writesMax || unsentBytes >= SHARED_MESSAGE_BYTES) {
            flush();
        }
    }

    /** Sends the waiting batches in one message. */
    void flush() {
        if (unsent.isEmpty() || requests == null) {
            return;
        }
        ProduceStreamRequest.Builder message =
                ProduceStreamRequest.newBuilder().setSequence(lastSequence - unsent.size() + 1);
        requests.onNext(
                (unsent.size() == 1 ? message.setProduce(unsent.get(0)) : message.addAllWrites(unsent)).build());
        unsent.clear();
        unsentBytes = 0;
    }

    /** Applies the broker's limit on the writes in one message; 0 changes nothing. */
    void allowWrites(int count) {
        writesMax = count > 0 ? count : writesMax;
    }

    /** What every request of a producer carries. The transactional id is empty for a plain producer. */
    record AckTerms(Acks acks, int timeoutMs, String transactionalId) {
        boolean isTransactional() {
            return !transactionalId.isEmpty();
        }
    }

    /** The attempt that a response belongs to; null if it has already completed. */
    @Nullable
    Attempt take(long sequence) {
        return attempts.remove(sequence);
    }

    /** Attempts that are not answered, oldest first. */
    Collection<Attempt> openAttempts() {
        return attempts.values();
    }

    /** Batches that wait for {@link #flush} stay open attempts, and are retried when the stream is reported lost. */
    void cancel(String reason) {
        unsent.clear();
        unsentBytes = 0;
        if (requests != null) {
            requests.cancel(reason, null);
        }
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<ProduceStreamRequest> stream) {
        requests = stream;
        stream.setOnReadyHandler(() -> listener.onReady(this));
    }

    @Override
    public void onNext(ProduceStreamResponse response) {
        listener.onReply(this, response);
    }

    @Override
    public void onError(Throwable failure) {
        listener.onLost(this, Status.fromThrowable(failure));
    }

    @Override
    public void onCompleted() {
        listener.onLost(this, Status.UNAVAILABLE.withDescription("the broker ended the stream"));
    }
}
