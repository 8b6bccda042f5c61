// SPDX-License-Identifier: Apache-2.0
package io.tidemark.programs;

import io.tidemark.command.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A transactional producer and a group, which can each be stopped and started on another cluster. A transaction writes its
 * number to both partitions of {@link #ORDERS}, and sets or deletes a key of {@link #STOCK}. Every fourth one is aborted.
 */
final class Shop implements AutoCloseable {
    static final String ORDERS = "orders";
    static final String STOCK = "stock";
    static final String GROUP = "billing";
    static final int PARTITIONS = 2;

    private static final int PROGRESS = 20;
    private static final Duration PACE = Duration.ofMillis(50);

    private final List<String> committed = Collections.synchronizedList(new ArrayList<>());
    private final List<String> processed = Collections.synchronizedList(new ArrayList<>());
    private final Map<String, String> stock = new ConcurrentHashMap<>();
    private Loop producer = Loop.idle();
    private Loop group = Loop.idle();
    private int transactions;

    private interface Body {
        void runUntil(CountDownLatch stop) throws Exception;
    }

    private record Loop(CountDownLatch stop, CompletableFuture<?> done) {
        static Loop idle() {
            return new Loop(new CountDownLatch(0), CompletableFuture.completedFuture(null));
        }

        static Loop start(Body body) {
            Loop loop = new Loop(new CountDownLatch(1), new CompletableFuture<>());
            Thread thread = new Thread(() -> {
                try {
                    body.runUntil(loop.stop);
                    loop.done.complete(null);
                } catch (Exception failure) {
                    loop.done.completeExceptionally(failure);
                }
            });
            thread.start();
            return loop;
        }

        void finish() {
            stop.countDown();
            done.join();
        }
    }

    void startProducer(String bootstrap) {
        Map<String, Object> config = Map.of("bootstrap.servers", bootstrap, "transactional.id", "shop");
        producer = Loop.start(stop -> {
            try (var client = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
                client.initTransactions();
                while (!stop.await(PACE.toMillis(), TimeUnit.MILLISECONDS)) {
                    transact(client, ++transactions);
                }
            }
        });
    }

    private void transact(KafkaProducer<String, String> client, int number) throws Exception {
        String key = "item-" + number % 7;
        boolean deletes = number % 5 == 0;
        List<String> orders = new ArrayList<>();
        List<Future<?>> sent = new ArrayList<>();
        client.beginTransaction();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            orders.add(partition + "/" + number);
            sent.add(client.send(new ProducerRecord<>(ORDERS, partition, key, orders.get(partition))));
        }
        sent.add(client.send(new ProducerRecord<>(STOCK, key, deletes ? null : String.valueOf(number))));
        for (Future<?> acknowledgement : sent) {
            acknowledgement.get();
        }
        if (number % 4 == 0) {
            client.abortTransaction();
            return;
        }
        client.commitTransaction();
        stock.compute(key, (item, before) -> deletes ? null : String.valueOf(number));
        committed.addAll(orders);
    }

    void startGroup(String bootstrap) {
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                bootstrap,
                "group.id",
                GROUP,
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false);
        group = Loop.start(stop -> {
            try (var client = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
                client.subscribe(List.of(ORDERS));
                while (stop.getCount() > 0) {
                    var records = client.poll(PACE);
                    records.forEach(record -> processed.add(record.value()));
                    if (!records.isEmpty()) {
                        client.commitSync();
                    }
                }
            }
        });
    }

    /** Waits until the group has processed several orders that are not written yet. */
    void awaitProgress() {
        int wanted = committed.size() + PROGRESS;
        Polling.await()
                .until(() -> processed.size() >= wanted
                        || producer.done().isDone()
                        || group.done().isDone());
        // Reports the failure of either.
        producer.done().getNow(null);
        group.done().getNow(null);
    }

    void stopProducer() {
        producer.finish();
    }

    void stopGroup() {
        group.finish();
    }

    /** The orders of the committed transactions, by partition and then in the order of their commits. */
    List<String> committed() {
        return byPartition(committed);
    }

    /** What the group has received on all clusters, by partition and then in the order of arrival. */
    List<String> processed() {
        return byPartition(processed);
    }

    /** The latest committed value of each key that is not deleted. */
    Map<String, String> stock() {
        return Map.copyOf(stock);
    }

    private static List<String> byPartition(List<String> orders) {
        List<String> sorted = new ArrayList<>(orders);
        sorted.sort((left, right) -> left.charAt(0) - right.charAt(0));
        return sorted;
    }

    @Override
    public void close() {
        try {
            stopProducer();
        } finally {
            stopGroup();
        }
    }
}
