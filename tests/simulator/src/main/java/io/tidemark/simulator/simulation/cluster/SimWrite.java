// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import com.google.protobuf.UnsafeByteOperations;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.WireIds;
import io.tidemark.v1.Acks;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ProduceResponse;
import java.nio.ByteBuffer;

/** Passes one write to a broker's request layer, and reports its outcome to the oracle. */
public final class SimWrite {
    private final SimBroker broker;
    private final ProduceRequest request;
    private final Answer answer;

    /** Receives the outcome. */
    public interface Answer {
        void is(ErrorCode error, boolean appended, long baseOffset);
    }

    public SimWrite(SimBroker broker, ProduceRequest request, Answer answer) {
        this.broker = broker;
        this.request = request;
        this.answer = answer;
    }

    public SimBroker broker() {
        return broker;
    }

    public void open() {
        // A message that arrives twice is two messages: the leader writes into what it is given.
        ByteBuffer batch = SimWrite.copy(request.batch());
        var message = io.tidemark.v1.ProduceRequest.newBuilder()
                .setTopic(request.topic())
                .setTopicId(WireIds.toWire(request.key().topicId()))
                .setPartition(request.key().partition())
                .setAcks(request.acks() < 0 ? Acks.ACKS_ALL : request.acks() == 0 ? Acks.ACKS_NONE : Acks.ACKS_LEADER)
                .setLeaderEpoch(request.leaderEpoch())
                .setTimeoutMs(Math.toIntExact(request.timeoutMs()))
                .setBatch(UnsafeByteOperations.unsafeWrap(batch))
                .build();
        broker.oracleRequestOpened(this, request.timeoutMs());
        broker.requests()
                .produce()
                .produce(RequestContext.LOCAL, message, () -> {}, response -> onResponse(batch, response));
    }

    private void onResponse(ByteBuffer batch, ProduceResponse response) {
        broker.oracleRequestAnswered(this);
        boolean written = response.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED;
        if (written) {
            broker.world().reached("effect CompleteProduce" + (response.getDuplicate() ? " of a duplicate" : ""));
            if (request.acks() < 0) {
                broker.acknowledged(request.key(), batch, response.getBaseOffset());
            }
        } else if (response.hasCurrentLeader()) {
            broker.world().reached("effect RejectRequest");
            broker.world().reached("error " + SimRequests.nameOf(response.getError()));
        }
        answer.is(response.getError(), written || response.getAppended(), response.getBaseOffset());
    }

    public static ByteBuffer copy(ByteBuffer batch) {
        ByteBuffer copy = ByteBuffer.allocate(batch.remaining());
        return copy.put(batch.duplicate()).flip();
    }
}
