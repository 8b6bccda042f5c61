// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;

/** A cluster with a store, by default of one node, and the commands and records of the tier tests. */
final class Site implements AutoCloseable {
    static final String TIERED = " --config remote.storage.enable=true --config local.retention.bytes=65536"
            + " --config segment.bytes=65536 --config delete.grace.ms=0";

    private static final int VALUE_BYTES = 10_000;

    final EmbeddedCluster cluster;

    /** Without tiered storage if the store is null. */
    Site(@Nullable Path store) {
        this(store, EmbeddedCluster.builder().nodes(1));
    }

    Site(@Nullable Path store, EmbeddedCluster.Builder nodes) {
        this(store, nodes, Duration.ofMillis(100));
    }

    /** @param checks how often retention and compaction run */
    Site(@Nullable Path store, EmbeddedCluster.Builder nodes, Duration checks) {
        cluster = nodes.settings(Map.of(
                        "remote.log.storage.url", store == null ? "" : store.toString(),
                        "remote.log.delete.delay.ms", "2000",
                        "log.retention.check.interval.ms", String.valueOf(checks.toMillis()),
                        "offsets.topic.num.partitions", "1",
                        "transaction.state.log.num.partitions", "1"))
                .start();
    }

    /** Stops the only node for the time of an action. */
    void whileStopped(ThrowingRunnable action) {
        cluster.stop(1);
        try {
            assertThatCode(action::run).doesNotThrowAnyException();
        } finally {
            cluster.start(1);
            cluster.awaitReady();
        }
    }

    CommandRun run(String line) {
        return CommandRun.of(
                new NetworkClients(), (line + " --bootstrap-server " + cluster.bootstrapServers()).split(" ", -1));
    }

    /** Returns both streams. */
    String run(int exitCode, String line) {
        CommandRun ended = run(line);
        assertThat(ended.exitCode())
                .as("%s%n%s%s", line, ended.out(), ended.err())
                .isEqualTo(exitCode);
        return ended.out() + ended.err();
    }

    /** The option that repeats the erasure whose command has printed this. */
    static String repeat(String output) {
        return output.replaceFirst("(?s).*( --repeat \\w+\\.[0-9a-f]+).*", "$1");
    }

    static ProducerRecord record(String topic, int partition, String label) {
        byte[] value = new byte[VALUE_BYTES];
        new Random(label.hashCode()).nextBytes(value);
        return new ProducerRecord(
                topic,
                OptionalInt.of(partition),
                OptionalLong.empty(),
                label.getBytes(StandardCharsets.UTF_8),
                value,
                List.of());
    }

    void write(String topic, String label, int count) {
        try (Producer producer = Producer.create(cluster.clientConfig())) {
            IntStream.range(0, count)
                    .forEach(i -> producer.send(record(topic, 0, label + i)).join());
        }
    }

    /** Each committed record's partition, offset, key and the hash of its value, in that order. */
    List<String> read(String topic) {
        List<ConsumerRecord> records = new ArrayList<>();
        try (Consumer consumer = Consumer.create(cluster.clientConfig().with("isolation.level", "read_committed"))) {
            List<TopicPartition> partitions = consumer.partitionsFor(topic);
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                consumer.poll(Duration.ofMillis(20)).forEach(records::add);
            }
        }
        return records.stream()
                .sorted(Comparator.comparingInt(ConsumerRecord::partition))
                .map(record -> record.partition() + "@" + record.offset() + " "
                        + new String(Objects.requireNonNull(record.key()), StandardCharsets.UTF_8) + " "
                        + Arrays.hashCode(record.value()))
                .toList();
    }

    /** The tier of a partition, as {@code topic describe} prints it. */
    JsonObject tier(String topic, int partition) {
        return JsonParser.parseString(run("topic describe -o json " + topic).out())
                .getAsJsonObject()
                .getAsJsonArray("topics")
                .get(0)
                .getAsJsonObject()
                .getAsJsonArray("partitions")
                .get(partition)
                .getAsJsonObject()
                .getAsJsonObject("tier");
    }

    /** Waits until the records below the offset are only in the store. */
    void awaitRemote(String topic, int partition, long offset) {
        eventually(
                () -> assertThat(tier(topic, partition).get("localStartOffset").getAsLong())
                        .as("%s", tier(topic, partition))
                        .isGreaterThanOrEqualTo(offset));
    }

    static void eventually(ThrowingRunnable check) {
        await().atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .ignoreExceptions()
                .untilAsserted(check);
    }

    /** The data objects of a topic's first partition, oldest first. */
    List<Path> objects(Path store, String topic) throws IOException {
        String id;
        try (Admin admin = Admin.create(cluster.clientConfig())) {
            id = Uuids.of(admin.describeTopics(List.of(topic)).get(0).getTopicId())
                    .toString();
        }
        try (Stream<Path> tiers = Files.list(store)) {
            for (Path directory : tiers.map(tier -> tier.resolve(id).resolve("0"))
                    .filter(Files::exists)
                    .toList()) {
                try (Stream<Path> files = Files.list(directory)) {
                    return files.filter(file -> file.toString().contains("/data-"))
                            .sorted()
                            .toList();
                }
            }
        }
        return List.of();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
