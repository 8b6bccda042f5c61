// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.health.Progress;
import io.tidemark.engine.health.StepCounter;
import io.tidemark.engine.memory.Account;
import io.tidemark.engine.memory.Budget;
import io.tidemark.engine.memory.Ledger;
import io.tidemark.engine.observe.PartitionSnapshot;
import io.tidemark.engine.replication.ReplicaError;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.security.FairShare;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Runs the event loop for a set of partitions. Inputs are processed in order by one thread at a time, the owner. {@link
 * #runOnce} runs one iteration (a round), so that a simulation can drive a shard without a thread.
 *
 * <p>Any thread may call {@link #submit} and {@link #deliver}; the other methods are for the owner.
 */
public final class PartitionShard {
    /** Requested ticks are rounded up to a multiple of this, in milliseconds, so that many requests share one. */
    static final long TICK_MS = 50;
    /** Longest time between ticks, in milliseconds, for work that needs no exact timing. */
    static final long REST_MS = 250;

    /** Time between the ticks of a quiet partition, which only expire producers. */
    static final long SWEEP_MS = 60_000;

    /** Some clients give up on a fetch a third of its wait after the deadline, so short waits get finer ticks. */
    private static final long SHORT_WAIT_MS = 200;

    private static final long SHORT_TICK_MS = 10;

    /** Only idle followers wait longer. A tick stays asked for when its fetch ends early, so these waits share coarse ticks. */
    private static final long LONG_WAIT_MS = 60_000;

    private static final long LONG_TICK_MS = 5_000;

    private static final long NEVER_MS = 60_000;

    private static final int ROUND_INPUTS = 512;

    private final String name;
    private final Clock clock;
    private final Mailbox mailbox;
    private final FatalListener fatal;
    private final TreeMap<PartitionKey, PartitionHost> hosts = new TreeMap<>();
    private final ProducerQuota producerQuota = new ProducerQuota(hosts.values());
    /** Partitions whose log could not be opened, with the error that writers get. */
    private final Map<PartitionKey, ReplicaError> unopened = new HashMap<>();

    private final Set<Runnable> roundEnd = new LinkedHashSet<>();

    /** By due time. Only these hosts are ticked then, so a deadline costs the same however many partitions there are. */
    private final TreeMap<Long, Set<PartitionHost>> askedTicks = new TreeMap<>();

    /** The hosts that get periodic ticks: those that had an input and have not been quiet since. */
    private final Set<PartitionHost> ticking = new LinkedHashSet<>();

    private Account recentBytes = new Account(Long.MAX_VALUE);
    private final StepCounter progress = new StepCounter(this::isIdle);
    private long nextTickMs;
    private long nextSweepMs = Long.MIN_VALUE;
    private boolean hasProducerChanges;
    private boolean isBehind;

    /** Every internal input that was queued before this time has run. */
    private long caughtUpToMs;

    private long markedMs;
    private volatile @Nullable CombiningThread thread;
    private volatile TransactionGrants grants = TransactionGrants.NONE;

    /** A shard without partitions. */
    public PartitionShard(String name, Clock clock, int requestCapacity, FatalListener fatal) {
        this.name = name;
        this.clock = clock;
        this.mailbox = new Mailbox(requestCapacity);
        this.fatal = fatal;
        this.nextTickMs = clock.monotonicMs() + REST_MS;
        this.caughtUpToMs = clock.monotonicMs();
        this.markedMs = caughtUpToMs;
    }

    /**
     * Hands in a client's request. It is rejected when the partition is not here.
     *
     * @return false when the mailbox is full: nothing happened, the reply is not used
     */
    public boolean submit(PartitionKey key, Reply reply, HostInput input) {
        boolean accepted = mailbox.offerRequest(nowMs -> applyOrReject(key, reply, input, nowMs));
        wake();
        return accepted;
    }

    /** Queues a follower's fetch, even if the request queue is full. It is rejected if the partition is not here. */
    public void deliver(PartitionKey key, Reply reply, HostInput input) {
        mailbox.putInner(nowMs -> applyOrReject(key, reply, input, nowMs));
        wake();
    }

    /** Queues an internal input for one partition. It is never refused, but is dropped if the partition is not here. */
    public void deliver(PartitionKey key, HostInput input) {
        mailbox.putInner(nowMs -> {
            PartitionHost host = hosts.get(key);
            if (host != null) {
                keepTicking(host);
                input.apply(host, nowMs);
            }
        });
        wake();
    }

    /** Runs an action on the shard thread even if its partition has left, for responses that must be sent. */
    public void handBack(Runnable answer) {
        mailbox.putInner(nowMs -> answer.run());
        wake();
    }

    /** Queues an input for every partition of the shard. */
    public void deliverToAll(HostInput input) {
        mailbox.putInner(nowMs -> List.copyOf(hosts.values()).forEach(host -> input.apply(host, nowMs)));
        wake();
    }

    /** Passes a change of the lease to the partitions that may have waiting requests. A quiet one learns it with its next input. */
    void onLeaseChanged() {
        mailbox.putInner(nowMs -> List.copyOf(ticking).forEach(host -> host.onLease(nowMs)));
        wake();
    }

    /** Runs the action once when the current round ends, however often it is asked for. Owner only. */
    public void atRoundEnd(Runnable action) {
        roundEnd.add(action);
    }

    /** Whether a round has run out of time since the mailbox was last empty. Owner only. */
    boolean isBehind() {
        return isBehind;
    }

    /** How long an internal input, such as a follower's fetch, may have been waiting. Owner only. */
    long backlogMs(long nowMs) {
        return isBehind ? Math.max(0, nowMs - caughtUpToMs) : 0;
    }

    private void measureBacklog(long nowMs) {
        if (!isBehind || mailbox.hasPassedMark()) {
            caughtUpToMs = isBehind ? markedMs : nowMs;
            markedMs = nowMs;
            mailbox.mark();
        }
    }

    TransactionGrants grants() {
        return grants;
    }

    void useGrants(TransactionGrants source) {
        grants = source;
    }

    long wallMs() {
        return clock.wallMs();
    }

    long monotonicMs() {
        return clock.monotonicMs();
    }

    /** Gives a host periodic ticks until it is quiet. Owner only. */
    void keepTicking(PartitionHost host) {
        ticking.add(host);
    }

    /** Whether the host gets periodic ticks. Owner only. */
    boolean isTicking(PartitionHost host) {
        return ticking.contains(host);
    }

    /** Ticks a host at that time or soon after, in addition to the periodic ticks. Owner only. */
    void tickAt(PartitionHost host, long dueMs) {
        askForTick(host, dueMs, TICK_MS);
    }

    /** As {@link #tickAt}, for the deadline of a fetch. */
    void tickAtEndOfWait(PartitionHost host, long deadlineMs, long nowMs) {
        long waitMs = deadlineMs - nowMs;
        if (waitMs > LONG_WAIT_MS) {
            askForTick(host, deadlineMs, LONG_TICK_MS);
        } else {
            askForTick(host, deadlineMs, waitMs < SHORT_WAIT_MS ? SHORT_TICK_MS : TICK_MS);
        }
    }

    /** The number of times for which ticks were asked. Owner only. */
    int askedTickTimes() {
        return askedTicks.size();
    }

    private void askForTick(PartitionHost host, long dueMs, long stepMs) {
        askedTicks
                .computeIfAbsent(-Math.floorDiv(-dueMs, stepMs) * stepMs, atMs -> new LinkedHashSet<>())
                .add(host);
    }

    /** Limits the appended batches that this shard's partitions keep on the heap. Call it before the shard runs. */
    void limitRecentBatches(long bytes) {
        recentBytes = Ledger.ofJvm().account(Budget.RECENT_BATCHES, bytes);
    }

    /** Counts a batch that is kept until the next tick, and drops all kept batches at the limit. Owner only. */
    void onBatchKept(int sizeBytes) {
        if (recentBytes.admits(FairShare.EXEMPT, sizeBytes)) {
            recentBytes.add(FairShare.EXEMPT, sizeBytes);
        } else {
            recentBytes.reset(0);
            hosts.values().forEach(PartitionHost::dropRecentBatches);
        }
    }

    /** The limit on this shard's idempotent producers. */
    public ProducerQuota producerQuota() {
        return producerQuota;
    }

    /** Partitions here now. Owner only, or when the shard has no thread. */
    public List<PartitionHost> hosts() {
        return new ArrayList<>(hosts.values());
    }

    /** Takes a partition in. */
    void install(PartitionHost host) {
        mailbox.putInner(nowMs -> hosts.put(host.key(), host));
        wake();
    }

    /** Marks an assigned partition whose log cannot be opened. */
    void markUnopened(PartitionKey key, ReplicaError writeError) {
        mailbox.putInner(nowMs -> unopened.put(key, writeError));
        wake();
    }

    /** Takes a partition out and hands it over; empty when it is not here. */
    CompletableFuture<Optional<PartitionHost>> remove(PartitionKey key) {
        CompletableFuture<Optional<PartitionHost>> removed = new CompletableFuture<>();
        mailbox.putInner(nowMs -> {
            PartitionHost host = hosts.remove(key);
            unopened.remove(key);
            if (host != null) {
                askedTicks.values().forEach(due -> due.remove(host));
                host.release();
                ticking.remove(host);
                hasProducerChanges = true;
            }
            removed.complete(Optional.ofNullable(host));
        });
        wake();
        return removed;
    }

    /** Its partitions as they stand. */
    CompletableFuture<List<PartitionSnapshot>> snapshots() {
        CompletableFuture<List<PartitionSnapshot>> taken = new CompletableFuture<>();
        mailbox.putInner(nowMs -> {
            List<PartitionSnapshot> snapshots = new ArrayList<>();
            hosts.values().forEach(host -> snapshots.add(host.snapshot(nowMs)));
            taken.complete(snapshots);
        });
        wake();
        return taken;
    }

    /** Whether nothing waits: {@link #runOnce} would only tick. Any thread. */
    public boolean isIdle() {
        return mailbox.isEmpty();
    }

    /**
     * Runs one iteration: queued inputs, due ticks, and the actions registered with {@link #atRoundEnd}.
     *
     * @return whether there was any work
     */
    public boolean runOnce() {
        progress.begin();
        boolean worked = drain();
        long nowMs = clock.monotonicMs();
        measureBacklog(nowMs);
        if (nowMs >= tickDueMs()) {
            tick(nowMs);
            worked = true;
        }
        if (!roundEnd.isEmpty()) {
            List<Runnable> actions = List.copyOf(roundEnd);
            roundEnd.clear();
            actions.forEach(Runnable::run);
        }
        progress.end();
        return worked;
    }

    private void tick(long nowMs) {
        Map<Long, Set<PartitionHost>> reached = askedTicks.headMap(nowMs, true);
        List<Set<PartitionHost>> asking = List.copyOf(reached.values());
        reached.clear();
        if (nowMs >= nextTickMs) {
            nextTickMs = nowMs + REST_MS;
            recentBytes.reset(0);
            if (nowMs >= nextSweepMs) {
                nextSweepMs = nowMs + SWEEP_MS;
                hasProducerChanges = true;
                hosts.values().forEach(this::keepTicking);
            }
            asking.forEach(due -> due.forEach(this::keepTicking));
            List.copyOf(ticking).forEach(host -> tickUntilQuiet(host, nowMs));
            hasProducerChanges = hasProducerChanges && !producerQuota.recountIfDue(nowMs);
        } else {
            asking.forEach(due -> due.forEach(host -> host.tick(nowMs)));
        }
    }

    private void tickUntilQuiet(PartitionHost host, long nowMs) {
        host.tick(nowMs);
        hasProducerChanges |= host.hasProducerCountChanged();
        if (host.isQuiet(nowMs)) {
            ticking.remove(host);
        }
    }

    /** The shard's {@link Progress} for the watchdog. Any thread. */
    Progress progress() {
        return progress;
    }

    /** Without partitions there is nothing to tick. */
    public long nextTickMs() {
        return hosts.isEmpty() ? clock.monotonicMs() + NEVER_MS : tickDueMs();
    }

    private long tickDueMs() {
        return askedTicks.isEmpty() ? nextTickMs : Math.min(nextTickMs, askedTicks.firstKey());
    }

    private boolean drain() {
        boolean worked = false;
        long endMs = clock.monotonicMs() + Rounds.ROUND_MS;
        for (int i = 0; i < ROUND_INPUTS; i++) {
            // One of each in turn: neither lane starves the other.
            Mailbox.Task inner = mailbox.pollInner();
            if (inner != null) {
                inner.run(clock.monotonicMs());
            }
            Mailbox.Task request = mailbox.pollRequest();
            if (request != null) {
                // Read the clock again after taking each request: the lease may have expired since the last one (R52).
                request.run(clock.monotonicMs());
            }
            if (inner == null && request == null) {
                isBehind = false;
                break;
            }
            progress.step();
            worked = true;
            if (!isIdle() && clock.monotonicMs() >= endMs) {
                isBehind = true;
                break;
            }
        }
        return worked;
    }

    private void applyOrReject(PartitionKey key, Reply reply, HostInput input, long nowMs) {
        PartitionHost host = hosts.get(key);
        if (host == null) {
            ReplicaError error = unopened.getOrDefault(key, ReplicaError.NOT_LEADER_OR_FOLLOWER);
            boolean isRead = error == ReplicaError.DISK_FULL && !(reply instanceof ProduceReply);
            reply.rejected(Rejection.withoutReplica(isRead ? ReplicaError.LOG_OFFLINE : error));
        } else {
            input.apply(host, nowMs);
        }
    }

    /** Starts the thread. */
    void start(Helpers helpers) {
        CombiningThread started = new CombiningThread(name, new Loop(), helpers, clock, fatal);
        thread = started;
        started.start();
    }

    /** Ends the thread after its current round and waits for it. */
    void stop() throws InterruptedException {
        CombiningThread running = thread;
        if (running != null) {
            running.stop();
        }
    }

    private void wake() {
        CombiningThread running = thread;
        if (running != null) {
            running.wake();
        }
    }

    /** A released type must not implement an internal one. */
    private final class Loop implements Rounds {
        @Override
        public boolean runOnce() {
            return PartitionShard.this.runOnce();
        }

        @Override
        public boolean isIdle() {
            return PartitionShard.this.isIdle();
        }

        @Override
        public long nextTickMs() {
            return PartitionShard.this.nextTickMs();
        }
    }
}
