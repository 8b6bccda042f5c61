// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.replica;

import io.tidemark.engine.log.LogRepair;
import io.tidemark.engine.log.LogRepair.Copy;
import io.tidemark.engine.log.LogRepair.Range;
import io.tidemark.engine.log.LogRepair.Stamped;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.runtime.replica.RepairAttempt.Outcome;
import io.tidemark.engine.runtime.replica.RepairAttempt.Verdict;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.wire.ReservedNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Repairs this broker's corrupt logs in place (R64), and reads batches for the repairs of other brokers. A replica gives up the records
 * behind a corrupt batch only after an attempt has shown that it must refetch them. Thread-safe; no method blocks.
 */
public final class LogRepairs {
    /** About half a minute, for which a replica that needs a corrupt batch to start waits for silent ones. */
    private static final int ATTEMPTS_BEFORE_GIVING_UP = 6;

    /** An attempt finds nothing after a late report, but also after a fault that no scan sees. That one recurs, and needs a refetch. */
    private static final int DOUBT_PER_FUTILE_ATTEMPT = 10;

    private static final int DOUBT_MAX = 60;

    private static final int PAUSE_MAX_TICKS = 30;
    private static final int WAITING_READS_MAX = 16;

    private final Map<PartitionKey, Repair> repairs = new HashMap<>();
    /** One attempt of each partition is queued at most. */
    private final ExecutorService attempts = thread("tidemark-repair", new LinkedBlockingQueue<>());

    private final ExecutorService reads = thread("tidemark-repair-read", new ArrayBlockingQueue<>(WAITING_READS_MAX));
    /** One question about each removed log is queued at most. */
    private final ExecutorService questions = thread("tidemark-repair-ask", new LinkedBlockingQueue<>());

    /** The leader epoch in which each log was last scanned before another copy was deleted. */
    private final Map<PartitionKey, Integer> scannedInEpoch = new HashMap<>();

    private volatile @Nullable Broker broker;
    private volatile @Nullable Peers peers;

    /** Asks other brokers for their batches. */
    public interface Peers {
        /** Blocks for a limited time. Empty if the broker did not respond. */
        Optional<Copy> read(BrokerImage broker, PartitionKey key, Range range);
    }

    /** Reads batches from the tier. */
    public interface Uploads {
        /** Blocks. Those of the range that the store has; empty if it did not respond. */
        Optional<List<Stamped>> read(ClusterImage image, PartitionKey key, Range range);
    }

    /** What the in-sync replicas say about their logs. */
    public enum Remaining {
        /** One of them knows of no corruption. */
        INTACT,
        /** All that have responded are corrupt. */
        CORRUPT,
        UNKNOWN
    }

    /**
     * The broker whose logs are repaired.
     *
     * @param logs the open log of a partition; null if there is none
     * @param onAttempt notified after each attempt, with whether the log is intact
     */
    public record Broker(
            int id,
            Supplier<ClusterImage> image,
            Function<PartitionKey, @Nullable PartitionLog> logs,
            Uploads uploads,
            BiConsumer<PartitionKey, Boolean> onAttempt) {}

    /** The state of one open log's repair. */
    private static final class Repair {
        private final LogRepair log;
        private Outcome outcome = Outcome.INTACT;
        private boolean isRunning;
        private boolean isGivenUp;
        private boolean wasOpenRetried;
        private int failures;
        private int pauseTicks;
        /** Falls by one with each tick. */
        private int doubt;

        Repair(LogRepair log) {
            this.log = log;
        }

        boolean isPending() {
            return outcome.verdict() == Verdict.INTACT ? isRunning : !isGivenUp;
        }
    }

    private static ExecutorService thread(String name, BlockingQueue<Runnable> queue) {
        return new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, queue, work -> {
            Thread thread = new Thread(work, name);
            thread.setDaemon(true);
            return thread;
        });
    }

    public void attach(Broker to) {
        broker = to;
    }

    /** Until this is called, every corrupt log is refetched. */
    public void usePeers(Peers others) {
        peers = others;
    }

    public boolean isEnabled() {
        return broker != null && peers != null;
    }

    /** Starts the repair of a corrupt log if necessary, and returns whether its replica must stay in service meanwhile. */
    public synchronized boolean keeps(PartitionKey key) {
        Repair repair = started(key);
        return repair != null && repair.outcome.verdict() != Verdict.REFETCH;
    }

    /** Like {@link #keeps} for a replica that corruption has kept from starting: whether to try that again later. */
    public synchronized boolean retriesOpen(PartitionKey key) {
        Repair repair = started(key);
        if (repair == null || repair.wasOpenRetried) {
            return false;
        }
        // The start that failed may have begun just before the ranges were given up.
        repair.wasOpenRetried = repair.isGivenUp && repair.outcome.verdict() != Verdict.WAITING;
        return true;
    }

    /** Whether it is still unknown if the corrupt batches can be repaired, so that a reader should retry. */
    public synchronized boolean isPending(PartitionKey key) {
        Repair repair = repairs.get(key);
        return repair != null && repair.isPending();
    }

    /** Describes the corruption that an attempt has failed to repair; null if there is none. */
    public synchronized @Nullable String problemOf(PartitionKey key) {
        Repair repair = repairs.get(key);
        return repair == null || repair.outcome.verdict() == Verdict.INTACT ? null : repair.outcome.problem();
    }

    /** The log was closed. */
    synchronized void forget(PartitionKey key) {
        repairs.remove(key);
        scannedInEpoch.remove(key);
    }

    /** Repeats the attempts that are due. Called every second. */
    public synchronized void tick() {
        repairs.values()
                .removeIf(
                        repair -> !repair.isRunning && repair.outcome.verdict() == Verdict.INTACT && repair.doubt == 0);
        repairs.forEach((key, repair) -> {
            repair.doubt = Math.max(0, repair.doubt - 1);
            if (!repair.isRunning && repair.outcome.verdict() != Verdict.INTACT && --repair.pauseTicks <= 0) {
                run(key, repair);
            }
        });
    }

    private @Nullable Repair started(PartitionKey key) {
        LogRepair log = logOf(key);
        if (log == null) {
            return null;
        }
        Repair repair = repairs.compute(key, (same, old) -> old != null && old.log == log ? old : new Repair(log));
        if (!repair.isRunning && repair.outcome.verdict() == Verdict.INTACT) {
            run(key, repair);
        }
        return repair;
    }

    private @Nullable LogRepair logOf(PartitionKey key) {
        Broker local = broker;
        return local == null || peers == null ? null : LogRepair.of(local.logs().apply(key));
    }

    private void run(PartitionKey key, Repair repair) {
        Broker local = broker;
        Peers others = peers;
        if (local == null || others == null || attempts.isShutdown()) {
            return;
        }
        repair.isRunning = true;
        attempts.execute(() -> {
            if (!attempts.isShutdown()) {
                Outcome outcome = new RepairAttempt(key, repair.log, others, local.uploads())
                        .run(local.image().get(), local.id());
                finish(local, key, repair, outcome);
            }
        });
    }

    private synchronized void finish(Broker local, PartitionKey key, Repair repair, Outcome found) {
        if (repairs.get(key) != repair) {
            return;
        }
        repair.doubt += found.wasFutile() ? DOUBT_PER_FUTILE_ATTEMPT : 0;
        Outcome outcome = repair.doubt > DOUBT_MAX && found.wasFutile()
                ? new Outcome(Verdict.REFETCH, "its reads keep failing, although its checksums match", true)
                : found;
        boolean isIntact = outcome.verdict() == Verdict.INTACT;
        outcome.logIfNew(key, repair.outcome);
        repair.outcome = outcome;
        repair.isRunning = false;
        repair.failures = isIntact ? 0 : Math.min(repair.failures + 1, ATTEMPTS_BEFORE_GIVING_UP);
        repair.pauseTicks = isIntact ? 0 : Math.min(PAUSE_MAX_TICKS, 1 << (repair.failures - 1));
        repair.isGivenUp =
                !isIntact && (outcome.verdict() != Verdict.WAITING || repair.failures == ATTEMPTS_BEFORE_GIVING_UP);
        boolean isLost = outcome.verdict() == Verdict.LOST;
        // Where transactions are in use, any corrupt batch may open one.
        if (repair.isGivenUp && (isLost || local.image().get().topic(ReservedNames.TRANSACTION_TOPIC) == null)) {
            repair.log.giveUp(isLost);
        }
        local.onAttempt().accept(key, isIntact);
    }

    /** Reads for another replica's repair. Empty if the log is not open, or too many reads wait. */
    public CompletionStage<Optional<Copy>> read(PartitionKey key, Range range) {
        LogRepair log = logOf(key);
        if (log != null && range.equals(Range.WHOLE_LOG)) {
            return CompletableFuture.completedFuture(judge(key));
        }
        try {
            return log == null
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : CompletableFuture.supplyAsync(() -> read(log, range), reads);
        } catch (RejectedExecutionException busy) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
    }

    /** Empty during a scan. The only replica starts one, since nothing could repair what it finds later. */
    private synchronized Optional<Copy> judge(PartitionKey key) {
        PartitionImage partition = Objects.requireNonNull(broker).image().get().partition(key);
        boolean isIntact = (partition != null && partition.replicas().size() == 1)
                ? isVerified(key, partition.leaderEpoch())
                : isIdle(key);
        if (isIntact) {
            return Optional.of(new Copy(true, List.of()));
        }
        return problemOf(key) == null ? Optional.empty() : Optional.of(new Copy(false, List.of()));
    }

    /** Whether a scan of the whole log in this leader epoch has left it intact. Starts that scan, which repairs what it finds. */
    public synchronized boolean isVerified(PartitionKey key, int leaderEpoch) {
        LogRepair log = logOf(key);
        if (log != null && isIdle(key) && !Objects.equals(scannedInEpoch.put(key, leaderEpoch), leaderEpoch)) {
            log.suspectAll();
            started(key);
        }
        return isIdle(key) && !attempts.isShutdown();
    }

    private boolean isIdle(PartitionKey key) {
        Repair repair = repairs.get(key);
        return repair == null || (!repair.isRunning && repair.outcome.verdict() == Verdict.INTACT);
    }

    /** Asks the in-sync replicas of a partition that has left this broker. The caller waits for the result before it asks again. */
    public synchronized CompletionStage<Remaining> askRemaining(ClusterImage image, PartitionKey key) {
        Peers others = peers;
        PartitionImage partition = image.partition(key);
        if (others == null || partition == null || questions.isShutdown()) {
            return CompletableFuture.completedFuture(Remaining.UNKNOWN);
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    Remaining found = Remaining.UNKNOWN;
                    for (int id : partition.isr()) {
                        BrokerImage other = image.brokers().get(id);
                        Optional<Copy> copy = other == null || questions.isShutdown()
                                ? Optional.empty()
                                : others.read(other, key, Range.WHOLE_LOG);
                        if (copy.isPresent() && copy.get().isIntact()) {
                            return Remaining.INTACT;
                        }
                        found = copy.isPresent() ? Remaining.CORRUPT : found;
                    }
                    return found;
                },
                questions);
    }

    private static Optional<Copy> read(LogRepair log, Range range) {
        try {
            return Optional.of(log.read(range));
        } catch (IOException | UncheckedIOException unreadable) {
            return Optional.empty();
        }
    }

    /** Starts no further work. The threads are not interrupted, which would close the files of a log. */
    public synchronized void stop() {
        attempts.shutdown();
        reads.shutdown();
        questions.shutdown();
    }
}
