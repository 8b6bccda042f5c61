// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Throughput of 1 KiB JSON records from several producers, each with its own thread and connections.
 *
 * @param consumers how many consumers each read the whole topic during the writes. The producers wait for the slowest of them, so
 *     that no system gains write throughput by starving its consumers.
 * @param isSpread whether each record goes to the next partition, as keys make it; otherwise the client fills a batch at a time
 */
record MultiClientScenario(
        String name, int producers, int consumers, int partitions, ProducerSettings settings, boolean isSpread)
        implements Scenario {
    private static final int VALUE_BYTES = 1024;
    private static final int LAG_CHECK_RECORDS = 256;
    private static final long LAG_PAUSE_NANOS = 1_000_000;
    private static final Duration POLL = Duration.ofMillis(100);

    MultiClientScenario(String name, int producers, int consumers, int partitions, ProducerSettings settings) {
        this(name, producers, consumers, partitions, settings, false);
    }

    @Override
    public Outcome run(LogSystem system, RunTimes times) throws IOException, InterruptedException {
        TopicSpec topic = new TopicSpec(name, partitions);
        system.createTopic(topic, RunTimes.LIMIT);
        try {
            Outcome outcome = new Clients(system, topic).run(times);
            outcome.describe(settings, VALUE_BYTES);
            outcome.settings().put("compression.type", settings.compression());
            outcome.settings().put("producers", String.valueOf(producers));
            outcome.settings().put("consumers", String.valueOf(consumers));
            outcome.settings().put("partitions", String.valueOf(partitions));
            return outcome;
        } finally {
            system.deleteTopic(name);
        }
    }

    private final class Clients {
        private static final List<byte[]> VALUES = JsonValues.ofSize(VALUE_BYTES);

        private final LogSystem system;
        private final TopicSpec topic;
        private final LongAdder acknowledged = new LongAdder();
        private final LongAdder failed = new LongAdder();
        private final LongAdder sent = new LongAdder();
        private final List<LongAdder> consumed =
                Stream.generate(LongAdder::new).limit(consumers).toList();
        private final CountDownLatch connected = new CountDownLatch(producers + consumers);
        private volatile boolean isStopped;

        Clients(LogSystem system, TopicSpec topic) {
            this.system = system;
            this.topic = topic;
        }

        Outcome run(RunTimes times) throws IOException, InterruptedException {
            List<FutureTask<Boolean>> tasks = new ArrayList<>();
            Outcome outcome;
            try {
                for (int i = 0; i < producers + consumers; i++) {
                    int consumer = i - producers;
                    Runnable client = consumer < 0 ? this::produce : () -> consume(consumed.get(consumer));
                    FutureTask<Boolean> task = new FutureTask<>(client, true);
                    Thread thread = new Thread(task, "load-" + i);
                    thread.setDaemon(true);
                    thread.start();
                    tasks.add(task);
                }
                if (!connected.await(RunTimes.LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                    throw new IllegalStateException("the clients of " + name + " did not connect in time");
                }
                outcome = measure(times);
            } finally {
                isStopped = true;
            }
            for (FutureTask<Boolean> task : tasks) {
                Waiting.forResult(task);
            }
            outcome.metrics().put("failedCount", failed.doubleValue());
            return outcome;
        }

        private Outcome measure(RunTimes times) throws IOException, InterruptedException {
            TimeUnit.NANOSECONDS.sleep(times.warmUp().toNanos());
            ThroughputSample before = ThroughputSample.now(system, acknowledged::sum);
            long consumedBefore = consumedByAll();
            TimeUnit.NANOSECONDS.sleep(times.measured().toNanos());
            ThroughputSample after = ThroughputSample.now(system, acknowledged::sum);
            double readMb = (consumedByAll() - consumedBefore) * VALUE_BYTES / 1e6;
            Outcome outcome = after.since(before, VALUE_BYTES);
            if (consumers > 0) {
                outcome.metrics().put("readMbPerSecond", readMb / after.secondsSince(before));
            }
            return outcome;
        }

        private long consumedByAll() {
            return consumed.stream().mapToLong(LongAdder::sum).sum();
        }

        /** The slowest consumer may trail the records sent by as much as the producers' buffers hold. */
        private void awaitConsumers() {
            long oldestAllowed = sent.sum() - (long) producers * settings.bufferBytes() / VALUE_BYTES;
            for (LongAdder count : consumed) {
                while (!isStopped && count.sum() < oldestAllowed) {
                    LockSupport.parkNanos(LAG_PAUSE_NANOS);
                }
            }
            sent.add(LAG_CHECK_RECORDS);
        }

        private void produce() {
            LoadProducer.Completion count = failure -> (failure == null ? acknowledged : failed).increment();
            try (LoadProducer producer = system.producer(settings)) {
                ClosedLoop.writeToEachPartition(producer, topic, VALUES.get(0));
                connected.countDown();
                for (long index = 0; !isStopped; index++) {
                    if (index % LAG_CHECK_RECORDS == 0) {
                        awaitConsumers();
                    }
                    byte[] value = VALUES.get((int) (index % VALUES.size()));
                    producer.send(
                            name, isSpread ? (int) (index % partitions) : LoadProducer.ANY_PARTITION, value, count);
                }
                producer.flush();
            } finally {
                onClientEnded();
            }
        }

        /** A client that failed must not block the others or the run, which reports the failure. */
        private void onClientEnded() {
            isStopped = true;
            connected.countDown();
        }

        private void consume(LongAdder count) {
            try (LoadConsumer consumer = system.consumer(topic, LogSystem.StartAt.BEGINNING)) {
                while (!isStopped && count.sum() == 0) {
                    consumer.poll(POLL, value -> count.increment());
                }
                connected.countDown();
                while (!isStopped) {
                    consumer.poll(POLL, value -> count.increment());
                }
            } finally {
                onClientEnded();
            }
        }
    }
}
