// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Runs a range of seeds, reports each failure at once, and sums up the results. */
final class Campaign {
    private static final int PROGRESS_SEEDS = 100;

    private final boolean swarm;
    private final boolean transactions;
    private final Consumer<String> out;
    private final SortedMap<String, Long> coverage = new TreeMap<>();
    private final SortedMap<Long, Violation> violations = new TreeMap<>();
    private final long startedNanos = System.nanoTime();
    private boolean queues;
    private long seeds;
    private long steps;
    private long virtualMs;

    Campaign(boolean swarm, Consumer<String> out) {
        this(swarm, false, out);
    }

    Campaign(boolean swarm, boolean transactions, Consumer<String> out) {
        this.swarm = swarm;
        this.transactions = transactions;
        this.out = out;
    }

    /** Of {@link QueueSimulation}. */
    static Campaign ofQueues(boolean swarm, Consumer<String> out) {
        Campaign campaign = new Campaign(swarm, out);
        campaign.queues = true;
        return campaign;
    }

    /** Runs seeds from the first on, until there are enough or, if it is set, the time is over. */
    void run(long first, long count, long limitMs) {
        run(first, count, limitMs, 1);
    }

    /** Shares the seeds among threads. Each seed runs on one of them, so its history does not depend on their number. */
    void run(long first, long count, long limitMs, int threads) {
        AtomicLong next = new AtomicLong(first);
        Runnable worker = () -> {
            while (limitMs <= 0 || elapsedSeconds() * 1000 < limitMs) {
                long seed = next.getAndIncrement();
                if (seed >= first + count) {
                    return;
                }
                add(outcomeOf(seed));
            }
        };
        List<CompletableFuture<Void>> others = IntStream.range(1, threads)
                .mapToObj(number ->
                        CompletableFuture.runAsync(worker, task -> new Thread(task, "simulator-" + number).start()))
                .toList();
        worker.run();
        others.forEach(CompletableFuture::join);
    }

    private Simulation.Outcome outcomeOf(long seed) {
        try {
            return queues
                    ? QueueSimulation.run(seed, swarm, false)
                    : Replay.of(seed, swarm, transactions).run(false);
        } catch (RuntimeException | AssertionError thrown) {
            Violation violation = new Violation("no uncaught exception", thrown.toString(), 0, 0);
            return new Simulation.Outcome(seed, 0, 0, 0, violation, new TreeMap<>(), List.of());
        }
    }

    private synchronized void add(Simulation.Outcome outcome) {
        seeds++;
        steps += outcome.steps();
        virtualMs += outcome.virtualMs();
        outcome.coverage().forEach((what, times) -> coverage.merge(what, times, Long::sum));
        Violation violation = outcome.violation();
        if (violation != null) {
            violations.put(outcome.seed(), violation);
            out.accept("seed " + outcome.seed() + " breaks " + violation.invariant() + " at " + violation.atMs()
                    + " ms: " + violation.detail());
            out.accept("  replay: " + replay(outcome.seed()));
        }
        if (seeds % PROGRESS_SEEDS == 0) {
            out.accept(seeds + " seeds done, " + violations.size() + " failed");
        }
    }

    private String replay(long seed) {
        return "chaos-tests/chaos simulate --seed " + seed + (swarm ? " --swarm" : "")
                + (transactions ? " --transactions" : "") + (queues ? " --queue" : "");
    }

    int failures() {
        return violations.size();
    }

    SortedMap<Long, Violation> violations() {
        return violations;
    }

    SortedMap<String, Long> coverage() {
        return coverage;
    }

    long steps() {
        return steps;
    }

    long seeds() {
        return seeds;
    }

    void summary() {
        coverage.forEach((what, times) -> out.accept(String.format(Locale.ROOT, "%12d  %s", times, what)));
        (queues ? QueueSimulation.COVERAGE : transactions ? Coverage.OF_TRANSACTIONS : Coverage.ofAnyCampaign())
                .stream()
                        .filter(what -> !coverage.containsKey(what))
                        .forEach(what -> out.accept("   not reached  " + what));
        out.accept(String.format(
                Locale.ROOT,
                "%d seeds, %d steps, %d virtual seconds, %.0f steps/s, %d seeds broke an invariant",
                seeds,
                steps,
                virtualMs / 1000,
                steps / elapsedSeconds(),
                violations.size()));
    }

    private double elapsedSeconds() {
        return (System.nanoTime() - startedNanos) / 1e9;
    }
}
