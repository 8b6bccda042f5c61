// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** One consumer reads a topic from its beginning, from the page cache or from the disk. */
final class CatchUpScenario implements Scenario {
    private static final int PARTITION_COUNT = 6;
    private static final int VALUE_BYTES = 1024;
    private static final ProducerSettings PRELOAD = new ProducerSettings(65_536, 5);
    /** Times that warm data is read, so that a small topic tells as much as a large one. */
    private static final int WARM_PASSES = 3;

    private static final String WARM_UP_TOPIC = "restarted";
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

    /** A cold read follows a restart, which discards the compiled code. */
    @Override
    public Timing timing() {
        return isCold ? new Timing(55, false, 15) : Timing.shortTurns(45);
    }

    @Override
    public Outcome run(LogSystem system, RunTimes times) throws IOException, InterruptedException {
        TopicSpec topic = new TopicSpec(name, PARTITION_COUNT, false);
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
            if (isCold) {
                dropCaches(system, count, times.warmUp());
            } else {
                warmUp(system, topic, count, times.warmUp());
            }
            int passes = isCold ? 1 : WARM_PASSES;
            double seconds = 0;
            double cpuSeconds = 0;
            for (int pass = 0; pass < passes; pass++) {
                // Closing is not measured: Kafka's consumer waits for its last long poll.
                try (LoadConsumer consumer = system.consumer(topic, LogSystem.StartAt.BEGINNING)) {
                    ResourceUse before = ResourceUse.of(system.nodes());
                    long startNanos = System.nanoTime();
                    read(consumer, count);
                    seconds += (System.nanoTime() - startNanos) / 1e9;
                    cpuSeconds += ResourceUse.of(system.nodes()).cpuSeconds() - before.cpuSeconds();
                }
            }
            double bytes = (double) count * VALUE_BYTES * passes;
            outcome.metrics().put("mbPerSecond", bytes / 1e6 / seconds);
            outcome.metrics().put("nodeCpuSecondsPerGb", cpuSeconds / (bytes / 1e9));
            return outcome;
        } finally {
            system.deleteTopic(name);
            if (isCold) {
                system.deleteTopic(WARM_UP_TOPIC);
            }
        }
    }

    private static void preload(LogSystem system, TopicSpec topic, long count) {
        try (LoadProducer producer = system.producer(PRELOAD)) {
            ClosedLoop loop = new ClosedLoop(producer, topic, new Values(VALUE_BYTES).shared(), false);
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

    /**
     * Files that a process has mapped stay in memory, so the processes leave first. Then another topic warms them: it is the
     * data that is to be cold.
     */
    private static void dropCaches(LogSystem system, long count, Duration warmUp)
            throws IOException, InterruptedException {
        system.restart();
        TopicSpec other = new TopicSpec(WARM_UP_TOPIC, PARTITION_COUNT, false);
        system.createTopic(other, RunTimes.LIMIT);
        preload(system, other, count);
        warmUp(system, other, count, warmUp);
        new ProcessBuilder("sync").start().waitFor();
        Files.writeString(DROP_CACHES, "1");
    }

    /** Once at least, and until the time is over: one pass is too short for the compilers. */
    private static void warmUp(LogSystem system, TopicSpec topic, long count, Duration time) {
        long startNanos = System.nanoTime();
        do {
            read(system, topic, count);
        } while (System.nanoTime() - startNanos < time.toNanos());
    }

    static void read(LogSystem system, TopicSpec topic, long count) {
        try (LoadConsumer consumer = system.consumer(topic, LogSystem.StartAt.BEGINNING)) {
            read(consumer, count);
        }
    }

    private static void read(LoadConsumer consumer, long count) {
        AtomicLong seen = new AtomicLong();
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
