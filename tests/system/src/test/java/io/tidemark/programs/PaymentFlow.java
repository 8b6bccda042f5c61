// SPDX-License-Identifier: Apache-2.0
package io.tidemark.programs;

import io.tidemark.programs.LedgerAudit.Payment;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Sends up to 20 payments a second with a default Kafka producer, and records when each was sent and acknowledged. */
final class PaymentFlow implements AutoCloseable {
    static final String TOPIC = "payments";
    static final int PARTITIONS = 3;

    /** Coprime with the partitions, so that any run of 30 ids has every account in every partition. */
    private static final int ACCOUNTS = 10;

    private static final long PAUSE_MS = 50;
    private static final AtomicInteger IDS = new AtomicInteger();

    private final KafkaProducer<String, String> producer;
    private final ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();
    private final Map<Integer, Long> sentMs = new ConcurrentHashMap<>();
    private final Map<Integer, Long> acknowledgedMs = new ConcurrentHashMap<>();
    private final int firstId = IDS.getAndAdd(1_000_000);

    PaymentFlow(String bootstrap) {
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap), new StringSerializer(), new StringSerializer());
        var unused = sender.scheduleWithFixedDelay(this::send, 0, PAUSE_MS, TimeUnit.MILLISECONDS);
    }

    private synchronized int send() {
        int id = firstId + sentMs.size();
        Payment payment = new Payment(id, "account-" + id % ACCOUNTS, 1 + id % 997);
        sentMs.put(id, System.currentTimeMillis());
        var unused = producer.send(
                new ProducerRecord<>(TOPIC, id % PARTITIONS, String.valueOf(id), payment.value()),
                (written, failure) -> {
                    if (failure == null) {
                        acknowledgedMs.put(id, System.currentTimeMillis());
                    }
                });
        return id;
    }

    /**
     * Ends the flow with a payment for each account in each partition, and returns their ids. No earlier payment can be booked
     * after all of these.
     */
    Set<Integer> finish() throws InterruptedException {
        sender.shutdown();
        if (!sender.awaitTermination(1, TimeUnit.MINUTES)) {
            throw new AssertionError("the producer is blocked");
        }
        Set<Integer> last = new HashSet<>();
        while (last.size() < ACCOUNTS * PARTITIONS) {
            last.add(send());
        }
        producer.flush();
        return last;
    }

    Set<Integer> sent() {
        return sentBy(Long.MAX_VALUE);
    }

    Set<Integer> sentBy(long timeMs) {
        return idsBy(sentMs, timeMs);
    }

    Set<Integer> acknowledged() {
        return acknowledgedBy(Long.MAX_VALUE);
    }

    Set<Integer> acknowledgedBy(long timeMs) {
        return idsBy(acknowledgedMs, timeMs);
    }

    private static Set<Integer> idsBy(Map<Integer, Long> times, long timeMs) {
        return times.entrySet().stream()
                .filter(time -> time.getValue() <= timeMs)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    @Override
    public void close() {
        sender.shutdownNow();
        producer.close(Duration.ZERO);
    }
}
