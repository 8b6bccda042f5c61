// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The members of a share group drain a backlog, with the defaults of KafkaShareConsumer. A record counts when the broker has
 * confirmed its accept. All members have joined before the backlog is written, and its first and last tenth are not timed.
 */
record QueueScenario(int consumers) implements Scenario {
    static final int VALUE_BYTES = 256;

    private static final int PARTITIONS = 6;
    /** A member gets its assignment with a heartbeat, so the default of 5 s would take most of a turn. */
    private static final String HEARTBEAT_MS = "1000";

    /** Kafka's maximum. A paused member's fetch locks the backlog's first records, and holds them until the rest is written. */
    private static final String LOCK_MS = "60000";

    private static final Duration POLL = Duration.ofMillis(100);
    private static final long PAUSE_NANOS = 1_000_000;

    @Override
    public String name() {
        return "queue-" + consumers;
    }

    @Override
    public boolean runsOn(String system) {
        return KafkaClients.runOnPlainBuild(system);
    }

    @Override
    public Needs needs() {
        Map<String, String> both = Map.of("group.share.min.heartbeat.interval.ms", HEARTBEAT_MS);
        return new Needs(both, both, false);
    }

    @Override
    public Timing timing() {
        return Timing.shortTurns(60);
    }

    @Override
    public Outcome run(LogSystem system, RunTimes times) throws IOException, InterruptedException {
        TopicSpec topic = new TopicSpec(name(), PARTITIONS);
        system.createTopic(topic, RunTimes.LIMIT);
        try (KafkaClients clients = new KafkaClients(system);
                LoadProducer producer = system.producer(ProducerSettings.KAFKA_DEFAULT.withRoomFor(PARTITIONS));
                Background members = new Background()) {
            Outcome outcome = new Group(system, topic, members).drain(clients, producer, times.queueRecords());
            outcome.describe(ProducerSettings.KAFKA_DEFAULT, VALUE_BYTES);
            outcome.note("consumers", consumers);
            outcome.note("partitions", PARTITIONS);
            outcome.note("records", times.queueRecords());
            return outcome;
        } finally {
            system.deleteTopic(name());
        }
    }

    private final class Group {
        private final String id = name() + "-" + UUID.randomUUID();
        private final NumberedValues values = new NumberedValues(VALUE_BYTES);
        private final Tally delivered = new Tally();
        private final LongAdder accepted = new LongAdder();
        private final AtomicInteger served = new AtomicInteger();
        private final AtomicInteger waiting = new AtomicInteger();
        private final LogSystem system;
        private final TopicSpec topic;
        private final Background members;
        private volatile boolean isPaused;
        private volatile long backlogMs;
        private int written;

        Group(LogSystem system, TopicSpec topic, Background members) {
            this.system = system;
            this.topic = topic;
            this.members = members;
        }

        Outcome drain(KafkaClients clients, LoadProducer producer, int backlog)
                throws IOException, InterruptedException {
            clients.configureGroup(
                    id,
                    Map.of(
                            "share.auto.offset.reset",
                            "earliest",
                            "share.heartbeat.interval.ms",
                            HEARTBEAT_MS,
                            "share.record.lock.duration.ms",
                            LOCK_MS));
            write(producer, PARTITIONS);
            for (int i = 0; i < consumers; i++) {
                members.start(() -> consume(clients));
            }
            members.await("a record for each member of " + id, () -> {
                write(producer, PARTITIONS);
                return served.get() == consumers;
            });
            awaitAccepted(written);
            isPaused = true;
            members.await("the pause of " + id, () -> waiting.get() == consumers);
            int first = written;
            long pausedNanos = System.nanoTime();
            write(producer, backlog);
            backlogMs = (System.nanoTime() - pausedNanos) / 1_000_000;
            isPaused = false;
            ThroughputSample from = awaitAccepted(first + backlog / 10);
            ThroughputSample to = awaitAccepted(written - backlog / 10);
            awaitAccepted(written);
            members.stop();
            delivered.requireEachOnce(id, written);
            if (accepted.sum() != written || to.records() == from.records()) {
                throw new IllegalStateException(accepted + " accepts were confirmed for " + written + " records, and "
                        + (to.records() - from.records()) + " were timed; if none, raise --queue-records");
            }
            Outcome outcome = to.since(from, VALUE_BYTES);
            outcome.put("backlogWriteMs", (double) backlogMs);
            return outcome;
        }

        private void write(LoadProducer producer, int count) {
            values.write(producer, topic, written, written + count);
            written += count;
        }

        private ThroughputSample awaitAccepted(int count) throws IOException, InterruptedException {
            members.await(count + " confirmed accepts of " + id, () -> accepted.sum() >= count);
            return ThroughputSample.now(system, accepted::sum);
        }

        private void consume(KafkaClients clients) {
            AtomicReference<@Nullable Exception> refusal = new AtomicReference<>();
            try (KafkaShareConsumer<byte[], byte[]> consumer = clients.shareConsumer(id)) {
                consumer.setAcknowledgementCommitCallback((offsets, failure) -> {
                    if (failure == null) {
                        offsets.values().forEach(each -> accepted.add(each.size()));
                    } else {
                        refusal.set(failure);
                    }
                });
                consumer.subscribe(List.of(topic.name()));
                boolean isServed = false;
                while (members.goesOn()) {
                    ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
                    records.forEach(record -> delivered.add(values.numberOf(record.value())));
                    if (!isServed && !records.isEmpty()) {
                        isServed = true;
                        served.incrementAndGet();
                    }
                    if (refusal.get() != null) {
                        throw new IllegalStateException("an accept failed; the backlog took " + backlogMs
                                + " ms to write, and locks last " + LOCK_MS + " ms: " + refusal.get());
                    }
                    pauseIfAsked();
                }
            }
        }

        private void pauseIfAsked() {
            if (isPaused) {
                waiting.incrementAndGet();
                while (isPaused && members.goesOn()) {
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            }
        }
    }
}
