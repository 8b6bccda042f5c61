// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.mirror;

import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerGroupMetadata;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Transactions on the source during the faults and until it is lost. Each writes its number to every partition, and commits the
 * next number as its teller's group offset. After the failover the target must have exactly the transactions below those offsets.
 */
final class Transfers implements AutoCloseable {
    private static final String TOPIC = "transfers";
    private static final int TELLERS = 2;
    private static final int PARTITIONS = 3;
    private static final Duration PAUSE = Duration.ofMillis(20);

    /** A mirrored offset is capped at the log end, which in this partition is always above the number of transactions. */
    private static final TopicPartition POSITION = new TopicPartition(TOPIC, 0);

    private final Sites sites;
    private final Set<String> seen = ConcurrentHashMap.newKeySet();
    private final List<CompletableFuture<Void>> threads = new ArrayList<>();
    private volatile boolean closed;

    Transfers(Sites sites) {
        this.sites = sites;
        sites.source.createTopic(TOPIC, PARTITIONS, Map.of());
        IntStream.range(0, TELLERS).forEach(teller -> start(() -> transfer("teller" + teller)));
        start(this::readMirror);
    }

    /** How many records a consumer of the mirror has read. */
    int seenCount() {
        return seen.size();
    }

    /** Checks the promoted target, and returns a line for the report. */
    String check() {
        Map<String, Long> found = new TreeMap<>();
        try (Consumer consumer = Consumer.create(MirrorClients.config(sites.target))) {
            consumer.assign(partitions());
            Sites.await("all of " + TOPIC + " is read", () -> {
                consumer.poll(PAUSE).forEach(record -> found.merge(nameOf(record), 1L, Long::sum));
                return consumer.endOffsets(partitions()).entrySet().stream()
                        .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
            });
        }
        Map<String, Long> expected = new TreeMap<>();
        for (int teller = 0; teller < TELLERS; teller++) {
            String group = "teller" + teller;
            AtomicLong position = new AtomicLong();
            Sites.await(group + " has its offset", () -> {
                position.set(positionOf(sites.target, group));
                return true;
            });
            LongStream.range(0, position.get()).forEach(number -> partitions()
                    .forEach(each -> expected.put(group + "/" + number + "/" + each.partition(), 1L)));
        }
        Stream.of(expected.keySet(), found.keySet(), seen)
                .flatMap(Set::stream)
                .filter(name -> !expected.containsKey(name) || !Objects.equals(expected.get(name), found.get(name)))
                .findFirst()
                .ifPresent(name -> {
                    throw new IllegalStateException("the failover tore a transaction: record " + name + " is there "
                            + found.getOrDefault(name, 0L) + " times, is " + (expected.containsKey(name) ? "" : "not ")
                            + "below its group's offset, and was " + (seen.contains(name) ? "" : "not ")
                            + "read before");
                });
        return "transactions: " + expected.size() / PARTITIONS + " whole, which match their groups' offsets; "
                + seen.size() + " records read before the failover are still there";
    }

    private void start(Runnable client) {
        threads.add(CompletableFuture.runAsync(
                () -> {
                    while (!closed) {
                        try {
                            client.run();
                        } catch (TidemarkException e) {
                            // Expected during a fault. The run requires progress after the last one.
                            LockSupport.parkNanos(PAUSE.toNanos());
                        }
                    }
                },
                task -> new Thread(task, "transfers").start()));
    }

    /** Every seventh transaction is aborted, and repeated. */
    private void transfer(String teller) {
        TransactionalProducer producer = TransactionalProducer.create(
                sites.source.config().with("transactional.id", teller).with("max.block.ms", "5000"));
        try {
            long number = positionOf(sites.source, teller);
            for (int count = 1; !closed; count++) {
                producer.begin();
                byte[] value = (teller + "/" + number).getBytes(StandardCharsets.UTF_8);
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    var unused = producer.send(new ProducerRecord(
                            TOPIC, OptionalInt.of(partition), OptionalLong.empty(), null, value, List.of()));
                }
                producer.sendOffsets(
                        Map.of(POSITION, new OffsetAndMetadata(number + 1)),
                        new ConsumerGroupMetadata(teller, ConsumerGroupMetadata.NO_GENERATION, "", Optional.empty()));
                LockSupport.parkNanos(PAUSE.toNanos());
                if (count % 7 == 0) {
                    producer.abort();
                } else {
                    producer.commit();
                    number++;
                }
            }
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    private void readMirror() {
        try (Consumer consumer = Consumer.create(MirrorClients.config(sites.target))) {
            consumer.assign(partitions());
            while (!closed) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> seen.add(nameOf(record)));
            }
        }
    }

    private static long positionOf(ProcessCluster cluster, String group) {
        try (GroupConsumer consumer =
                GroupConsumer.create(MirrorClients.config(cluster).with("group.id", group))) {
            return consumer.committed(List.of(POSITION))
                    .getOrDefault(POSITION, new OffsetAndMetadata(0))
                    .offset();
        }
    }

    private static String nameOf(ConsumerRecord record) {
        return new String(Objects.requireNonNull(record.value()), StandardCharsets.UTF_8) + "/" + record.partition();
    }

    private static List<TopicPartition> partitions() {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(number -> new TopicPartition(TOPIC, number))
                .toList();
    }

    @Override
    public void close() {
        closed = true;
        threads.forEach(CompletableFuture::join);
    }
}
