// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.DataClients.await;
import static io.tidemark.integration.kafka.DataClients.consumer;
import static io.tidemark.integration.kafka.DataClients.producer;
import static io.tidemark.integration.kafka.DataClients.values;
import static io.tidemark.integration.kafka.KafkaSocket.fetchRequest;
import static io.tidemark.integration.kafka.KafkaSocket.frame;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.serialization.Serde;
import io.tidemark.client.serialization.TypedProducer;
import io.tidemark.record.RecordBatch;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/** Kafka's data APIs on one broker. Each test has its own topic, which the broker creates automatically. */
@Timeout(90)
@Tag("scaled")
class KafkaDataTest {
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
    private static EmbeddedCluster cluster;

    private final String topic = "t-" + UUID.randomUUID();
    private final Logger log = (Logger) LoggerFactory.getLogger("io.tidemark");
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private KafkaSocket broker;
    private Uuid topicId;

    @BeforeAll
    static void startCluster() {
        cluster = EmbeddedCluster.of(1, Map.of("auto.create.topics.enable", "true"));
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @BeforeEach
    @Timeout(90)
    void createTopic() throws Exception {
        logged.list = new CopyOnWriteArrayList<>();
        logged.start();
        log.addAppender(logged);
        broker = new KafkaSocket(cluster.kafkaBootstrap());
        await(() -> broker.describe(topic).errorCode() == 0
                && broker.list(7, topic, -1).errorCode() == 0);
        topicId = broker.describe(topic).topicId();
    }

    @AfterEach
    void theBrokerMetNothingUnexpected() throws IOException {
        broker.close();
        log.detachAppender(logged);
        assertThat(logged.list)
                .filteredOn(event -> event.getLevel().equals(Level.ERROR))
                .isEmpty();
        assertThat(cluster.faults()).isEmpty();
    }

    private static MemoryRecords batch(long... timestamps) {
        return MemoryRecords.withRecords(
                Compression.NONE,
                Arrays.stream(timestamps)
                        .mapToObj(time -> new SimpleRecord(time, new byte[20]))
                        .toArray(SimpleRecord[]::new));
    }

    private static MemoryRecords idempotent(int sequence, int bytes) {
        return MemoryRecords.withIdempotentRecords(
                Compression.NONE, 7, (short) 0, sequence, new SimpleRecord(1, new byte[bytes]));
    }

    private Errors errorOf(MemoryRecords batch) throws IOException {
        return Errors.forCode(broker.produce(11, topic, batch).errorCode());
    }

    @Test
    void recordsOfEitherProtocolAndEveryCodecAreReadThroughBoth() throws Exception {
        List<String> written = new ArrayList<>();
        for (String codec : CODECS) {
            try (var kafka = producer(cluster.kafkaBootstrap(), Map.of("compression.type", codec));
                    Producer grpc = Producer.create(cluster.clientConfig().with("compression.type", codec))) {
                String value = codec.repeat(5_000);
                assertThat(kafka.send(new ProducerRecord<>(topic, "key", value))
                                .get()
                                .offset())
                        .isEqualTo(written.size());
                new TypedProducer<>(grpc, Serde.STRING, Serde.STRING)
                        .send(topic, "key", "grpc" + value)
                        .join();
                written.addAll(List.of(value, "grpc" + value));
            }
        }
        try (var kafka = consumer(
                        cluster.kafkaBootstrap(),
                        topic,
                        Map.of("isolation.level", "read_committed", "max.partition.fetch.bytes", 1));
                Consumer grpc = Consumer.create(cluster.clientConfig().with("auto.offset.reset", "earliest"))) {
            assertThat(values(kafka, written.size())).isEqualTo(written);
            assertThat(kafka.endOffsets(kafka.assignment()).values()).containsExactly(10L);
            grpc.assign(grpc.partitionsFor(topic));
            List<String> read = new ArrayList<>();
            while (read.size() < written.size()) {
                grpc.poll(Duration.ofMillis(100)).forEach(record -> read.add(new String(record.value(), UTF_8)));
            }
            assertThat(read).isEqualTo(written);
        }
    }

    @Test
    void everyVersionServesAKnownTopicAndGivesNoOffsetForAnUnknownOne() throws IOException {
        for (int version = 3; version <= 11; version++) {
            assertThat(broker.produce(version, topic, batch(1)).baseOffset()).isEqualTo(version - 3);
            assertThat(broker.produce(version, "absent", batch(1)).baseOffset()).isEqualTo(-1);
        }
        for (int version = 4; version <= 18; version++) {
            assertThat(broker.fetch(version, fetchRequest(topic, topicId, 8))
                            .records()
                            .sizeInBytes())
                    .isEqualTo(batch(1).sizeInBytes());
            var absent = broker.fetch(version, fetchRequest("absent", Uuid.ONE_UUID, 0));
            assertThat(Errors.forCode(absent.errorCode()))
                    .isEqualTo(version < 13 ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.UNKNOWN_TOPIC_ID);
            assertThat(absent.highWatermark()).isEqualTo(-1);
        }
        for (int version = 1; version <= 11; version++) {
            assertThat(broker.list(version, topic, -1).offset()).isEqualTo(9);
            assertThat(broker.list(version, "absent", -1).offset()).isEqualTo(-1);
        }
        for (int version = 2; version <= 4; version++) {
            assertThat(epochEnd(
                            version, broker.describe(topic).partitions().get(0).leaderEpoch()))
                    .isEqualTo(9);
            assertThat(epochEnd(version, 1_000)).isEqualTo(-1);
        }
        for (int version = 0; version <= 12; version++) {
            assertThat(broker.call(version, KafkaSocket.metadataRequest(topic), new MetadataResponseData())
                            .topics()
                            .find(topic)
                            .partitions())
                    .hasSize(1);
        }
    }

    @Test
    void everyVersionServesLargeBatchesAsTheyWereWritten() throws IOException {
        List<ByteBuffer> written = new ArrayList<>();
        for (int sizeBytes : List.of(200_000, 10, 70_000)) {
            byte[] value = new byte[sizeBytes];
            new Random(sizeBytes).nextBytes(value);
            written.add(ByteBuffer.wrap(value));
            assertThat(errorOf(MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1, value))))
                    .isEqualTo(Errors.NONE);
        }
        for (int version = 4; version <= 18; version++) {
            var read = (MemoryRecords)
                    broker.fetch(version, fetchRequest(topic, topicId, 0)).records();
            read.batches().forEach(batch -> batch.ensureValid());
            assertThat(read.records()).map(record -> record.value()).isEqualTo(written);
        }
    }

    private long epochEnd(int version, int epoch) throws IOException {
        return broker.call(version, KafkaSocket.epochRequest(topic, epoch), new OffsetForLeaderEpochResponseData())
                .topics()
                .find(topic)
                .partitions()
                .get(0)
                .endOffset();
    }

    @Test
    void offsetsAreFoundByTimeAndByLargestTimestamp() throws IOException {
        assertThat(broker.list(7, topic, -3).offset()).isEqualTo(-1);
        for (MemoryRecords batch : List.of(batch(10, 899), batch(20, 900, 900), batch(900, 30))) {
            assertThat(errorOf(batch)).isEqualTo(Errors.NONE);
        }
        assertThat(broker.list(7, topic, -3))
                .extracting(found -> found.offset(), found -> found.timestamp())
                .containsExactly(3L, 900L);
        assertThat(broker.list(7, topic, 15).offset()).isEqualTo(1);
        assertThat(broker.list(7, topic, 901).offset()).isEqualTo(-1);
    }

    @Test
    void theFirstRecordHasTheLargestTimestampIfNoRecordHasOne() throws IOException {
        assertThat(errorOf(batch(-1, -1))).isEqualTo(Errors.NONE);
        assertThat(broker.list(7, topic, -3))
                .extracting(found -> found.offset(), found -> found.timestamp())
                .containsExactly(0L, -1L);
    }

    @Test
    void specialTimestampsNeedTheirVersionAndTheTieredOnesHaveNoOffset() throws IOException {
        assertThat(errorOf(batch(10))).isEqualTo(Errors.NONE);
        for (var special : Map.of(-3, 7, -4, 8, -5, 9, -6, 11).entrySet()) {
            assertThat(broker.list(special.getValue() - 1, topic, special.getKey())
                            .errorCode())
                    .isEqualTo(Errors.UNSUPPORTED_VERSION.code());
            var found = broker.list(special.getValue(), topic, special.getKey());
            assertThat(found.errorCode()).isZero();
            assertThat(found.offset()).isEqualTo(special.getKey() <= -5 ? -1 : 0);
        }
        assertThat(broker.list(11, topic, -7).errorCode()).isEqualTo(Errors.UNSUPPORTED_VERSION.code());
        assertThat(broker.list(11, "absent", -5).errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        var twice = KafkaSocket.listRequest(topic, -1);
        twice.setTopics(Collections.nCopies(2, twice.topics().get(0)));
        assertThat(broker.call(11, twice, new ListOffsetsResponseData()).topics())
                .allMatch(each -> each.partitions().get(0).errorCode() == Errors.INVALID_REQUEST.code());
    }

    @Test
    void aProduceRequestAboveTheSizeThatEveryNodeAcceptsIsWrittenOnALargerHeap() throws IOException {
        int batches = 24;
        var request = KafkaSocket.produceRequest(
                topic, MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1, new byte[1_000_000])));
        request.topicData()
                .forEach(data -> data.setPartitionData(
                        Collections.nCopies(batches, data.partitionData().get(0))));
        assertThat(broker.call(11, request, new ProduceResponseData()).responses())
                .flatExtracting(response -> response.partitionResponses())
                .extracting(result -> result.baseOffset())
                .isEqualTo(LongStream.range(0, batches).boxed().toList());
    }

    @Test
    void batchesBehindARefusedFirstOneAreOutOfOrderAndARetryIsWrittenOnce() throws IOException {
        assertThat(errorOf(idempotent(0, 1 << 20))).isEqualTo(Errors.MESSAGE_TOO_LARGE);
        assertThat(errorOf(idempotent(1, 1))).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        for (int sequence : List.of(0, 1, 0, 1, 2)) {
            assertThat(broker.produce(11, topic, idempotent(sequence, 1)).baseOffset())
                    .isEqualTo(sequence);
        }
    }

    @Test
    void newRecordsUnderARestartedSequenceAreNeverAcknowledged() throws IOException {
        for (int sequence = 0; sequence < 8; sequence++) {
            assertThat(errorOf(idempotent(sequence, 1))).isEqualTo(Errors.NONE);
        }

        for (int sequence = 0; sequence < 8; sequence++) {
            assertThat(errorOf(idempotent(sequence, 2))).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        }
    }

    @Test
    void aLongPollReturnsAWriteThatHadNoAcknowledgement() throws IOException {
        broker.send(frame(11, fetchRequest(topic, topicId, 0).setMinBytes(1).setMaxWaitMs(Integer.MAX_VALUE)));
        try (KafkaSocket writer = new KafkaSocket(cluster.kafkaBootstrap())) {
            writer.send(frame(7, KafkaSocket.produceRequest(topic, batch(1)).setAcks((short) 0)));
            assertThat(writer.describe(topic).topicId()).isEqualTo(topicId);
        }
        assertThat(broker.receive(11, new FetchResponseData())
                        .responses()
                        .get(0)
                        .partitions()
                        .get(0)
                        .lastStableOffset())
                .isEqualTo(1);
    }

    @Test
    void aFetchBeyondTheEndIsOutOfRangeEvenWithoutALeaderEpoch() throws Exception {
        await(() -> broker.fetch(4, fetchRequest(topic, topicId, 5)).errorCode() == Errors.OFFSET_OUT_OF_RANGE.code());
    }

    @Test
    void aTopicIsNotCreatedAgainstTheClientsWishOrWithAnIllegalName() throws IOException {
        var response = broker.call(
                12,
                KafkaSocket.metadataRequest("unwanted").setAllowAutoTopicCreation(false),
                new MetadataResponseData());
        assertThat(response.topics().find("unwanted").errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        assertThat(broker.describe("a b").errorCode()).isEqualTo(Errors.INVALID_TOPIC_EXCEPTION.code());
    }

    private static int seeds() {
        return Boolean.getBoolean("tidemark.full") ? 5_000 : 300;
    }

    private static byte[] mutated(byte[] intact, int from, Random random) {
        byte[] bytes = intact.clone();
        for (int i = random.nextInt(3); i >= 0; i--) {
            bytes[random.nextInt(from, bytes.length)] =
                    (byte) (random.nextBoolean() ? random.nextInt(-1, 3) : random.nextInt());
        }
        return bytes;
    }

    @Test
    void mutatedRequestsAffectOnlyTheirOwnConnection() throws IOException {
        ApiMessage produce = KafkaSocket.produceRequest(topic, batch(1));
        ApiMessage fetch = fetchRequest(topic, topicId, 0);
        List<byte[]> intact = List.of(
                frame(3, produce),
                frame(11, produce),
                frame(4, fetch),
                frame(16, fetch),
                frame(18, fetchRequest(topic, topicId, 0).setSessionEpoch(0)),
                frame(1, KafkaSocket.listRequest(topic, 1)),
                frame(8, KafkaSocket.listRequest(topic, -3)),
                frame(4, KafkaSocket.epochRequest(topic, 0)),
                frame(4, new InitProducerIdRequestData()),
                frame(12, KafkaSocket.metadataRequest("a b")));
        for (int seed = 0; seed < seeds(); seed++) {
            try (KafkaSocket peer = new KafkaSocket(cluster.kafkaBootstrap())) {
                peer.send(mutated(intact.get(seed % intact.size()), 2, new Random(seed)));
                peer.drain();
            }
        }
        assertThat(errorOf(batch(1))).isEqualTo(Errors.NONE);
    }

    @Test
    void aMutatedBatchWithAValidChecksumIsRefusedOrReadableByKafkasOwnReader() throws IOException {
        for (int seed = 0; seed < seeds(); seed++) {
            SimpleRecord record =
                    new SimpleRecord(5, "key".getBytes(UTF_8), "value".repeat(4).getBytes(UTF_8));
            MemoryRecords intact = MemoryRecords.withRecords(
                    Compression.of(CODECS.get(seed % CODECS.size())).build(), record, record);
            ByteBuffer bytes = ByteBuffer.wrap(mutated(
                    ByteString.copyFrom(intact.buffer()).toByteArray(),
                    RecordBatch.CRC_COVERAGE_START,
                    new Random(seed)));
            RecordBatch.setProducer(bytes, -1, (short) 0, 0);
            var result = broker.produce(11, topic, MemoryRecords.readableRecords(bytes));
            if (RecordBatch.isTransactional(bytes)) {
                assertThat(Errors.forCode(result.errorCode()))
                        .as("seed %d, a transactional batch without an id", seed)
                        .isEqualTo(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
            } else if (result.errorCode() == 0) {
                MemoryRecords stored =
                        (MemoryRecords) broker.fetch(16, fetchRequest(topic, topicId, result.baseOffset()))
                                .records();
                stored.firstBatch().ensureValid();
                assertThat(stored.records()).as("seed %d", seed).hasSize(2);
            } else {
                assertThat(Errors.forCode(result.errorCode()))
                        .as("seed %d", seed)
                        .isIn(
                                Errors.INVALID_RECORD,
                                Errors.INVALID_TIMESTAMP,
                                Errors.UNSUPPORTED_COMPRESSION_TYPE,
                                Errors.MESSAGE_TOO_LARGE);
            }
        }
    }

    @Test
    @Tag("full")
    void otherConnectionsAreServedWhileManyBatchesOfOneRequestAreDecompressed() throws Exception {
        int batches = 2_000;
        var request = KafkaSocket.produceRequest(
                        topic,
                        MemoryRecords.withRecords(Compression.zstd().build(), new SimpleRecord(1, new byte[1 << 20])))
                .setTimeoutMs(90_000);
        request.topicData()
                .forEach(data -> data.setPartitionData(
                        Collections.nCopies(batches, data.partitionData().get(0))));
        broker.send(frame(11, request));
        // Connections take the network threads in turn, so one of these shares the writer's.
        for (int i = 0; i < 2 * Runtime.getRuntime().availableProcessors(); i++) {
            try (KafkaSocket other = new KafkaSocket(cluster.kafkaBootstrap())) {
                await(() -> other.list(7, topic, -1).offset() > 0);
                assertThat(other.list(7, topic, -1).offset()).isLessThan(batches);
            }
        }
        assertThat(broker.receive(11, new ProduceResponseData())
                        .responses()
                        .iterator()
                        .next()
                        .partitionResponses())
                .extracting(result -> result.baseOffset())
                .isEqualTo(LongStream.range(0, batches).boxed().toList());
    }
}
