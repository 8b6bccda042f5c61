// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.Admin;
import io.tidemark.testkit.EmbeddedCluster;
import java.util.Map;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cluster whose other brokers have yet to register must not give Kafka clients topics with fewer copies than configured. */
@Timeout(90)
@Tag("ci")
class KafkaReplicationFactorTest {
    @Test
    void aConfiguredDefaultIsLoweredOnlyForNativeClients() throws Exception {
        var settings = Map.of("auto.create.topics.enable", "true", "default.replication.factor", "3");
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1, settings);
                Admin admin = Admin.create(cluster.clientConfig());
                KafkaSocket broker = new KafkaSocket(cluster.kafkaBootstrap())) {
            var metadata = KafkaSocket.metadataRequest("t").setAllowAutoTopicCreation(true);
            var creation = new CreateTopicsRequestData().setTimeoutMs(30_000);
            creation.topics()
                    .add(new CreatableTopic().setName("t").setNumPartitions(-1).setReplicationFactor((short) -1));

            assertThat(broker.call(12, metadata, new MetadataResponseData())
                            .topics()
                            .find("t")
                            .errorCode())
                    .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
            assertThat(broker.call(7, creation, new CreateTopicsResponseData())
                            .topics()
                            .find("t")
                            .errorCode())
                    .isEqualTo(Errors.INVALID_REPLICATION_FACTOR.code());
            assertThat(admin.createTopic("t", 1, 0, Map.of()).getPartitions(0).getReplicasCount())
                    .isOne();
        }
    }
}
