// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.DataClients.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.Admin;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ProduceResponseData;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Incremental fetch sessions. A long poll lasts as long as the socket's timeout, so one that misses its record fails. */
@Timeout(120)
@Tag("ci")
class KafkaFetchSessionsTest {
    private static final int PARTITIONS = 8;
    private static final int LONG_MS = 60_000;
    private static EmbeddedCluster cluster;
    private static Admin admin;

    private final String topic = "t-" + UUID.randomUUID();
    private KafkaSocket reader;
    private KafkaSocket writer;
    private Uuid topicId;
    private int version = 18;
    private int sessionId;
    private int epoch;

    @BeforeAll
    static void startCluster() {
        cluster = EmbeddedCluster.of(1);
        admin = Admin.create(cluster.clientConfig());
    }

    @AfterAll
    static void stopCluster() {
        admin.close();
        cluster.close();
        assertThat(cluster.faults()).isEmpty();
    }

    @BeforeEach
    @Timeout(120)
    void createTopic() throws Exception {
        reader = new KafkaSocket(cluster.kafkaBootstrap());
        writer = new KafkaSocket(cluster.kafkaBootstrap());
        admin.createTopic(topic, PARTITIONS, 1, Map.of());
        await(() -> writer.describe(topic).errorCode() == 0);
        topicId = writer.describe(topic).topicId();
        await(() -> partitions(writer.call(12, full().setSessionEpoch(-1), new FetchResponseData())).stream()
                .allMatch(partition -> partition.errorCode() == 0));
    }

    @AfterEach
    void disconnect() throws IOException {
        reader.close();
        writer.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 13})
    void aResponseHasOnlyWhatChangedAndALongPollEndsWithARecordInAQuietPartition(int fetchVersion) throws Exception {
        version = fetchVersion;
        open();
        for (int partition : List.of(3, 0, 7)) {
            reader.send(KafkaSocket.frame(version, longPoll(next(Map.of()))));
            write(partition);
            assertThat(partitions(reader.receive(version, new FetchResponseData())))
                    .singleElement()
                    .matches(result -> result.partitionIndex() == partition && count(result) == 1);
            assertThat(call(next(Map.of(partition, 1L))).responses()).isEmpty();
        }
    }

    @Test
    void aLongPollAddsUpTheBytesOfAllPartitions() throws Exception {
        open();
        int bytes = PARTITIONS * batch().sizeInBytes();
        reader.send(KafkaSocket.frame(version, longPoll(next(Map.of())).setMinBytes(bytes)));
        for (int partition = 0; partition < PARTITIONS; partition++) {
            write(partition);
        }
        assertThat(partitions(reader.receive(version, new FetchResponseData())))
                .hasSize(PARTITIONS)
                .allMatch(result -> count(result) == 1);
    }

    @Test
    void partitionsTakeTurnsUnderASizeLimit() throws Exception {
        open();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            write(partition);
        }
        await(() -> partitions(call(next(Map.of()))).size() == PARTITIONS);
        List<Integer> served = new ArrayList<>();
        for (int i = 0; i < PARTITIONS; i++) {
            partitions(call(next(Map.of()).setMaxBytes(1))).forEach(result -> served.add(result.partitionIndex()));
        }
        assertThat(served).hasSize(PARTITIONS).doesNotHaveDuplicates();
    }

    @Test
    void aQuietPartitionReportsItsNewLogStartAndItsDeletion() throws Exception {
        open();
        write(2);
        call(next(Map.of(2, 1L)));
        assertThat(call(next(Map.of())).responses()).isEmpty();
        var all = new DeleteRecordsRequestData.DeleteRecordsPartition()
                .setPartitionIndex(2)
                .setOffset(1);
        writer.call(
                2,
                new DeleteRecordsRequestData()
                        .setTopics(List.of(new DeleteRecordsRequestData.DeleteRecordsTopic()
                                .setName(topic)
                                .setPartitions(List.of(all)))),
                new DeleteRecordsResponseData());
        await(() -> partitions(call(next(Map.of()))).stream().anyMatch(result -> result.logStartOffset() == 1));

        admin.deleteTopic(topic);

        await(() -> partitions(call(next(Map.of()))).stream()
                        .filter(result -> result.errorCode() == Errors.UNKNOWN_TOPIC_ID.code())
                        .count()
                == PARTITIONS);
    }

    @Test
    void aWrongIdEpochOrKindOfTopicIsRefusedAndAClosedSessionIsGone() throws Exception {
        open();
        assertThat(errorOf(reader, 18, sessionId ^ 1, epoch)).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
        assertThat(errorOf(writer, 18, sessionId, epoch)).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
        assertThat(errorOf(reader, 18, sessionId, epoch + 1)).isEqualTo(Errors.INVALID_FETCH_SESSION_EPOCH);
        assertThat(errorOf(reader, 12, sessionId, epoch)).isEqualTo(Errors.FETCH_SESSION_TOPIC_ID_ERROR);
        assertThat(errorOf(reader, 18, sessionId, epoch)).isEqualTo(Errors.NONE);
        assertThat(errorOf(reader, 18, sessionId, -1)).isEqualTo(Errors.NONE);
        assertThat(errorOf(reader, 18, sessionId, epoch + 1)).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);

        open();
        FetchResponseData emptied = call(
                forget(next(Map.of()), IntStream.range(0, PARTITIONS).boxed().toList()));
        assertThat(emptied.errorCode()).isZero();
        assertThat(emptied.sessionId()).isZero();
    }

    @Test
    void everyRecordArrivesOnceWhilePartitionsComeAndGo() throws Exception {
        open();
        Random random = new Random(1);
        long[] written = new long[PARTITIONS];
        long[] read = new long[PARTITIONS];
        Map<Integer, Long> changes = new TreeMap<>();
        for (int round = 0; round < 200; round++) {
            int paused = random.nextInt(PARTITIONS);
            int busy = (paused + 1 + random.nextInt(PARTITIONS - 1)) % PARTITIONS;
            changes.remove(paused);
            reader.send(KafkaSocket.frame(version, longPoll(forget(next(changes), List.of(paused)))));
            changes.clear();
            for (int partition : List.of(paused, busy)) {
                write(partition);
                written[partition]++;
            }
            for (PartitionData result : partitions(reader.receive(version, new FetchResponseData()))) {
                int partition = result.partitionIndex();
                assertThat(partition).isNotEqualTo(paused);
                ((MemoryRecords) result.records()).records().forEach(record -> assertThat(record.offset())
                        .isEqualTo(read[partition]++));
                changes.put(partition, read[partition]);
            }
            changes.put(paused, read[paused]);
        }
        while (!Arrays.equals(read, written)) {
            FetchResponseData response = call(longPoll(next(changes)));
            changes.clear();
            for (PartitionData result : partitions(response)) {
                read[result.partitionIndex()] += count(result);
                changes.put(result.partitionIndex(), read[result.partitionIndex()]);
            }
        }
    }

    @Test
    void theJavaConsumerReadsQuietPartitionsInASession() throws Exception {
        try (var consumer = DataClients.consumer(cluster.kafkaBootstrap(), topic, Map.of())) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> new TopicPartition(topic, partition))
                    .toList());
            consumer.seekToBeginning(consumer.assignment());
            for (int i = 0; i < 3 * PARTITIONS; i++) {
                write(i * 3 % PARTITIONS);
                assertThat(DataClients.values(consumer, 1)).hasSize(1);
            }
        }
    }

    /** Creates a session at offset 0 of every partition, and lets them become quiet. */
    private void open() throws IOException {
        FetchResponseData response = call(full());
        assertThat(partitions(response)).hasSize(PARTITIONS);
        sessionId = response.sessionId();
        epoch = 1;
        assertThat(sessionId).isPositive();
        assertThat(call(next(Map.of())).responses()).isEmpty();
    }

    private FetchRequestData full() {
        Map<Integer, Long> offsets = new TreeMap<>();
        IntStream.range(0, PARTITIONS).forEach(partition -> offsets.put(partition, 0L));
        return request(offsets).setSessionEpoch(0);
    }

    private FetchRequestData next(Map<Integer, Long> offsets) {
        return request(offsets).setSessionId(sessionId).setSessionEpoch(epoch++);
    }

    private FetchRequestData request(Map<Integer, Long> offsets) {
        FetchRequestData request = KafkaSocket.fetchRequest(topic, topicId, 0);
        List<FetchPartition> partitions = new ArrayList<>();
        offsets.forEach((partition, offset) -> partitions.add(new FetchPartition()
                .setPartition(partition)
                .setFetchOffset(offset)
                .setPartitionMaxBytes(1 << 20)));
        request.topics().get(0).setPartitions(partitions);
        return request;
    }

    private FetchRequestData forget(FetchRequestData request, List<Integer> partitions) {
        return request.setForgottenTopicsData(List.of(new FetchRequestData.ForgottenTopic()
                .setTopic(topic)
                .setTopicId(topicId)
                .setPartitions(partitions)));
    }

    private static FetchRequestData longPoll(FetchRequestData request) {
        return request.setMinBytes(1).setMaxWaitMs(LONG_MS);
    }

    private FetchResponseData call(FetchRequestData request) throws IOException {
        return reader.call(version, request, new FetchResponseData());
    }

    private static Errors errorOf(KafkaSocket socket, int version, int id, int epoch) throws IOException {
        var request = new FetchRequestData().setSessionId(id).setSessionEpoch(epoch);
        return Errors.forCode(
                socket.call(version, request, new FetchResponseData()).errorCode());
    }

    private static List<PartitionData> partitions(FetchResponseData response) {
        assertThat(response.errorCode()).isZero();
        return response.responses().stream()
                .flatMap(each -> each.partitions().stream())
                .toList();
    }

    private static int count(PartitionData result) {
        return result.records().sizeInBytes() / batch().sizeInBytes();
    }

    private static MemoryRecords batch() {
        return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[20]));
    }

    private void write(int partition) throws IOException {
        var request = KafkaSocket.produceRequest(topic, batch());
        request.topicData().forEach(data -> data.partitionData().get(0).setIndex(partition));
        assertThat(writer.call(11, request, new ProduceResponseData()).responses())
                .allMatch(response -> response.partitionResponses().get(0).errorCode() == 0);
    }
}
