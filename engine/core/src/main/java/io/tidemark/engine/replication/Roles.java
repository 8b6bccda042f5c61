// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import org.jspecify.annotations.Nullable;

/** What follows from the role that a {@link PartitionReplica} has, or lacks. */
final class Roles {
    private Roles() {}

    static ReplicaState.Role of(
            boolean offline, @Nullable PartitionLeader leader, @Nullable PartitionFollower follower) {
        if (offline) {
            return ReplicaState.Role.OFFLINE;
        }
        if (leader != null) {
            return ReplicaState.Role.LEADER;
        }
        return follower != null ? ReplicaState.Role.FOLLOWER : ReplicaState.Role.LEADERLESS;
    }

    /** The error for a request that the replica's role does not serve. */
    static ReplicaError rejection(boolean offline, @Nullable PartitionAssignment assignment) {
        if (offline) {
            return ReplicaError.LOG_OFFLINE;
        }
        boolean isLeaderless = assignment != null && assignment.leader() < 0;
        return isLeaderless ? ReplicaError.LEADER_NOT_AVAILABLE : ReplicaError.NOT_LEADER_OR_FOLLOWER;
    }

    static Effect.RejectRequest reject(
            long replyToken, boolean offline, @Nullable PartitionAssignment known, ReplicaLog log) {
        return new Effect.RejectRequest(
                replyToken,
                rejection(offline, known),
                false,
                known == null ? -1 : known.leader(),
                known == null ? -1 : known.leaderEpoch(),
                log.firstOffset(),
                log.logEndOffset());
    }

    /** Resigning only fails the waiting requests, so the role can continue afterwards. */
    static void failWaiting(@Nullable PartitionLeader leader, @Nullable PartitionFollower follower, Effects out) {
        if (leader != null) {
            leader.resign(ReplicaError.NOT_LEADER_OR_FOLLOWER, out);
        } else if (follower != null) {
            follower.resign(ReplicaError.NOT_LEADER_OR_FOLLOWER, out);
        }
    }
}
