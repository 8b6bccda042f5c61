// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.RetractionClient;
import io.tidemark.integration.recovery.HiddenRecords.Written;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.serialization.StringSerializer;

/** One cluster of a {@link RetractionHistory}, as its applications and its operator use it. */
final class RetractingSite implements AutoCloseable {
    static final String TOPIC = "events";

    final Cluster cluster;
    final Wire wire;

    RetractingSite(Path directory) {
        cluster = new Cluster(directory);
        wire = new Wire(cluster.kafkaAddress());
        GroupMember.awaitCoordinator(wire);
    }

    /** A plain, an idempotent and a transactional producer take turns, each with batches of two or three records. */
    List<Written> write(Random random, Supplier<String> values) {
        List<Written> written = new ArrayList<>();
        try (var plain = producer("enable.idempotence", "false");
                var idempotent = producer("enable.idempotence", "true");
                var transactional = producer("transactional.id", "writer")) {
            transactional.initTransactions();
            transactional.beginTransaction();
            for (var producer : List.of(transactional, idempotent, plain, idempotent, transactional)) {
                Map<String, CompletableFuture<Long>> offsets = new HashMap<>();
                for (int count = 2 + random.nextInt(2); count > 0; count--) {
                    String value = values.get();
                    CompletableFuture<Long> offset = new CompletableFuture<>();
                    offsets.put(value, offset);
                    var unused = producer.send(
                            new ProducerRecord<>(TOPIC, 0, "key", value),
                            (stored, failure) -> offset.complete(failure == null ? stored.offset() : -1));
                }
                producer.flush();
                offsets.forEach((value, offset) ->
                        written.add(new Written(offset.join().intValue(), producerAt(offset.join()), value)));
            }
            transactional.commitTransaction();
        }
        written.sort((a, b) -> Integer.compare(a.offset(), b.offset()));
        return written;
    }

    private KafkaProducer<String, String> producer(String key, String value) {
        return new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        cluster.kafkaAddress(),
                        "linger.ms",
                        10_000,
                        "retry.backoff.ms",
                        10,
                        key,
                        value),
                new StringSerializer(),
                new StringSerializer());
    }

    private long producerAt(long offset) {
        assertThat(offset).as("the offset of a write").isNotNegative();
        var topic = new FetchRequestData.FetchTopic()
                .setTopicId(Wire.idOf(listing(TOPIC)))
                .setPartitions(List.of(new FetchRequestData.FetchPartition()
                        .setFetchOffset(offset)
                        .setPartitionMaxBytes(1)));
        return NotYet.get(() -> {
            var fetched = wire.call(13, new FetchRequestData().setTopics(List.of(topic)), new FetchResponseData())
                    .responses()
                    .get(0)
                    .partitions()
                    .get(0);
            var batches = ((MemoryRecords) fetched.records()).batches().iterator();
            NotYet.unless(batches.hasNext(), "offset " + offset + " is not readable");
            return batches.next().producerId();
        });
    }

    void change(RetractionChange change, Retraction.Builder row) {
        try (RetractionClient client = new RetractionClient(cluster.config())) {
            client.change(
                    change,
                    List.of(row.setTopicId(Uuids.toBytes(listing(TOPIC).id())).build()));
        }
    }

    /** Throws {@link NotYet} if there is no such topic. */
    Listing listing(String name) {
        return cluster.list(name).stream()
                .filter(topic -> topic.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new NotYet(name + " does not exist"));
    }

    Reading read(String name) {
        Listing topic = listing(name);
        return Objects.requireNonNull(
                        new TopicReader(wire, "readers").read(List.of(topic)).get(topic.id()))
                .get(0);
    }

    @Override
    public void close() {
        wire.close();
        List<String> faults = cluster.faults();
        cluster.close();
        assertThat(faults).isEmpty();
    }
}
