// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * One consumer reads a topic from its beginning, from the page cache or from the disk. A pass lasts about a second, so the first
 * and the last tenth are not timed: they measure how the client connects, and how it waits at the end of a partition.
 */
final class CatchUpScenario implements Scenario {
    private static final int PARTITION_COUNT = 6;
    private static final int VALUE_BYTES = 1024;
    private static final ProducerSettings PRELOAD = ProducerSettings.tuned(256 << 10, "none");
    /** The number of passes over warm data, so that a small topic gives as good a sample as a large one. */
    private static final int WARM_PASSES = 3;

    /** Tidemark unmaps the pages that were read when a log is appended to, at most once a second. */
    private static final long UNMAP_INTERVAL_MS = 1_100;

    private static final Duration POLL = Duration.ofMillis(200);
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final Path DROP_CACHES = Path.of("/proc/sys/vm/drop_caches");

    private final String name;
    private final boolean isCold;

    CatchUpScenario(String name, boolean isCold) {
        this.name = name;
        this.isCold = isCold;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Timing timing() {
        return Timing.shortTurns(isCold ? 55 : 45);
    }

    @Override
    public Outcome run(LogSystem system, RunTimes times) throws IOException, InterruptedException {
        TopicSpec topic = new TopicSpec(name, PARTITION_COUNT);
        Outcome outcome = Outcome.empty();
        outcome.describe(PRELOAD, VALUE_BYTES);
        outcome.settings().put("mb", String.valueOf(times.catchUpMb()));
        if (isCold && !Files.isWritable(DROP_CACHES)) {
            outcome.settings().put("left out", "the page cache cannot be dropped here");
            return outcome;
        }
        system.createTopic(topic, RunTimes.LIMIT);
        try {
            long count = times.catchUpMb() * 1_000_000 / VALUE_BYTES;
            preload(system, topic, count);
            warmUp(system, topic, count, times.warmUp());
            if (isCold) {
                dropCaches(system, topic);
            }
            List<Pass> passes = new ArrayList<>();
            while (passes.size() < (isCold ? 1 : WARM_PASSES)) {
                passes.add(pass(system, topic, count));
            }
            double gb = sum(passes, pass -> pass.to.records() - pass.from.records()) * VALUE_BYTES / 1e9;
            if (isCold) {
                outcome.metrics().put("diskReadPercent", requireCold(sum(passes, Pass::diskReadGb), gb));
            }
            outcome.metrics().put("mbPerSecond", gb * 1e3 / sum(passes, pass -> pass.to.secondsSince(pass.from)));
            outcome.metrics()
                    .put("nodeCpuSecondsPerGb", sum(passes, pass -> pass.cpuSeconds(ThroughputSample::nodes)) / gb);
            outcome.metrics()
                    .put("clientCpuSecondsPerGb", sum(passes, pass -> pass.cpuSeconds(ThroughputSample::client)) / gb);
            outcome.metrics().put("firstRecordMs", sum(passes, Pass::firstRecordMs) / passes.size());
            return outcome;
        } finally {
            system.deleteTopic(name);
        }
    }

    private record Pass(double firstRecordMs, ThroughputSample from, ThroughputSample to) {
        double cpuSeconds(Function<ThroughputSample, ResourceUse> of) {
            return of.apply(to).cpuSeconds() - of.apply(from).cpuSeconds();
        }

        double diskReadGb() {
            return (to.nodes().diskReadBytes() - from.nodes().diskReadBytes()) / 1e9;
        }
    }

    /** Returns the nodes' disk reads in percent of the consumed bytes. Read-ahead moves a few percent out of the timed part. */
    static double requireCold(double diskReadGb, double consumedGb) {
        double percent = 100 * diskReadGb / consumedGb;
        if (percent < 80) {
            throw new IllegalStateException("the read was not cold: only " + Math.round(percent)
                    + " % came from disk; put the nodes' data on a block device");
        }
        return percent;
    }

    private static Pass pass(LogSystem system, TopicSpec topic, long count) throws IOException {
        try (LoadConsumer consumer = system.consumer(topic, LogSystem.StartAt.BEGINNING)) {
            AtomicLong seen = new AtomicLong();
            long startNanos = System.nanoTime();
            read(consumer, seen, 1);
            double firstRecordMs = (System.nanoTime() - startNanos) / 1e6;
            read(consumer, seen, count / 10);
            ThroughputSample from = ThroughputSample.now(system, seen::get);
            read(consumer, seen, count - count / 10);
            return new Pass(firstRecordMs, from, ThroughputSample.now(system, seen::get));
        }
    }

    private static double sum(List<Pass> passes, ToDoubleFunction<Pass> figure) {
        return passes.stream().mapToDouble(figure).sum();
    }

    private static void preload(LogSystem system, TopicSpec topic, long count) {
        try (LoadProducer producer = system.producer(PRELOAD)) {
            // Round robin, because Kafka's adaptive partitioner fills the partitions unevenly.
            ClosedLoop loop = new ClosedLoop(producer, topic, new Values(VALUE_BYTES).shared(), true);
            // Kafka can reject a batch indefinitely if a later one overtakes it while the new leader starts.
            ClosedLoop.writeToEachPartition(producer, topic, new Values(VALUE_BYTES).shared());
            AtomicLong left = new AtomicLong(count);
            loop.run(() -> left.getAndDecrement() > 0);
            producer.flush();
            if (loop.acknowledgedCount() != count) {
                throw new IllegalStateException(
                        "only " + loop.acknowledgedCount() + " of " + count + " records were taken");
            }
        }
    }

    /** Mapped pages stay in the page cache. A restart would unmap them too, but the read would then measure the JIT. */
    private static void dropCaches(LogSystem system, TopicSpec topic) throws IOException, InterruptedException {
        Thread.sleep(UNMAP_INTERVAL_MS);
        try (LoadProducer producer = system.producer(PRELOAD)) {
            ClosedLoop.writeToEachPartition(producer, topic, new Values(VALUE_BYTES).shared());
        }
        new ProcessBuilder("sync").start().waitFor();
        Files.writeString(DROP_CACHES, "1");
    }

    /** Runs at least once and until the time is over, because one pass is too short for JIT compilation. */
    private static void warmUp(LogSystem system, TopicSpec topic, long count, Duration time) throws IOException {
        long startNanos = System.nanoTime();
        do {
            pass(system, topic, count);
        } while (System.nanoTime() - startNanos < time.toNanos());
    }

    static void read(LogSystem system, TopicSpec topic, long count) {
        try (LoadConsumer consumer = system.consumer(topic, LogSystem.StartAt.BEGINNING)) {
            read(consumer, new AtomicLong(), count);
        }
    }

    private static void read(LoadConsumer consumer, AtomicLong seen, long count) {
        long progress = 0;
        long progressNanos = System.nanoTime();
        while (seen.get() < count) {
            consumer.poll(POLL, value -> seen.incrementAndGet());
            long nowNanos = System.nanoTime();
            if (seen.get() > progress) {
                progress = seen.get();
                progressNanos = nowNanos;
            } else if (nowNanos - progressNanos > STALL_NANOS) {
                throw new IllegalStateException("only " + progress + " of " + count + " records can be read");
            }
        }
    }
}
