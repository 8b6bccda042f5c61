// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.DataClients.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.Admin;
import io.tidemark.testkit.EmbeddedCluster;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** franz-go marks no record for commit whose leader epoch is below that of the offset which its group was reset to. */
@Timeout(120)
@Tag("ci")
class KafkaOffsetEpochsTest {
    private static final String TOPIC = "t";

    @Test
    void aListedOffsetHasTheLeaderEpochOfItsRecord() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1)) {
            try (Admin admin = Admin.create(cluster.clientConfig())) {
                admin.createTopic(TOPIC, 1, 1, Map.of("retention.ms", "-1"));
            }
            int first = writeAndRestart(cluster, 1_000);
            int second = writeAndRestart(cluster, 2_000);

            try (KafkaSocket broker = new KafkaSocket(cluster.kafkaBootstrap())) {
                int current = epochAt(broker, ListOffsetsRequest.LATEST_TIMESTAMP);
                assertThat(second).isStrictlyBetween(first, current);
                assertThat(epochAt(broker, ListOffsetsRequest.EARLIEST_TIMESTAMP))
                        .isEqualTo(first);
                assertThat(epochAt(broker, ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP))
                        .isEqualTo(first);
                assertThat(epochAt(broker, 1_000)).isEqualTo(first);
                assertThat(epochAt(broker, 1_001)).isEqualTo(second);
                assertThat(epochAt(broker, ListOffsetsRequest.MAX_TIMESTAMP)).isEqualTo(second);
                assertThat(epochAt(broker, 2_001)).isEqualTo(-1);
            }
        }
    }

    /** Returns the leader epoch of the record. */
    private static int writeAndRestart(EmbeddedCluster cluster, long timestampMs) throws Exception {
        int leaderEpoch;
        try (KafkaSocket broker = new KafkaSocket(cluster.kafkaBootstrap())) {
            leaderEpoch = epochAt(broker, ListOffsetsRequest.LATEST_TIMESTAMP);
            MemoryRecords batch =
                    MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(timestampMs, new byte[1]));
            assertThat(broker.produce(11, TOPIC, batch).errorCode()).isZero();
        }
        int node = cluster.nodeIds().first();
        cluster.stop(node);
        cluster.start(node);
        cluster.awaitReady();
        return leaderEpoch;
    }

    private static int epochAt(KafkaSocket broker, long timestamp) throws Exception {
        AtomicInteger leaderEpoch = new AtomicInteger();
        await(() -> {
            var listed = broker.list(8, TOPIC, timestamp);
            leaderEpoch.set(listed.leaderEpoch());
            return listed.errorCode() == 0;
        });
        return leaderEpoch.get();
    }
}
