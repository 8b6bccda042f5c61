// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.DataClients.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The requests that move where a reader starts: committed offsets and record deletions. */
@Timeout(90)
@Tag("ci")
class KafkaPositionsTest {
    private static EmbeddedCluster cluster;
    private static Admin admin;
    private static KafkaSocket broker;

    private final String name = "t-" + UUID.randomUUID();

    @BeforeAll
    static void start() throws Exception {
        cluster = EmbeddedCluster.of(1, Map.of("offsets.topic.num.partitions", "1"));
        admin = Admin.create(cluster.clientConfig());
        broker = new KafkaSocket(cluster.kafkaBootstrap());
        var find = new FindCoordinatorRequestData().setKey("any");
        await(() -> broker.call(1, find, new FindCoordinatorResponseData()).errorCode() == 0);
    }

    @AfterAll
    static void stop() throws IOException {
        broker.close();
        admin.close();
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, -2, -1001, Long.MIN_VALUE})
    void aNegativeOffsetIsReadBackByKafkaClientsAndIsNoPositionForNativeOnes(long offset) throws Exception {
        create(name, Map.of());
        commit(40);
        commit(offset);

        var all = new OffsetFetchRequestData().setGroupId(name).setTopics(null);
        assertThat(broker.call(7, all, new OffsetFetchResponseData()).topics())
                .flatExtracting(topic -> topic.partitions())
                .extracting(partition -> partition.committedOffset(), partition -> partition.metadata())
                .containsExactly(tuple(offset, "note"));
        try (GroupAdmin groups = GroupAdmin.create(cluster.clientConfig());
                GroupConsumer consumer =
                        GroupConsumer.create(cluster.clientConfig().with("group.id", name))) {
            assertThat(groups.describeGroup(name).getOffsetsList()).isEmpty();
            assertThat(consumer.committed(List.of(new TopicPartition(name, 0)))).isEmpty();
        }
    }

    private void commit(long offset) throws Exception {
        var partition =
                new OffsetCommitRequestPartition().setCommittedOffset(offset).setCommittedMetadata("note");
        var request = new OffsetCommitRequestData()
                .setGroupId(name)
                .setTopics(List.of(new OffsetCommitRequestTopic().setName(name).setPartitions(List.of(partition))));
        await(() -> broker.call(7, request, new OffsetCommitResponseData())
                        .topics()
                        .get(0)
                        .partitions()
                        .get(0)
                        .errorCode()
                == 0);
    }

    @Test
    void recordsAreDeletedOnlyWhereTheCleanupPolicyDeletes() throws Exception {
        List<String> topics = List.of(name + "-c", name + "-d", name + "-cd", "__consumer_offsets", "absent");
        create(topics.get(0), Map.of("cleanup.policy", "compact"));
        create(topics.get(1), Map.of("cleanup.policy", "delete"));
        create(topics.get(2), Map.of("cleanup.policy", "compact,delete"));

        assertThat(deleteAll(topics, 0))
                .containsExactly(
                        Errors.POLICY_VIOLATION,
                        Errors.NONE,
                        Errors.NONE,
                        Errors.INVALID_TOPIC_EXCEPTION,
                        Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(broker.list(7, topics.get(0), -2).offset()).isZero();
        assertThat(broker.list(7, topics.get(2), -2).offset()).isOne();
        assertThat(deleteAll(topics, 9)).containsOnly(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    private static List<Errors> deleteAll(List<String> topics, int partition) throws IOException {
        var all = new DeleteRecordsPartition().setPartitionIndex(partition).setOffset(-1);
        var request = new DeleteRecordsRequestData()
                .setTimeoutMs(30_000)
                .setTopics(topics.stream()
                        .map(topic -> new DeleteRecordsTopic().setName(topic).setPartitions(List.of(all)))
                        .toList());
        return broker.call(2, request, new DeleteRecordsResponseData()).topics().stream()
                .map(topic -> Errors.forCode(topic.partitions().find(partition).errorCode()))
                .toList();
    }

    /** With one record. */
    private static void create(String topic, Map<String, String> configs) throws Exception {
        admin.createTopic(topic, 1, 1, configs);
        MemoryRecords batch = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1], new byte[1]));
        await(() -> broker.produce(11, topic, batch).errorCode() == 0);
    }
}
