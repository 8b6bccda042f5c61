// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.DataClients.await;
import static io.tidemark.v1.RetractionChange.RETRACTION_CHANGE_REINSTATE;
import static io.tidemark.v1.RetractionChange.RETRACTION_CHANGE_RETRACT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.tidemark.client.admin.RetractionClient;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Kafka clients on a log with retracted records. A value says what should become of its record: {@code bad} ones are retracted, and
 * {@code aborted} ones belong to an aborted transaction.
 */
@Tag("ci")
@Timeout(180)
class KafkaRetractionsTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final List<String> WRITTEN = new ArrayList<>();

    /** Ahead of the markers, whose timestamps a look-up finds too. */
    private static final long START_MS = System.currentTimeMillis() + 600_000;

    @TempDir
    static Path audit;

    private static EmbeddedCluster cluster;
    private static Admin admin;
    private static RetractionClient retractions;
    private static long badProducerId;
    private static long endOffset;

    @BeforeAll
    @Timeout(180)
    static void writeAndRetract() throws Exception {
        cluster = EmbeddedCluster.of(1, Map.of("audit.log.dir", audit.toString()));
        admin = Admin.create(Map.of("bootstrap.servers", cluster.kafkaBootstrap()));
        retractions = new RetractionClient(cluster.clientConfig());
        Uuid topicId = ShareClients.create(admin, new NewTopic(ORDERS.topic(), 1, (short) 1));
        List<RetractedSpan> spans = new ArrayList<>();
        try (var bad = producer(Map.of("transactional.id", "faulty"))) {
            bad.initTransactions();
            writeTransactions(bad, spans);
        }
        for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
            try (var producer = producer(Map.of("compression.type", codec, "client.id", codec))) {
                long first = write(producer, "bad", "good", "bad", "good", "bad");
                Stream.of(0, 2, 4)
                        .forEach(
                                at -> spans.add(span(first + at, first + at + 1).build()));
                endOffset = first + 5;
            }
        }
        retractions.change(RETRACTION_CHANGE_RETRACT, List.of(row(topicId, spans)));

        await(() -> Files.readString(audit.resolve("producers.jsonl")).contains("\"client_id\":\"zstd\""));
        assertThat(audit.resolve("producers.jsonl"))
                .content()
                .contains("\"producer_id\":" + badProducerId + ",\"transactional_id\":\"faulty\"");
    }

    /** An aborted transaction crosses each edge of a span for any producer. One for the faulty producer follows. */
    private static void writeTransactions(KafkaProducer<String, String> bad, List<RetractedSpan> spans)
            throws Exception {
        try (var good = producer(Map.of("transactional.id", "sound"))) {
            good.initTransactions();
            bad.beginTransaction();
            write(bad, "aborted");
            badProducerId =
                    admin.describeProducers(List.of(ORDERS)).partitionResult(ORDERS).get().activeProducers().stream()
                            .mapToLong(ProducerState::producerId)
                            .sum();
            long start = write(bad, "bad aborted");
            bad.abortTransaction();
            good.beginTransaction();
            long end = write(good, "bad aborted") + 1;
            write(good, "aborted");
            good.abortTransaction();
            spans.add(span(start, end).build());

            bad.beginTransaction();
            good.beginTransaction();
            start = write(bad, "bad", "bad");
            write(good, "good");
            end = write(bad, "bad") + 1;
            bad.commitTransaction();
            good.commitTransaction();
            spans.add(span(start, end).setProducerId(badProducerId).build());
            bad.beginTransaction();
            write(bad, "good");
            bad.commitTransaction();
        }
    }

    @AfterAll
    static void stopCluster() {
        retractions.close();
        admin.close();
        cluster.close();
        assertThat(cluster.faults()).isEmpty();
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> more) {
        Map<String, Object> config = new HashMap<>(more);
        config.put("linger.ms", 10_000);
        return DataClients.producer(cluster.kafkaBootstrap(), config);
    }

    /** Writes one batch, and returns its first offset. Timestamps are the positions in {@link #WRITTEN}. */
    private static long write(KafkaProducer<String, String> producer, String... values) throws Exception {
        var sent = Stream.of(values)
                .map(value -> {
                    WRITTEN.add(value + " " + WRITTEN.size());
                    return producer.send(new ProducerRecord<>(
                            ORDERS.topic(), 0, START_MS + WRITTEN.size(), "k", WRITTEN.get(WRITTEN.size() - 1)));
                })
                .toList();
        producer.flush();
        return sent.get(0).get().offset();
    }

    private static RetractedSpan.Builder span(long start, long end) {
        return RetractedSpan.newBuilder()
                .setStartOffset(start)
                .setEndOffset(end)
                .setArrivedUntilMs(System.currentTimeMillis());
    }

    private static Retraction row(Uuid topicId, List<RetractedSpan> spans) {
        ByteBuffer id = ByteBuffer.allocate(16)
                .putLong(topicId.getMostSignificantBits())
                .putLong(topicId.getLeastSignificantBits());
        return Retraction.newBuilder()
                .setId("a")
                .setTopicId(ByteString.copyFrom(id.flip()))
                .addAllSpans(spans)
                .build();
    }

    private static List<String> expected(String isolation) {
        return WRITTEN.stream()
                .filter(value -> !value.startsWith("bad"))
                .filter(value -> isolation.equals("read_uncommitted") || !value.startsWith("aborted"))
                .toList();
    }

    private static List<String> readToEnd(TopicPartition partition, long end, Map<String, Object> config)
            throws Exception {
        List<String> values = new ArrayList<>();
        try (var consumer = DataClients.consumer(cluster.kafkaBootstrap(), partition.topic(), config)) {
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(50)).forEach(record -> values.add(record.value()));
            }
            assertThat(consumer.currentLag(partition)).hasValue(0);
        }
        return values;
    }

    @ParameterizedTest
    @ValueSource(strings = {"read_committed", "read_uncommitted"})
    void aConsumerGetsEveryOtherRecordAndReachesTheEnd(String isolation) throws Exception {
        for (int maxBytes : List.of(1, 1 << 20)) {
            assertThat(readToEnd(
                            ORDERS,
                            endOffset,
                            Map.of("isolation.level", isolation, "max.partition.fetch.bytes", maxBytes)))
                    .isEqualTo(expected(isolation));
        }
    }

    @Test
    void lookUpsByTimePassOverRetractedRecords() throws Exception {
        assertThat(offsetOf(OffsetSpec.maxTimestamp())).isEqualTo(endOffset - 2);
        assertThat(offsetOf(OffsetSpec.forTimestamp(START_MS + WRITTEN.size() - 2)))
                .isEqualTo(endOffset - 2);
        assertThat(offsetOf(OffsetSpec.forTimestamp(START_MS + WRITTEN.size()))).isEqualTo(-1);
    }

    private static long offsetOf(OffsetSpec spec) throws Exception {
        return admin.listOffsets(Map.of(ORDERS, spec))
                .partitionResult(ORDERS)
                .get()
                .offset();
    }

    @Test
    void aLockedRecordIsNeitherDeliveredAgainNorCopiedToADeadLetter() throws Exception {
        TopicPartition jobs = new TopicPartition("jobs", 0);
        Uuid topicId = ShareClients.create(admin, new NewTopic(jobs.topic(), 1, (short) 1));
        ShareClients.create(admin, ShareClients.forDeadLetters(new NewTopic("dlq.jobs", 1, (short) 1)));
        ShareClients.configure(
                admin,
                "workers",
                "errors.deadletterqueue.topic.name",
                "dlq.jobs",
                "errors.deadletterqueue.copy.record.enable",
                "true");
        Retraction row;
        try (var producer = producer(Map.of());
                var worker = ShareClients.consumer(
                        Map.of("bootstrap.servers", cluster.kafkaBootstrap()),
                        "workers",
                        jobs.topic(),
                        Map.of("share.acknowledgement.mode", "explicit"))) {
            ShareClients.write(producer, jobs.topic(), 0, 4);
            var locked = ShareClients.poll(worker);
            row = row(topicId, List.of(span(1, 3).build()));

            retractions.change(RETRACTION_CHANGE_RETRACT, List.of(row));
            locked.forEach(record -> worker.acknowledge(
                    record, record.offset() == 1 ? AcknowledgeType.REJECT : AcknowledgeType.RELEASE));
            worker.commitSync();

            var again = ShareClients.poll(worker);
            assertThat(again).extracting(ConsumerRecord::value).containsExactly("v0", "v3");
            again.forEach(worker::acknowledge);
            worker.commitSync();
        }
        assertThat(ShareClients.deadLetters(cluster.kafkaBootstrap(), "dlq.jobs", 1))
                .singleElement()
                .asString()
                .startsWith("null|jobs|0|1|");

        retractions.change(RETRACTION_CHANGE_REINSTATE, List.of(row));
        assertThat(readToEnd(jobs, 4, Map.of())).containsExactly("v0", "v1", "v2", "v3");
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(strings = {"read_committed", "read_uncommitted"})
    void librdkafkaGetsEveryOtherRecordAndCommitsTheEnd(String isolation) throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/kcat")), "install kcat");
        Process kcat = new ProcessBuilder(
                        "kcat",
                        "-b",
                        cluster.kafkaBootstrap(),
                        "-q",
                        "-e",
                        "-X",
                        "isolation.level=" + isolation,
                        "-X",
                        "check.crcs=true",
                        "-X",
                        "auto.offset.reset=earliest",
                        "-G",
                        isolation,
                        ORDERS.topic())
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(kcat.waitFor()).isZero();
            assertThat(new String(kcat.getInputStream().readAllBytes(), UTF_8).lines())
                    .containsExactlyElementsOf(expected(isolation));
        } finally {
            kcat.destroyForcibly();
        }
        assertThat(admin.listConsumerGroupOffsets(isolation)
                        .partitionsToOffsetAndMetadata()
                        .get())
                .hasEntrySatisfying(
                        ORDERS, committed -> assertThat(committed.offset()).isEqualTo(endOffset));
    }
}
