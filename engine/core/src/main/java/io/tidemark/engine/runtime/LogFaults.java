// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.disk.FileFaults;
import io.tidemark.engine.log.DamagedLogException;
import io.tidemark.engine.log.LogFailedException;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.Shortage;
import io.tidemark.engine.replication.ReplicaError;
import io.tidemark.metadata.image.PartitionKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reports the faults of one open log to the partition's host and to the requester. An I/O failure stops the replica.
 * Corruption stops it only if it needs a refetch from another in-sync replica, or if it blocks a change that the replica waits for. Any
 * thread.
 */
final class LogFaults {
    private final PartitionKey key;
    private final PartitionLog log;
    private final PartitionShard shard;

    LogFaults(PartitionKey key, PartitionLog log, PartitionShard shard) {
        this.key = key;
        this.log = log;
        this.shard = shard;
    }

    /** Delivers an input only if the host still has this log, so a reopened log gets no stale results. */
    void deliver(HostInput input) {
        shard.deliver(key, (host, nowMs) -> {
            if (host.hasLog(log)) {
                input.apply(host, nowMs);
            }
        });
    }

    /** Returns the input that stops the replica; null for corruption, where the host decides based on the ISR, and for
     * a {@link Shortage}, after which the caller or the requester retries. */
    @Nullable
    ReplicaInput failed(IOException failure) {
        if (failure instanceof DamagedLogException found) {
            damaged(found);
            return null;
        }
        if (failure instanceof LogFailedException && failure.getCause() instanceof DamagedLogException lost) {
            changeIsBarred(lost);
        }
        return Shortage.caused(failure) ? null : stop(failure);
    }

    /** Reports a failure from another thread. */
    void tell(IOException failure) {
        deliver((host, nowMs) -> {
            ReplicaInput input = failed(failure);
            if (input != null) {
                host.accept(input, nowMs);
            }
        });
    }

    /** Reports corruption to the host. */
    void damaged(DamagedLogException found) {
        deliver((host, nowMs) -> stops(host, found, nowMs));
    }

    /** Reports corruption that blocked a change the replica waits for. The replica always stops. */
    void changeIsBarred(DamagedLogException found) {
        deliver((host, nowMs) -> host.damage.stopForRepair(String.valueOf(found.getMessage()), nowMs));
    }

    /** Rejects a read on the shard thread and notifies the host. */
    void refuse(Throwable thrown, Reply reply, int leaderEpoch) {
        Throwable fault =
                thrown instanceof UncheckedIOException wrapped ? Objects.requireNonNull(wrapped.getCause()) : thrown;
        if (fault instanceof DamagedLogException found) {
            refuseDamaged(found, reply, leaderEpoch);
            return;
        }
        shard.handBack(() -> reply.rejected(rejection(ReplicaError.LOG_OFFLINE, leaderEpoch)));
        tell(fault instanceof IOException io ? io : new IOException(fault));
    }

    /**
     * Rejects once it is known whether a repair or another replica can help; otherwise the reader would retry here forever.
     */
    private void refuseDamaged(DamagedLogException found, Reply reply, int leaderEpoch) {
        shard.deliver(key, reply, (host, nowMs) -> {
            boolean goesOn = host.hasLog(log) && !stops(host, found, nowMs) && !host.damage.isRepairPending();
            reply.rejected(rejection(goesOn ? ReplicaError.CORRUPT_BATCH : ReplicaError.LOG_OFFLINE, leaderEpoch));
        });
    }

    private static boolean stops(PartitionHost host, DamagedLogException found, long nowMs) {
        return host.damage.damaged(String.valueOf(found.getMessage()), nowMs);
    }

    private static ReplicaInput stop(IOException failure) {
        String reason = FileFaults.describe(failure);
        return (replica, now, out) -> replica.onLogFailed(reason, now, out);
    }

    Rejection rejection(ReplicaError error, int leaderEpoch) {
        return new Rejection(error, false, -1, leaderEpoch, log.logStartOffset(), log.logEndOffset());
    }
}
