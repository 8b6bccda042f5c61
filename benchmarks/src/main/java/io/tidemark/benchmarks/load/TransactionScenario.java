// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Back-to-back transactions of one Kafka producer with default settings, each with one record for each of three partitions.
 *
 * @param isTuned whether Kafka's partition leaders retry a busy coordinator after 1 ms instead of 20
 */
record TransactionScenario(boolean isTuned) implements Scenario {
    private static final int PARTITIONS = 3;
    private static final int VALUE_BYTES = 100;

    @Override
    public String name() {
        return isTuned ? "transactions-tuned" : "transactions";
    }

    @Override
    public boolean runsOn(String system) {
        return KafkaClients.runOn(system);
    }

    @Override
    public Needs needs() {
        return isTuned
                ? new Needs(Map.of("add.partitions.to.txn.retry.backoff.ms", "1"), Map.of(), false)
                : Needs.NOTHING;
    }

    @Override
    public Outcome run(LogSystem system, RunTimes times) throws IOException, InterruptedException {
        TopicSpec topic = new TopicSpec(name(), PARTITIONS);
        system.createTopic(topic, RunTimes.LIMIT);
        NumberedValues values = new NumberedValues(VALUE_BYTES);
        try (KafkaClients clients = new KafkaClients(system);
                KafkaProducer<byte[], byte[]> producer = clients.transactionalProducer("benchmark")) {
            producer.initTransactions();
            int first = transact(producer, values, 0, times.warmUp(), new LatencyRecord(0, 0));
            ThroughputSample from = ThroughputSample.now(system, () -> first);
            LatencyRecord durations = new LatencyRecord(
                    from.nanos(),
                    from.nanos() + times.measured().plus(RunTimes.LIMIT).toNanos());
            int end = transact(producer, values, first, times.measured(), durations);
            ThroughputSample to = ThroughputSample.now(system, () -> end);
            clients.requireCommittedOnce(List.of(topic), values, end * PARTITIONS, RunTimes.LIMIT);
            Outcome outcome = Outcome.empty();
            outcome.note("partitions", PARTITIONS);
            outcome.put("transactionsPerSecond", (end - first) / to.secondsSince(from));
            outcome.put("transactionP50Micros", durations.quantileMicros(0.5));
            outcome.put("transactionP99Micros", durations.quantileMicros(0.99));
            outcome.put(
                    "nodeCpuMicrosPerTransaction",
                    (to.nodes().cpuSeconds() - from.nodes().cpuSeconds()) * 1e6 / (end - first));
            to.addMachineUseSince(from, outcome);
            return outcome;
        } finally {
            system.deleteTopic(name());
        }
    }

    /** Commits at least one transaction, and returns the number of the next. */
    @SuppressWarnings("FutureReturnValueIgnored") // A failed record fails the commit.
    private int transact(
            KafkaProducer<byte[], byte[]> producer,
            NumberedValues values,
            int first,
            Duration time,
            LatencyRecord durations) {
        long startNanos = System.nanoTime();
        int next = first;
        do {
            long beginNanos = System.nanoTime();
            producer.beginTransaction();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                producer.send(
                        new ProducerRecord<>(name(), partition, null, values.value(next * PARTITIONS + partition)));
            }
            // Without this, kafka-clients 4 can send the commit ahead of the records.
            producer.flush();
            producer.commitTransaction();
            durations.ended(beginNanos, System.nanoTime());
            next++;
        } while (System.nanoTime() - startNanos < time.toNanos());
        return next;
    }
}
