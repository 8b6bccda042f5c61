// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.clients.admin.OffsetSpec;

/** The load of {@code tuned-1k}, at the speed at which it reaches the disk. */
final class SteadyScenario implements Scenario {
    static final int PARTITIONS = 6;
    static final int VALUE_BYTES = 1024;
    static final ProducerSettings TUNED = ProducerSettings.tuned(256 << 10, "none");
    static final Duration EXTENSION = Duration.ofSeconds(4);

    private static final int CHECKED_RECORDS = 20_000;
    /** A sync also takes along some later writes, which moves a part of the bytes across the window's edges. */
    private static final double MIN_ON_DISK = 0.7;

    @Override
    public String name() {
        return "steady-1k";
    }

    @Override
    public boolean runsOn(String system) {
        return KafkaClients.runOn(system);
    }

    @Override
    public Timing timing() {
        return Timing.shortTurns(70);
    }

    @Override
    public Outcome run(LogSystem system, RunTimes times) throws IOException, InterruptedException {
        TopicSpec topic = new TopicSpec(name(), PARTITIONS);
        system.createTopic(topic, RunTimes.LIMIT);
        try (KafkaClients clients = new KafkaClients(system)) {
            Outcome outcome = write(system, clients, topic, times).outcome(VALUE_BYTES);
            outcome.describe(TUNED, VALUE_BYTES);
            outcome.note("partitions", PARTITIONS);
            checkFirstRecords(system, clients, topic);
            return outcome;
        } finally {
            system.deleteTopic(name());
        }
    }

    /** Throws unless the topic holds as many records as were sent, and the disk has taken three copies of the measured ones. */
    static Writeback.Window write(LogSystem system, KafkaClients clients, TopicSpec topic, RunTimes times)
            throws IOException, InterruptedException {
        NumberedValues values = new NumberedValues(VALUE_BYTES);
        AtomicInteger sent = new AtomicInteger(PARTITIONS);
        LongAdder acknowledged = new LongAdder();
        LoadProducer.Completion count = failure -> acknowledged.add(failure == null ? 1 : 0);
        Writeback.Window window;
        try (LoadProducer producer = system.producer(TUNED);
                Background load = new Background()) {
            values.write(producer, topic, 0, PARTITIONS);
            load.start(() -> {
                while (load.goesOn()) {
                    producer.send(
                            topic.name(), LoadProducer.ANY_PARTITION, values.value(sent.getAndIncrement()), count);
                }
                producer.flush();
            });
            window = Writeback.measure(
                    system,
                    acknowledged::sum,
                    times.with(times.warmUp(), times.measured().plus(EXTENSION)));
        }
        clients.requireCount(topic, sent.get());
        long replicaBytes = window.records() * VALUE_BYTES * TopicSpec.REPLICATION_FACTOR;
        if (window.diskBytes() < MIN_ON_DISK * replicaBytes) {
            throw new IllegalStateException("the disk took only " + window.diskBytes() + " of the replicas' "
                    + replicaBytes + " bytes; put --work on a block device, or raise --measure-s");
        }
        return window;
    }

    static void checkFirstRecords(LogSystem system, KafkaClients clients, TopicSpec topic) throws InterruptedException {
        NumberedValues values = new NumberedValues(VALUE_BYTES);
        long wanted = Math.min(CHECKED_RECORDS, clients.offsets(topic, OffsetSpec.latest()));
        Tally read = new Tally();
        try (Background reader = new Background()) {
            reader.start(() -> {
                try (LoadConsumer consumer = system.consumer(topic, LogSystem.StartAt.BEGINNING)) {
                    while (reader.goesOn() && read.distinct() < wanted) {
                        consumer.poll(Duration.ofMillis(100), value -> read.add(values.numberOf(value)));
                    }
                }
            });
            reader.await("a read of " + topic.name(), () -> read.distinct() >= wanted);
        }
        if (read.repeats() > 0) {
            throw new IllegalStateException(topic.name() + " has " + read.repeats() + " duplicates");
        }
    }
}
