// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import io.tidemark.engine.replication.FetchReply;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.ReplicaRequests;
import io.tidemark.engine.request.ReplicaSession;
import io.tidemark.engine.request.ReplicaWire;
import io.tidemark.engine.request.WireIds;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ReplicaFetchPartition;
import io.tidemark.v1.ReplicaFetchRequest;
import io.tidemark.v1.ReplicaFetchResponse;
import io.tidemark.v1.ReplicaFetchedPartition;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** The leader's end of a simulated replica stream: feeds the production session, and shows its responses to the oracle. */
final class SimReplicaStream implements ReplicaRequests.Sink {
    private static final long SEND_MICROS = 500;

    private final SimBroker leader;
    private final ReplicaSession session;
    private final BiConsumer<PartitionKey, ReplicaFetchedPartition> toFollower;
    private final Map<PartitionKey, Asked> asked = new TreeMap<>();

    private record Asked(ReplicaFetchPartition fetch, boolean isFromNobody) {}

    SimReplicaStream(SimBroker leader, int follower, BiConsumer<PartitionKey, ReplicaFetchedPartition> toFollower) {
        this.leader = leader;
        this.toFollower = toFollower;
        this.session = leader.requests().replicas().open(SimRequests.from(follower), this);
    }

    SimBroker leader() {
        return leader;
    }

    void onRequest(ReplicaFetchRequest request) {
        for (ReplicaFetchPartition fetch : request.getPartitionsList()) {
            asked.put(Objects.requireNonNull(ReplicaWire.keyOf(fetch)), new Asked(fetch, comesFromNobody(request)));
        }
        session.fetch(request);
    }

    void close() {
        session.close();
    }

    /** The oracle's own view: the leader's image shows that the sender is an earlier incarnation, or none at all. */
    private boolean comesFromNobody(ReplicaFetchRequest request) {
        BrokerImage sender = leader.image().brokers().get(request.getReplicaId());
        return sender != null
                && request.getBrokerEpoch() <= sender.brokerEpoch()
                && !sender.replicaSecret().equals(WireIds.fromWire(request.getReplicaSecret()));
    }

    @Override
    public void send(ReplicaFetchResponse response, Runnable sent) {
        for (ReplicaFetchedPartition answer : response.getPartitionsList()) {
            PartitionKey key = Objects.requireNonNull(ReplicaWire.keyOf(answer));
            toFollower.accept(key, observe(key, Objects.requireNonNull(asked.get(key)), answer));
        }
        leader.world().after(SEND_MICROS, leader, World.TASK, sent);
    }

    private ReplicaFetchedPartition observe(PartitionKey key, Asked last, ReplicaFetchedPartition answer) {
        World world = leader.world();
        boolean restarts = answer.hasDivergingEpoch()
                && answer.getDivergingEpoch().getLeaderEpoch() == FetchReply.Diverging.UNKNOWN;
        if (restarts || answer.getError() == ErrorCode.ERROR_CODE_OFFSET_OUT_OF_RANGE) {
            world.reached("effect AnswerOutOfRange");
            if (last.fetch.getWantsProducers()) {
                world.reached("follower asks who wrote before");
            }
        }
        if (answer.getError() != ErrorCode.ERROR_CODE_UNSPECIFIED) {
            world.reached("fetch rejected " + SimRequests.nameOf(answer.getError()));
            world.reached("error " + SimRequests.nameOf(answer.getError()));
            return answer;
        }
        if (restarts) {
            world.reached("logs part below the log start");
            return answer;
        }
        if (last.isFromNobody && last.fetch.getFetchId() == answer.getFetchId()) {
            world.violated(
                    "I21 stale lives change nothing",
                    "broker " + leader.node() + " serves a fetch of " + key + " that no registered life sent");
        }
        if (!answer.hasDivergingEpoch()) {
            world.reached("effect ServeFetch");
            return answer;
        }
        world.reached("effect AnswerDiverging");
        // The protocol allows the leader's offsets in a diverging response, and the follower must ignore them.
        ReplicaState limits = leader.stateOf(key);
        return limits == null
                ? answer
                : answer.toBuilder()
                        .setHighWatermark(limits.highWatermark())
                        .setLogStartOffset(limits.logStartOffset())
                        .setLogEndOffset(limits.logEndOffset())
                        .build();
    }

    @Override
    public void denied(Refusal refusal) {
        leader.world().violated("contract", "a follower was denied without access control: " + refusal.message());
    }

    @Override
    public void forged(String message) {
        leader.world().reached("forged fetch refused");
    }
}
