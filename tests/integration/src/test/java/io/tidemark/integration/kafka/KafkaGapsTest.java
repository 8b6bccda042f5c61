// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.DataClients.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.transfer.ImportChunk;
import io.tidemark.client.transfer.RawBatches;
import io.tidemark.client.transfer.TransferClient;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Kafka clients on logs that hold batches without records. A layout has one letter for each batch: {@code r} has one record,
 * {@code p} is a placeholder for three offsets, {@code x} is one for an expired tombstone, {@code e} is an emptied batch of
 * a producer, {@code h} has kept the second of its two records, and {@code g} is a gap of 2^32 offsets and a placeholder.
 */
@Timeout(90)
@Tag("ci")
class KafkaGapsTest {
    private static final String OWNER = "restore:test";
    private static final int KAFKA_PYTHON = 4;
    private static final int KAFKA_GO = 10;
    private static final int KAFKA_JS = 11;
    private static final long TIME_MS = 1_000;
    private static EmbeddedCluster cluster;
    private static Admin admin;
    private static TransferClient transfers;

    private final String topic = "t-" + UUID.randomUUID();
    private final List<Long> stored = new ArrayList<>();
    private KafkaSocket broker;
    private Uuid topicId;
    private long endOffset;
    private byte isolation;

    @BeforeAll
    static void startCluster() {
        cluster = EmbeddedCluster.of(1);
        admin = Admin.create(cluster.clientConfig());
        transfers = TransferClient.create(cluster.clientConfig());
    }

    @AfterAll
    static void stopCluster() {
        transfers.close();
        admin.close();
        cluster.close();
        assertThat(cluster.faults()).isEmpty();
    }

    @BeforeEach
    void connect() throws IOException {
        broker = new KafkaSocket(cluster.kafkaBootstrap());
    }

    @AfterEach
    void disconnect() throws IOException {
        broker.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"xper", "rxprepeer", "rhxpe", "ppx", "e"})
    void everyVersionReadsEachRecordOnceAndReachesTheEndFromEveryOffset(String layout) throws Exception {
        restore(layout, false);
        for (int version = 4; version <= 18; version++) {
            for (int maxBytes : List.of(1, 140, 1 << 20)) {
                for (long from = 0; from < endOffset; from++) {
                    long first = from;
                    assertThat(readToEnd(version, from, maxBytes))
                            .as("version %d from %d with %d bytes", version, from, maxBytes)
                            .isEqualTo(stored.stream().filter(at -> at >= first).toList());
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"rp", "p", "rgp", "grg"})
    void aReaderOfCommittedRecordsReachesTheEndOfACopyOfAnySpan(String layout) throws Exception {
        restore(layout, false);
        isolation = 1;
        for (int version = 4; version <= 18; version++) {
            for (int maxBytes : List.of(1, 1 << 20)) {
                for (long from : List.of(0L, 1L, endOffset / 2, endOffset - 1)) {
                    assertThat(readToEnd(version, from, maxBytes))
                            .as("version %d from %d with %d bytes", version, from, maxBytes)
                            .isEqualTo(stored.stream().filter(at -> at >= from).toList());
                }
            }
        }
    }

    @Test
    void aLongRunOfEmptyBatchesIsCrossedWithTheSmallestFetchSize() throws Exception {
        restore("r" + "e".repeat(600) + "r", false);
        for (int version : List.of(4, KAFKA_GO, KAFKA_JS, 16)) {
            assertThat(readToEnd(version, 0, 1)).isEqualTo(stored);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4, KAFKA_GO, KAFKA_JS})
    void anOlderFetchAtAnEmptyTailWaitsForTheNextRecord(int version) throws Exception {
        restore("rxpe", false);
        broker.send(
                KafkaSocket.frame(version, request(1, 1 << 20).setMinBytes(1).setMaxWaitMs(60_000)));
        try (KafkaSocket writer = new KafkaSocket(cluster.kafkaBootstrap())) {
            // Gives a response that does not wait the time to leave first.
            writer.fetch(version, request(endOffset, 1).setMinBytes(1).setMaxWaitMs(100));
            writer.produce(
                    11,
                    topic,
                    MemoryRecords.withRecords(
                            org.apache.kafka.common.compress.Compression.NONE, new SimpleRecord(new byte[1])));
        }
        FetchResponseData response = broker.receive(version, new FetchResponseData());
        assertThat(batches(response.responses().get(0).partitions().get(0)))
                .extracting(MutableRecordBatch::baseOffset)
                .containsExactly(endOffset);
    }

    @ParameterizedTest
    @ValueSource(strings = {"read_uncommitted", "read_committed"})
    void theJavaConsumerReachesTheEndOfAnEmptyTail(String isolation) throws Exception {
        restore("perxpe", false);
        var config = Map.<String, Object>of("isolation.level", isolation, "max.partition.fetch.bytes", 1);
        try (var consumer = DataClients.consumer(cluster.kafkaBootstrap(), topic, config)) {
            List<Long> read = new ArrayList<>();
            while (consumer.position(new TopicPartition(topic, 0)) < endOffset) {
                consumer.poll(Duration.ofMillis(20)).forEach(record -> read.add(record.offset()));
            }
            assertThat(read).isEqualTo(stored);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLookUpByTimeFindsOnlyRecordsThatExist(boolean logAppendTime) throws Exception {
        restore("ephxe", logAppendTime);
        for (long timestamp : List.of(0L, TIME_MS, -3L)) {
            assertThat(broker.list(7, topic, timestamp).offset()).isEqualTo(stored.get(0));
        }
        assertThat(broker.list(7, topic, TIME_MS + endOffset - 1).offset()).isEqualTo(-1);
    }

    /** Advances as the strictest client of the version does, and fails on a response that harms it. */
    private List<Long> readToEnd(int version, long from, int maxBytes) throws IOException {
        List<Long> read = new ArrayList<>();
        long position = from;
        boolean deliversMarkers = version == KAFKA_GO || (version == KAFKA_PYTHON && isolation == 0);
        while (position < endOffset) {
            long fetched = position;
            List<MutableRecordBatch> batches = batches(broker.fetch(version, request(fetched, maxBytes)));
            assertThat(batches).isNotEmpty();
            assertThat(batches.subList(0, batches.size() - 1))
                    .as("kafka-go panics on consecutive empty batches")
                    .allMatch(batch -> batch.countOrNull() > 0);
            if (batches.get(0).countOrNull() == 0) {
                assertThat(version)
                        .as("kafka-python 2.0 throws on a response without any record")
                        .isNotEqualTo(KAFKA_PYTHON);
                assertThat(version == KAFKA_GO && fetched > 0)
                        .as("kafka-go returns to offset 1 after a response without any record")
                        .isFalse();
                assertThat(deliversMarkers)
                        .as("librdkafka takes a response without a record as too small")
                        .isTrue();
            }
            if (batches.size() > 1) {
                assertThat(batches.stream()
                                .mapToInt(MutableRecordBatch::sizeInBytes)
                                .sum())
                        .isLessThanOrEqualTo(maxBytes);
            }
            for (MutableRecordBatch batch : batches) {
                batch.ensureValid();
                if (batch.isControlBatch()) {
                    assertThat(batch.hasProducerId() || batch.isTransactional())
                            .as("an invented marker belongs to no transaction")
                            .isFalse();
                    assertThat(ControlRecordType.parse(batch.iterator().next().key()))
                            .isEqualTo(ControlRecordType.COMMIT);
                }
                for (Record record : batch) {
                    // kafka-go and kafka-python 2.0 deliver control records as messages.
                    if (record.offset() >= fetched && (!batch.isControlBatch() || deliversMarkers)) {
                        read.add(record.offset());
                    }
                    position = Math.max(position, record.offset() + 1);
                }
                // librdkafka and KafkaJS advance only by records.
                position = deliversMarkers ? batch.nextOffset() : position;
            }
            assertThat(position).isBetween(fetched + 1, endOffset);
        }
        return read;
    }

    private FetchRequestData request(long offset, int maxBytes) {
        FetchRequestData request = KafkaSocket.fetchRequest(topic, topicId, offset);
        request.topics().get(0).partitions().get(0).setPartitionMaxBytes(maxBytes);
        return request.setIsolationLevel(isolation);
    }

    private static List<MutableRecordBatch> batches(FetchResponseData.PartitionData partition) {
        List<MutableRecordBatch> batches = new ArrayList<>();
        ((MemoryRecords) partition.records()).batches().forEach(batches::add);
        return batches;
    }

    /** Imports the layout, as a restore or a mirror does, and makes the topic writable. */
    private void restore(String layout, boolean logAppendTime) throws Exception {
        ByteString id = admin.createTopic(
                        CreateTopicRequest.newBuilder()
                                .setName(topic)
                                .setPartitionCount(1)
                                .setReplicationFactor(1)
                                .putConfigs("retention.ms", "-1")
                                .build(),
                        TopicStatus.newBuilder()
                                .setState(TopicState.TOPIC_STATE_RESTORING)
                                .setOwner(OWNER)
                                .build())
                .getTopicId();
        ByteString bytes = ByteString.EMPTY;
        for (int i = 0; i < layout.length(); i++) {
            ByteBuffer batch = batch(layout.charAt(i), logAppendTime);
            BatchRecords.of(batch).forEach(record -> stored.add(record.offset()));
            endOffset = RecordBatch.endOffset(batch);
            bytes = bytes.concat(ByteString.copyFrom(batch));
        }
        transfers
                .importChunk(
                        new TransferPartition(topic, id, 0, OWNER),
                        new ImportChunk(0, new RawBatches(bytes, List.of(), 0), 0, 0))
                .join();
        admin.alterTopics(List.of(TopicAlteration.newBuilder()
                .setTopicId(id)
                .setState(TopicState.TOPIC_STATE_UNSPECIFIED)
                .build()));
        topicId = broker.describe(topic).topicId();
        await(() -> broker.fetch(12, request(endOffset, 1)).highWatermark() == endOffset
                && broker.list(7, topic, -1).offset() == endOffset);
    }

    private ByteBuffer batch(char kind, boolean logAppendTime) {
        if (kind == 'g') {
            return BatchSubset.placeholder(endOffset + (1L << 32), endOffset + (1L << 32) + 1, 0);
        } else if (kind == 'p' || kind == 'x') {
            return CompactedBatches.placeholder(endOffset, endOffset + (kind == 'p' ? 3 : 1), 0, kind == 'x');
        }
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        builder.producer(7, (short) 0, (int) endOffset);
        IntStream.range(0, kind == 'h' ? 2 : 1)
                .forEach(i -> builder.append(TIME_MS + endOffset, new byte[1], new byte[1], List.of()));
        ByteBuffer batch = builder.build(endOffset, 0);
        if (logAppendTime) {
            RecordBatch.setLogAppendTime(batch, TIME_MS + endOffset);
        }
        List<RecordView> records = new ArrayList<>();
        BatchRecords.of(batch).forEach(records::add);
        return kind == 'r' ? batch : BatchSubset.of(batch, records.subList(1, records.size()), -1);
    }
}
