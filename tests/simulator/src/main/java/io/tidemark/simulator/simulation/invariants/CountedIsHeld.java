// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.simulator.simulation.cluster.Machine;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.Stage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A leader's recorded end offset for an in-sync follower never exceeds that follower's log end offset. This matters because
 * acknowledgements are based on the recorded offsets. The check covers followers that run in their registered incarnation
 * and follow in the leader's epoch. The leader must record no offset for a follower that is still in an earlier epoch,
 * because that follower may have truncated its log, or may yet do so.
 */
final class CountedIsHeld implements Invariant {
    @Override
    public String name() {
        return "I5 I21 what a leader counts is held";
    }

    @Override
    public @Nullable String onCluster(Stage stage) {
        for (Machine machine : stage.machines()) {
            SimBroker broker = machine.broker();
            if (broker != null) {
                for (var host : broker.hosts()) {
                    ReplicaState state = host.state();
                    String fault = state.role() == ReplicaState.Role.LEADER ? check(stage, host.key(), state) : null;
                    if (fault != null) {
                        return host.label() + ": " + fault;
                    }
                }
            }
        }
        return null;
    }

    @Override
    public @Nullable String onReplica(ReplicaStep step) {
        ReplicaState before = step.before();
        boolean moved = step.isLeader()
                && (before == null
                        || !before.followerEndOffsets().equals(step.now().followerEndOffsets()));
        return moved ? check(step.stage(), step.key(), step.now()) : null;
    }

    private static @Nullable String check(Stage stage, PartitionKey key, ReplicaState leader) {
        var metadata = stage.quorum().image().partition(key);
        if (metadata == null
                || metadata.leaderEpoch() != leader.leaderEpoch()
                || stage.oracle().isBeyondBudget(key)) {
            return null;
        }
        List<Integer> followers = leader.followers();
        for (int i = 0; i < followers.size(); i++) {
            int follower = followers.get(i);
            long counted = leader.followerEndOffsets().get(i);
            ReplicaState state = counted < 0 ? null : stateOf(stage, key, follower);
            if (state == null) {
                continue;
            }
            if (state.leaderEpoch() >= 0 && state.leaderEpoch() < leader.leaderEpoch()) {
                return "broker " + metadata.leader() + " counts " + counted + " of broker " + follower
                        + ", which is not in its epoch yet: " + state + " " + leader;
            }
            boolean follows = state.role() == ReplicaState.Role.FOLLOWER && state.leaderEpoch() == leader.leaderEpoch();
            if (follows && metadata.isr().contains(follower) && counted > state.logEndOffset()) {
                return "broker " + metadata.leader() + " counts " + counted + " of broker " + follower
                        + ", which holds " + state.logEndOffset() + ": " + leader;
            }
        }
        return null;
    }

    /** Returns the follower's replica state; null if it is absent, offline or not in the registered incarnation. */
    private static @Nullable ReplicaState stateOf(Stage stage, PartitionKey key, int follower) {
        SimBroker broker = stage.machines().get(follower).broker();
        BrokerImage registered = stage.quorum().image().brokers().get(follower);
        boolean isRegistered = broker != null && registered != null && broker.brokerEpoch() == registered.brokerEpoch();
        ReplicaState state = isRegistered && broker != null ? broker.stateOf(key) : null;
        return state == null || state.role() == ReplicaState.Role.OFFLINE ? null : state;
    }
}
