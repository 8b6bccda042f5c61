// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.DataClients.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.Admin;
import io.tidemark.testkit.EmbeddedCluster;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What Kafka's requests see of a follower that is in no rack. */
@Timeout(120)
class KafkaFollowerTest {
    private static final String TOPIC = "t";

    private final EmbeddedCluster cluster =
            EmbeddedCluster.builder().brokers(2).voters(1).start();
    private int leader;
    private int follower;

    @BeforeEach
    @Timeout(120)
    void createTopic() {
        try (Admin admin = Admin.create(cluster.clientConfig())) {
            leader = admin.createTopic(TOPIC, 1, 2, Map.of()).getPartitions(0).getLeader();
        }
        follower = 3 - leader;
    }

    @AfterEach
    void stopCluster() {
        cluster.close();
        assertThat(cluster.faults()).isEmpty();
    }

    @Test
    void aFollowerServesOnlyTheDebuggingReplicaIdAndWaitsForTheRecord() throws Exception {
        try (KafkaSocket toFollower = new KafkaSocket(cluster.kafkaAddress(follower));
                var producer = DataClients.producer(cluster.kafkaBootstrap(), Map.of())) {
            producer.send(new ProducerRecord<>(TOPIC, "first")).get();
            FetchRequestData fromStart =
                    KafkaSocket.fetchRequest(TOPIC, toFollower.describe(TOPIC).topicId(), 0);
            fromStart.replicaState().setReplicaId(-2);
            await(() -> toFollower.fetch(18, fromStart).records().sizeInBytes() > 0);

            FetchRequestData fetch = KafkaSocket.fetchRequest(TOPIC, Uuid.ZERO_UUID, 1)
                    .setMinBytes(1)
                    .setMaxWaitMs(60_000);
            assertThat(toFollower.fetch(12, fetch).errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());

            toFollower.send(KafkaSocket.frame(12, fetch.setReplicaId(-2).setSessionEpoch(0)));
            producer.send(new ProducerRecord<>(TOPIC, "second")).get();
            FetchResponseData response = toFollower.receive(12, new FetchResponseData());
            assertThat(response.sessionId()).isZero();
            assertThat(((MemoryRecords) response.responses()
                                    .get(0)
                                    .partitions()
                                    .get(0)
                                    .records())
                            .records())
                    .extracting(record -> record.offset())
                    .containsExactly(1L);
        }
    }

    @Test
    void onlyMetadataVersionZeroLeavesOutAStoppedReplica() throws Exception {
        cluster.stop(follower);
        try (KafkaSocket toLeader = new KafkaSocket(cluster.kafkaAddress(leader))) {
            await(() -> toLeader.describe(TOPIC).partitions().stream()
                    .anyMatch(each -> !each.offlineReplicas().isEmpty()));
            for (int version = 0; version <= 1; version++) {
                var partition = toLeader.call(version, KafkaSocket.metadataRequest(TOPIC), new MetadataResponseData())
                        .topics()
                        .find(TOPIC)
                        .partitions()
                        .get(0);
                assertThat(Errors.forCode(partition.errorCode()))
                        .isEqualTo(version == 0 ? Errors.REPLICA_NOT_AVAILABLE : Errors.NONE);
                assertThat(partition.replicaNodes()).contains(leader).hasSize(version == 0 ? 1 : 2);
            }
        }
    }
}
