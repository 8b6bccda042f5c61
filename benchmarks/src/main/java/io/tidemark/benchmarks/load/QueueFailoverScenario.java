// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.FindCoordinatorRequest;

/**
 * Kills the leader of a queue's only partition, or its coordinator, which is another node. The time runs until a record that was
 * due after the kill has been delivered and its accept confirmed: deliveries alone can continue briefly without a coordinator.
 */
record QueueFailoverScenario(boolean killsCoordinator) implements Scenario {
    private static final double PER_SECOND = 200;
    private static final int STEADY_RECORDS = 400;
    private static final int CANDIDATES = 500;
    private static final ProducerSettings AT_ONCE = new ProducerSettings(16_384, 0);
    private static final Duration POLL = Duration.ofMillis(10);

    @Override
    public String name() {
        return killsCoordinator ? "failover-queue-coordinator" : "failover-queue-leader";
    }

    @Override
    public boolean runsOn(String system) {
        return KafkaClients.runOnPlainBuild(system);
    }

    @Override
    public Timing timing() {
        return Timing.longTurns(30);
    }

    @Override
    public Outcome run(LogSystem system, RunTimes times) throws IOException, InterruptedException {
        TopicSpec topic = new TopicSpec(name(), 1);
        system.createTopic(topic, RunTimes.LIMIT);
        try (KafkaClients clients = new KafkaClients(system)) {
            TopicDescription described = clients.describe(topic);
            Node leader = described.partitions().get(0).leader();
            String group = groupAwayFrom(leader, described, system);
            int victim = killsCoordinator ? groupCoordinator(leader, group) : leader.id();
            int controller = KafkaClients.get(
                            clients.admin().describeMetadataQuorum().quorumInfo())
                    .leaderId();
            clients.configureGroup(group, Map.of("share.auto.offset.reset", "earliest"));
            try (LoadProducer producer = system.producer(AT_ONCE)) {
                Outcome outcome = new Queue(topic, group).kill(system.node(victim), clients, producer);
                outcome.describe(AT_ONCE, QueueScenario.VALUE_BYTES);
                outcome.note("perSecond", PER_SECOND);
                outcome.put("killedControllerCount", victim == controller ? 1 : 0);
                return outcome;
            } finally {
                system.start();
                clients.awaitAllInSync();
            }
        } finally {
            system.deleteTopic(name());
        }
    }

    /** Kafka keeps a group's members and its state on two coordinators. The chosen group has both on one node, as on Tidemark. */
    private String groupAwayFrom(Node leader, TopicDescription topic, LogSystem system) throws InterruptedException {
        for (int i = 0; i < CANDIDATES; i++) {
            String group = name() + "-" + UUID.randomUUID();
            int coordinator = groupCoordinator(leader, group);
            String stateKey = group + ":" + topic.topicId() + ":0";
            if (coordinator != leader.id()
                    && (system.name().startsWith("tidemark")
                            || Coordinators.find(leader, FindCoordinatorRequest.CoordinatorType.SHARE, stateKey)
                                    == coordinator)) {
                return group;
            }
        }
        throw new IllegalStateException("no group is coordinated by one node other than the leader " + leader.id());
    }

    private static int groupCoordinator(Node broker, String group) throws InterruptedException {
        return Coordinators.find(broker, FindCoordinatorRequest.CoordinatorType.GROUP, group);
    }

    /** One idempotent producer writes one partition, so a record's number is its offset. */
    private static final class Queue {
        private final NumberedValues values = new NumberedValues(QueueScenario.VALUE_BYTES);
        private final FailoverScenario.KillClock clock = new FailoverScenario.KillClock();
        private final Tally delivered = new Tally();
        private final Tally accepted = new Tally();
        private final AtomicInteger sent = new AtomicInteger(1);
        private final AtomicLong longestGapNanos = new AtomicLong();
        private final IntendedTimes due = new IntendedTimes(System.nanoTime(), PER_SECOND);
        private final TopicSpec topic;
        private final String group;

        Queue(TopicSpec topic, String group) {
            this.topic = topic;
            this.group = group;
        }

        Outcome kill(ProcessHandle victim, KafkaClients clients, LoadProducer producer) throws InterruptedException {
            values.write(producer, topic, 0, 1);
            try (Background consuming = new Background();
                    Background producing = new Background()) {
                consuming.start(() -> consume(clients, consuming));
                producing.start(() -> produce(producer, producing));
                consuming.await("the first accept of " + group, () -> accepted.distinct() > 0);
                awaitMoreAccepts(consuming);
                longestGapNanos.set(0);
                if (!FailoverScenario.kill(victim, clock)) {
                    throw new IllegalStateException(
                            "no accept of " + group + " was confirmed within a minute of the kill");
                }
                awaitMoreAccepts(consuming);
                double longestGapMs = longestGapNanos.get() / 1e6;
                producing.stop();
                clients.requireCount(topic, sent.get());
                consuming.await("the delivery of every record to " + group, () -> delivered.distinct() == sent.get());
                Outcome outcome = Outcome.empty();
                outcome.put("resumeMs", clock.firstAckMs());
                outcome.put("longestDeliveryGapMs", longestGapMs);
                outcome.put("redeliveredCount", delivered.repeats());
                return outcome;
            }
        }

        private void awaitMoreAccepts(Background consuming) throws InterruptedException {
            int number = sent.get() + STEADY_RECORDS;
            consuming.await(
                    "accepts beyond offset " + number, () -> accepted.contains(number) || accepted.distinct() > number);
        }

        private void produce(LoadProducer producer, Background thread) {
            while (thread.goesOn()) {
                long earlyNanos = due.dueNanos(sent.get()) - System.nanoTime();
                if (earlyNanos > 0) {
                    LockSupport.parkNanos(earlyNanos);
                } else {
                    // The partition's record count reveals a failed write.
                    producer.send(topic.name(), 0, values.value(sent.getAndIncrement()), failure -> {});
                }
            }
            producer.flush();
        }

        private void consume(KafkaClients clients, Background thread) {
            try (KafkaShareConsumer<byte[], byte[]> consumer = clients.shareConsumer(group)) {
                consumer.setAcknowledgementCommitCallback((offsets, failure) -> {
                    if (failure == null) {
                        offsets.values().forEach(each -> each.forEach(this::onAccepted));
                    }
                });
                consumer.subscribe(List.of(topic.name()));
                long lastNanos = System.nanoTime();
                while (thread.goesOn()) {
                    for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
                        long nowNanos = System.nanoTime();
                        longestGapNanos.accumulateAndGet(nowNanos - lastNanos, Math::max);
                        lastNanos = nowNanos;
                        onDelivered(record);
                    }
                }
            }
        }

        private void onDelivered(ConsumerRecord<byte[], byte[]> record) {
            int number = values.numberOf(record.value());
            if (number != record.offset()) {
                throw new IllegalStateException("record " + number + " was delivered at offset " + record.offset());
            }
            if (accepted.contains(number)) {
                throw new IllegalStateException("record " + number + " was delivered after its accept was confirmed");
            }
            delivered.add(number);
        }

        private void onAccepted(long offset) {
            accepted.add(Math.toIntExact(offset));
            clock.onAck(due.dueNanos(offset), System.nanoTime());
        }
    }
}
