// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** As many records as the cluster acknowledges, from one producer. */
final class ThroughputScenario implements Scenario {

    private final String name;
    private final int partitionCount;
    private final int valueBytes;
    private final ProducerSettings settings;
    private final boolean isFlushed;
    private final boolean isRoundRobin;

    private ThroughputScenario(
            String name, int partitionCount, int valueBytes, ProducerSettings settings, Variant variant) {
        this.name = name;
        this.partitionCount = partitionCount;
        this.valueBytes = valueBytes;
        this.settings = variant == Variant.ROUND_ROBIN ? settings.withRoomFor(partitionCount) : settings;
        this.isFlushed = variant == Variant.FLUSHED;
        this.isRoundRobin = variant == Variant.ROUND_ROBIN;
    }

    /** The variations of the scenario. */
    enum Variant {
        /** The client chooses the partitions, and records are acknowledged without an fsync. */
        PLAIN,
        /** Every record is on the disks of the replicas before it is acknowledged. */
        FLUSHED,
        /** Records go to the partitions in turn. */
        ROUND_ROBIN
    }

    static ThroughputScenario of(
            String name, int partitionCount, int valueBytes, ProducerSettings settings, Variant variant) {
        return new ThroughputScenario(name, partitionCount, valueBytes, settings, variant);
    }

    @Override
    public String name() {
        return name;
    }

    /** Kafka's first writes to each partition fault in its index files, which takes seconds for a thousand. */
    @Override
    public Timing timing() {
        return partitionCount < 1_000 ? Timing.SHORT : new Timing(55, false, 12);
    }

    @Override
    public Outcome run(LogSystem system, RunTimes times) throws IOException, InterruptedException {
        TopicSpec topic = new TopicSpec(name, partitionCount, isFlushed);
        system.createTopic(topic, RunTimes.LIMIT);
        try (LoadProducer producer = system.producer(settings)) {
            ClosedLoop loop = new ClosedLoop(producer, topic, new Values(valueBytes).shared(), isRoundRobin);
            ClosedLoop.writeToEachPartition(producer, topic, new Values(valueBytes).shared());
            long endNanos =
                    System.nanoTime() + times.warmUp().plus(times.measured()).toNanos();
            FutureTask<Boolean> sending =
                    new FutureTask<>(() -> loop.run(() -> System.nanoTime() - endNanos < 0), true);
            Thread thread = new Thread(sending, "load");
            thread.setDaemon(true);
            thread.start();
            Outcome outcome = measure(system, loop, times);
            await(sending);
            producer.flush();
            outcome.metrics().put("failedCount", (double) loop.failedCount());
            return outcome;
        } finally {
            system.deleteTopic(name);
        }
    }

    private Outcome measure(LogSystem system, ClosedLoop loop, RunTimes times)
            throws IOException, InterruptedException {
        TimeUnit.NANOSECONDS.sleep(times.warmUp().toNanos());
        ThroughputSample before = ThroughputSample.now(system, loop::acknowledgedCount);
        TimeUnit.NANOSECONDS.sleep(times.measured().toNanos());
        Outcome outcome = ThroughputSample.now(system, loop::acknowledgedCount).since(before, valueBytes);
        outcome.describe(settings, valueBytes);
        outcome.settings().put("partitions", String.valueOf(partitionCount));
        outcome.settings().put("flushed", String.valueOf(isFlushed));

        return outcome;
    }

    static void await(FutureTask<?> task) throws InterruptedException {
        try {
            task.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("the load broke", e.getCause());
        }
    }
}
