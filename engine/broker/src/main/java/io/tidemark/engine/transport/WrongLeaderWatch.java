// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ReplicaFetchResponse;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Notices a fetch stream that may lead to another node than the leader, because that node has taken the leader's former address.
 * Such a connection works, so gRPC would never look up the leader's name again. One per stream; its responses arrive in turn.
 */
final class WrongLeaderWatch implements Predicate<ReplicaFetchResponse> {
    /** Longer than metadata takes to reach the real leader. */
    static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The responses of a node that does not know this follower, or does not lead the partition. */
    private static final Set<ErrorCode> STRANGERS = Set.of(
            ErrorCode.ERROR_CODE_UNKNOWN_LEADER_EPOCH,
            ErrorCode.ERROR_CODE_STALE_BROKER_EPOCH,
            ErrorCode.ERROR_CODE_NOT_LEADER_OR_FOLLOWER,
            ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION);

    private final LongSupplier nanos;
    private boolean isRefused;
    private long refusedSinceNanos;

    WrongLeaderWatch(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Whether this response ends a long run of refusals. */
    @Override
    public boolean test(ReplicaFetchResponse response) {
        for (int i = 0; i < response.getPartitionsCount(); i++) {
            if (!STRANGERS.contains(response.getPartitions(i).getError())) {
                isRefused = false;
                return false;
            }
        }
        if (!isRefused) {
            isRefused = true;
            refusedSinceNanos = nanos.getAsLong();
        }
        return nanos.getAsLong() - refusedSinceNanos >= PATIENCE_NANOS;
    }
}
