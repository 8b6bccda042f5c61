// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.stream.IntStream;

/** Measures how fast a mirror copies a backlog, at what CPU cost, and how far it trails a steady load. */
public final class MirrorScenario {

    private static final int VALUE_BYTES = 1_000;
    private static final int FAILOVER_PARTITIONS = 100;
    private static final long SAMPLE_MS = 25;
    private static final Duration ROUND_TRIP = Duration.ofMillis(100);
    private static final Duration COPY_LIMIT = Duration.ofMinutes(5);
    private static final ProducerSettings PRODUCER = new ProducerSettings(128 << 10, 5);

    private final MirrorPair pair;
    private final long backlogMb;
    private final Consumer<String> progress;
    private final Values values = new Values(VALUE_BYTES);

    private record Round(double writeMbPerS, double copyMbPerS, double cpuSecondsPerGb) {}

    private record Sample(long nanos, List<Long> ends) {}

    /** A scenario on a started pair. */
    public MirrorScenario(MirrorPair pair, long backlogMb, Consumer<String> progress) {
        this.pair = pair;
        this.backlogMb = backlogMb;
        this.progress = progress;
    }

    /** Returns the figures by name. After one round of warm-up, each backlog figure is that of the median round. */
    public Map<String, Double> run(int rounds, Duration steady) throws IOException, InterruptedException {
        Map<String, Double> figures = new LinkedHashMap<>();
        try (LoadProducer producer = pair.producer(PRODUCER)) {
            round(producer, Duration.ZERO);
            List<Round> delayed = new ArrayList<>();
            List<Round> undelayed = new ArrayList<>();
            for (int i = 0; i < rounds; i++) {
                // In this order, continuing compilation cannot make the delay look cheaper than it is.
                delayed.add(round(producer, ROUND_TRIP));
                undelayed.add(round(producer, Duration.ZERO));
            }
            Round near = median(undelayed);
            Round far = median(delayed);
            figures.put("throughput, MB/s", near.copyMbPerS());
            figures.put("CPU seconds per GB", near.cpuSecondsPerGb());
            figures.put("throughput at 100 ms, MB/s", far.copyMbPerS());
            figures.put("at 100 ms / undelayed", far.copyMbPerS() / near.copyMbPerS());
            // Writing and copying share the machine, so their times add up.
            double halfMbPerS = 0.5 / (1 / near.writeMbPerS() + 1 / near.copyMbPerS());
            figures.put("half load, MB/s", halfMbPerS);
            steady(producer, halfMbPerS, steady, figures);
        }
        pair.failOver(FAILOVER_PARTITIONS)
                .ifPresent(time -> figures.put("failover of 100 partitions, ms", (double) time.toMillis()));
        return figures;
    }

    private static Round median(List<Round> rounds) {
        rounds.sort(Comparator.comparingDouble(Round::copyMbPerS));
        return rounds.get(rounds.size() / 2);
    }

    private Round round(LoadProducer producer, Duration roundTrip) throws IOException, InterruptedException {
        pair.setPaused(true);
        long writeNanos = System.nanoTime();
        ClosedLoop load = new ClosedLoop(producer, MirrorPair.TOPIC, values.shared(), true);
        AtomicLong left = new AtomicLong(backlogMb * 1_000_000 / VALUE_BYTES);
        load.run(() -> left.getAndDecrement() > 0);
        producer.flush();
        requireNone(load.failedCount());
        double writeMbPerS = backlogMb / secondsSince(writeNanos);
        List<Long> ends = pair.sourceEnds();
        double megabytes = (sum(ends) - sum(pair.targetEnds())) * VALUE_BYTES / 1e6;
        pair.setRoundTrip(roundTrip);
        double cpuBefore = ResourceUse.of(pair.processes()).cpuSeconds();
        long copyNanos = System.nanoTime();
        pair.setPaused(false);
        while (!covers(pair.targetEnds(), ends)) {
            if (System.nanoTime() - copyNanos > COPY_LIMIT.toNanos()) {
                throw new IllegalStateException("the target is at " + pair.targetEnds() + " of " + ends + " after "
                        + COPY_LIMIT.toSeconds() + " s");
            }
            TimeUnit.MILLISECONDS.sleep(SAMPLE_MS);
        }
        Round round = new Round(
                writeMbPerS,
                megabytes / secondsSince(copyNanos),
                (ResourceUse.of(pair.processes()).cpuSeconds() - cpuBefore) * 1_000 / megabytes);
        pair.setRoundTrip(Duration.ZERO);
        progress.accept(String.format(
                Locale.ROOT,
                "%d ms round trip: %.0f MB/s, %.1f CPU s/GB",
                roundTrip.toMillis(),
                round.copyMbPerS(),
                round.cpuSecondsPerGb()));
        return round;
    }

    /** The observed recovery point is the age of the latest sample of the source that the target covers. */
    private void steady(LoadProducer producer, double mbPerS, Duration duration, Map<String, Double> figures)
            throws InterruptedException {
        Deque<Sample> uncovered = new ArrayDeque<>();
        long[] coveredNanos = {System.nanoTime()};
        figures.putAll(sample(producer, mbPerS, duration, () -> {
            uncovered.addLast(new Sample(System.nanoTime(), pair.sourceEnds()));
            List<Long> copied = pair.targetEnds();
            while (!uncovered.isEmpty() && covers(copied, uncovered.getFirst().ends())) {
                coveredNanos[0] = uncovered.removeFirst().nanos();
            }
            return secondsSince(coveredNanos[0]) * 1_000;
        }));
    }

    private Map<String, Double> sample(
            LoadProducer producer, double mbPerS, Duration duration, DoubleSupplier observedMs)
            throws InterruptedException {
        List<Double> observed = new ArrayList<>();
        List<Double> reported = new ArrayList<>();
        OpenLoop load = new OpenLoop(producer, MirrorPair.TOPIC.name(), values);
        long startNanos = System.nanoTime();
        CompletableFuture<Long> sent = CompletableFuture.supplyAsync(() -> load.run(
                new IntendedTimes(startNanos, mbPerS * 1e6 / VALUE_BYTES),
                startNanos + duration.toNanos(),
                (due, acknowledged) -> {}));
        while (!sent.isDone()) {
            observed.add(observedMs.getAsDouble());
            pair.reportedRecoveryPointMs().ifPresent(ms -> reported.add((double) ms));
            TimeUnit.MILLISECONDS.sleep(SAMPLE_MS);
        }
        long records = sent.join();
        producer.flush();
        requireNone(load.failedCount());
        Map<String, Double> figures = new LinkedHashMap<>();
        figures.put("written at half load, MB/s", records * VALUE_BYTES / 1e6 / secondsSince(startNanos));
        putP99(figures, "observed recovery point p99, ms", observed);
        putP99(figures, "reported recovery point p99, ms", reported);
        return figures;
    }

    private static void putP99(Map<String, Double> figures, String name, List<Double> samples) {
        samples.stream()
                .sorted()
                .skip(samples.size() * 99L / 100)
                .findFirst()
                .ifPresent(value -> figures.put(name, value));
    }

    private static void requireNone(long failedWrites) {
        if (failedWrites > 0) {
            throw new IllegalStateException(failedWrites + " writes to the source failed");
        }
    }

    private static boolean covers(List<Long> copied, List<Long> ends) {
        return IntStream.range(0, ends.size()).allMatch(i -> copied.get(i) >= ends.get(i));
    }

    private static long sum(List<Long> offsets) {
        return offsets.stream().mapToLong(Long::longValue).sum();
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
