// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.observe.ReplicaSamples;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.metadata.image.PartitionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.Predicate;

/** Reads the state of a broker's replicas for monitoring. Its methods block until every shard has responded. */
public final class ReplicaSurvey {
    private final PartitionDirectory directory;
    private final Clock clock;

    /**
     * A partition that this broker leads. Callers may only read from the log.
     *
     * @param highWatermark as consumers see it, which excludes what a mirror's cut withholds
     * @param transactionsEndOffset the end of the last transactional batch or marker
     */
    public record LedLog(
            PartitionKey key,
            int leaderEpoch,
            long logStartOffset,
            long highWatermark,
            long transactionsEndOffset,
            PartitionLog log,
            MirrorCuts.Visibility visibility) {}

    /** Holds no state of its own. */
    public ReplicaSurvey(PartitionDirectory directory, Clock clock) {
        this.directory = directory;
        this.clock = clock;
    }

    /** The replicas with an open log. */
    public List<ReplicaSamples.Replica> replicas() throws InterruptedException, ExecutionException {
        return collect(host -> true, host -> {
            long nowMs = clock.monotonicMs();
            return new ReplicaSamples.Replica(
                    host.snapshot(nowMs), host.replica().followerLagsMs(nowMs));
        });
    }

    /** How far the latest arrival time in the partitions led here is ahead of the wall clock; 0 if it is not. */
    public long arrivalAheadMs() throws InterruptedException, ExecutionException {
        List<Long> lastMs = collect(host -> host.state().role() == ReplicaState.Role.LEADER, host -> host.replica()
                .lastArrivalMs());
        return Math.max(0, lastMs.stream().mapToLong(Long::longValue).max().orElse(0) - clock.wallMs());
    }

    /** The replicas whose log could not be opened. */
    public Set<PartitionKey> unopened() {
        return directory.unopened().keySet();
    }

    /** Those of the partitions that this broker leads under a valid lease. */
    public List<LedLog> led(Set<PartitionKey> keys) throws InterruptedException, ExecutionException {
        List<LedLog> led =
                collect(host -> keys.contains(host.key()) && host.state().role() == ReplicaState.Role.LEADER, host -> {
                    ReplicaState state = host.state();
                    return new LedLog(
                            host.key(),
                            state.leaderEpoch(),
                            state.logStartOffset(),
                            host.reachableEnd(state.highWatermark()),
                            host.replica().transactions().markers().endOffset(),
                            host.log(),
                            host.storedCut().visibility());
                });
        return directory.isLeaseValid() ? led : List.of();
    }

    /** What retractions hide in a partition, in a type that is not public API. For Tidemark's own modules. */
    public <T> T hidden(PartitionKey key, Class<T> type) {
        return type.cast(directory.hidden(key));
    }

    private <T> List<T> collect(Predicate<PartitionHost> filter, Function<PartitionHost, T> view)
            throws InterruptedException, ExecutionException {
        List<T> all = new ArrayList<>();
        for (PartitionShard shard : directory.shards()) {
            all.addAll(CompletableFuture.supplyAsync(
                            () -> shard.hosts().stream()
                                    .filter(filter)
                                    .map(view)
                                    .toList(),
                            shard::handBack)
                    .get());
        }
        return all;
    }
}
