// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.MirrorAdmin;
import io.tidemark.integration.Polling;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.MirrorSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A switchover whose target has room for fewer producers than its source. */
@Tag("full")
@Timeout(180)
class UnrecognizedRetriesTest {
    private static final String LINK = "dr";
    private static final String TOPIC = "orders";

    /** The target's shards divide its room for producers. */
    private static final int SHARDS = 128;

    /** Producers of 200 bytes may fill a quarter of the heap, and a copied partition three eighths of its shard's part. */
    private static final long TOO_MANY = Runtime.getRuntime().maxMemory() / 4 / 200 / SHARDS / 2;

    private final EmbeddedCluster east = EmbeddedCluster.of(1, Map.of("offsets.topic.num.partitions", "1"));
    private final EmbeddedCluster west =
            EmbeddedCluster.of(1, Map.of("offsets.topic.num.partitions", "1", "num.shards", String.valueOf(SHARDS)));
    private final Admin eastAdmin = Admin.create(east.clientConfig());
    private final Admin westAdmin = Admin.create(west.clientConfig());
    private final MirrorAdmin mirrors = westAdmin.mirrors();

    @AfterEach
    void stopSites() {
        eastAdmin.close();
        westAdmin.close();
        try (east;
                west) {
            assertThat(east.faults()).isEmpty();
            assertThat(west.faults()).isEmpty();
        }
    }

    @Test
    void itRedirectsClientsAndStoresNoRetryTwice() throws IOException {
        eastAdmin.createTopic(TOPIC, 1, 1, Map.of());
        mirrors.create(MirrorSpec.newBuilder()
                .setName(LINK)
                .setSource(east.bootstrapServers())
                .setRedirectClients(true)
                .setSyncIntervalMs(50)
                .build());
        try (KafkaSocket socket = new KafkaSocket(east.kafkaAddress(1))) {
            for (long producerId = 0; producerId < TOO_MANY; producerId++) {
                assertThat(write(socket, producerId, 0).errorCode()).isZero();
            }
        }

        eventually(() -> assertThat(mirrors.switchover(LINK).getLink().getPhase())
                .isEqualTo(MirrorPhase.MIRROR_PHASE_SWITCHED_OVER));
        checkRetries();
        west.stop(1);
        west.start(1);
        west.awaitReady();
        checkRetries();
    }

    private void checkRetries() throws IOException {
        try (KafkaSocket socket = new KafkaSocket(west.kafkaAddress(1));
                KafkaSocket librdkafka = new KafkaSocket(west.kafkaAddress(1))) {
            eventually(() ->
                    assertThat(write(socket, TOO_MANY - 1, 0).baseOffset()).isEqualTo(TOO_MANY - 1));
            for (int epoch = 0; epoch < 2; epoch++) {
                PartitionProduceResponse refusal = write(socket, 0, epoch);
                assertThat(refusal.errorCode()).isEqualTo(Errors.UNKNOWN_SERVER_ERROR.code());
                assertThat(refusal.errorMessage()).contains("continue with a new producer");
            }
            librdkafka.call(
                    3,
                    new ApiVersionsRequestData()
                            .setClientSoftwareName("librdkafka")
                            .setClientSoftwareVersion("1"),
                    new ApiVersionsResponseData());
            assertThat(write(librdkafka, 0, 0).errorCode()).isEqualTo(Errors.REQUEST_TIMED_OUT.code());
            assertThat(write(socket, TOO_MANY, 0).baseOffset())
                    .as("a new producer")
                    .isEqualTo(TOO_MANY);
        }
    }

    private static PartitionProduceResponse write(KafkaSocket socket, long producerId, int epoch) throws IOException {
        MemoryRecords batch = MemoryRecords.withIdempotentRecords(
                Compression.NONE, producerId, (short) epoch, 0, new SimpleRecord(new byte[1]));
        return socket.produce(11, TOPIC, batch);
    }

    private static void eventually(ThrowingRunnable assertions) {
        Polling.await()
                .pollInterval(Duration.ofMillis(25))
                .ignoreExceptionsInstanceOf(RuntimeException.class)
                .untilAsserted(assertions);
    }
}
