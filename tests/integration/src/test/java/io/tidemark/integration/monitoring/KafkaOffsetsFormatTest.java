// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.monitoring;

import static io.tidemark.integration.Polling.await;
import static io.tidemark.wire.ReservedNames.OFFSETS_TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.engine.group.GroupRecord;
import io.tidemark.engine.group.GroupRecordCodec;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Kafka's consumer reads the offsets topic, as a lag monitor does. */
@Timeout(120)
@Tag("ci")
class KafkaOffsetsFormatTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition OFFSETS = new TopicPartition(OFFSETS_TOPIC, 0);
    private static final EmbeddedCluster CLUSTER = EmbeddedCluster.of(
            1,
            Map.of(
                    "kafka.offsets.format.enable", "true",
                    "group.initial.rebalance.delay.ms", "0",
                    "offsets.topic.num.partitions", "1",
                    "transaction.state.log.num.partitions", "1"));

    @BeforeAll
    static void createTopic() {
        try (Admin admin = Admin.create(CLUSTER.clientConfig())) {
            admin.createTopic(ORDERS.topic(), 1, 1, Map.of());
        }
    }

    @AfterAll
    static void stop() {
        CLUSTER.close();
        assertThat(CLUSTER.faults()).isEmpty();
    }

    @Test
    void aMonitorFollowsAGroupFromItsFirstMemberToItsDeletion() throws Exception {
        try (KafkaConsumer<byte[], byte[]> monitor = consumer(Map.of("max.partition.fetch.bytes", "1"));
                AdminClient admin = AdminClient.create(Map.of("bootstrap.servers", CLUSTER.kafkaBootstrap()))) {
            try (KafkaConsumer<byte[], byte[]> member = consumer(Map.of("group.id", "billing"))) {
                member.subscribe(List.of(ORDERS.topic()));
                await().until(() -> member.poll(Duration.ofMillis(20)).isEmpty()
                        && !member.assignment().isEmpty());
                member.commitSync(Map.of(ORDERS, new OffsetAndMetadata(5)));
                monitor.assign(List.of(OFFSETS));

                assertThat(readToEnd(monitor, "billing")).containsExactly("members 1", "orders-0 5");
            }
            assertThat(readToEnd(monitor, "billing")).containsExactly("members 0");

            admin.deleteConsumerGroups(List.of("billing")).all().get();

            assertThat(readToEnd(monitor, "billing")).containsExactly("orders-0 deleted", "members deleted");
        }
    }

    @Test
    @SuppressWarnings("removal") // The constructor is the only way to commit for a group without joining it.
    void onlyCommittedTransactionsAppearAndOtherReadersGetTheStoredRecords() {
        Map<String, Object> settings = Map.of("bootstrap.servers", CLUSTER.kafkaBootstrap(), "transactional.id", "pay");
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
                KafkaConsumer<byte[], byte[]> monitor = consumer(Map.of("isolation.level", "read_committed"));
                Consumer stored = Consumer.create(CLUSTER.clientConfig().with("auto.offset.reset", "earliest"))) {
            producer.initTransactions();
            for (long offset = 1; offset <= 3; offset++) {
                producer.beginTransaction();
                producer.sendOffsetsToTransaction(
                        Map.of(ORDERS, new OffsetAndMetadata(offset)), new ConsumerGroupMetadata("payments"));
                if (offset == 1) {
                    producer.abortTransaction();
                } else if (offset == 2) {
                    producer.commitTransaction();
                }
            }
            monitor.assign(List.of(OFFSETS));

            assertThat(readToEnd(monitor, "payments")).containsExactly("orders-0 2");

            stored.assign(List.of(new io.tidemark.client.TopicPartition(OFFSETS_TOPIC, 0)));
            await().until(() -> stored.poll(Duration.ofMillis(20)).stream()
                    .map(record -> GroupRecordCodec.decode(Objects.requireNonNull(record.key()), record.value()))
                    .anyMatch(GroupRecord.Pending.class::isInstance));
            producer.abortTransaction();
        }
    }

    @Test
    void anOlderMonitorGetsTheLatestOffsetWithVersionZeroButNoLookupByTime() throws IOException {
        String[] address = CLUSTER.kafkaAddress(1).split(":", 2);
        try (Socket socket = new Socket(address[0], Integer.parseInt(address[1]))) {
            await().until(() -> listOffsets(socket, -1).equals("0000" + "00000001" + "0000000000000000"));
            assertThat(listOffsets(socket, 1_000)).isEqualTo("0023" + "00000000");
        }
    }

    /** The error code and the array of offsets, in hexadecimal. */
    private static String listOffsets(Socket socket, long timestamp) throws IOException {
        String partition = "00000001" + "00066f7264657273" + "00000001" + "00000000";
        byte[] request = HexFormat.of()
                .parseHex("00020000" + "00000009" + "ffff" + "ffffffff" + partition
                        + HexFormat.of().toHexDigits(timestamp) + "00000001");
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + request.length)
                        .putInt(request.length)
                        .put(request)
                        .array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return HexFormat.of().formatHex(in.readNBytes(in.readInt())).replaceFirst("^00000009" + partition, "");
    }

    private static KafkaConsumer<byte[], byte[]> consumer(Map<String, String> own) {
        Map<String, Object> settings = new HashMap<>(own);
        settings.put("bootstrap.servers", CLUSTER.kafkaBootstrap());
        settings.put("auto.offset.reset", "earliest");
        settings.put("enable.auto.commit", "false");
        settings.put("fetch.max.wait.ms", "20");
        return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /** The position must reach the end, although the last stored record may have no counterpart. */
    private static List<String> readToEnd(KafkaConsumer<byte[], byte[]> monitor, String groupId) {
        long endOffset =
                Objects.requireNonNull(monitor.endOffsets(List.of(OFFSETS)).get(OFFSETS));
        List<String> lines = new ArrayList<>();
        await().until(() -> {
            for (ConsumerRecord<byte[], byte[]> record : monitor.poll(Duration.ofMillis(20))) {
                ByteBuffer key = ByteBuffer.wrap(record.key());
                boolean isOffset = key.getShort() == 1;
                if (string(key).equals(groupId)) {
                    String subject = isOffset ? string(key) + "-" + key.getInt() : "members";
                    lines.add(subject + " " + (record.value() == null ? "deleted" : number(isOffset, record.value())));
                }
            }
            return monitor.position(OFFSETS) >= endOffset;
        });
        return lines;
    }

    /** The committed offset, or the count that follows a group's type, generation, protocol and leader. */
    private static long number(boolean isOffset, byte[] bytes) {
        ByteBuffer value = ByteBuffer.wrap(bytes).position(Short.BYTES);
        if (isOffset) {
            return value.getLong();
        }
        assertThat(string(value)).isEqualTo("consumer");
        assertThat(value.getInt()).isPositive();
        assertThat(string(value).isEmpty()).isEqualTo(string(value).isEmpty());
        return value.getInt();
    }

    private static String string(ByteBuffer in) {
        byte[] bytes = new byte[Math.max(0, in.getShort())];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
