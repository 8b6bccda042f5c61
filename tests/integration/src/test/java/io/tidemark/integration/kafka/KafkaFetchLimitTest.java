// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.DataClients.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.testkit.EmbeddedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The broker's {@code fetch.max.bytes} (KIP-541). */
@Timeout(90)
class KafkaFetchLimitTest {
    private static final String TOPIC = "t";

    @Test
    void aResponseEndsAtTheLimitUnlessItsFirstBatchIsLarger() throws Exception {
        Map<String, String> settings = Map.of("auto.create.topics.enable", "true", "fetch.max.bytes", "2KiB");
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1, settings);
                KafkaSocket broker = new KafkaSocket(cluster.kafkaBootstrap())) {
            await(() -> broker.describe(TOPIC).errorCode() == 0
                    && broker.list(7, TOPIC, -1).errorCode() == 0);
            for (int size : List.of(800, 800, 800, 5_000, 10)) {
                var batch = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[size]));
                assertThat(broker.produce(11, TOPIC, batch).errorCode()).isZero();
            }

            assertThat(offsetsFrom(broker, 0)).containsExactly(0L, 1L);
            assertThat(offsetsFrom(broker, 2)).containsExactly(2L);
            assertThat(offsetsFrom(broker, 3)).containsExactly(3L);
        }
    }

    /** The request waits for more bytes than a response may have. */
    private static List<Long> offsetsFrom(KafkaSocket broker, long offset) throws Exception {
        FetchRequestData request = KafkaSocket.fetchRequest(
                        TOPIC, broker.describe(TOPIC).topicId(), offset)
                .setMinBytes(4_096)
                .setMaxWaitMs(30_000);
        List<Long> offsets = new ArrayList<>();
        ((MemoryRecords) broker.fetch(16, request).records()).records().forEach(each -> offsets.add(each.offset()));
        return offsets;
    }
}
