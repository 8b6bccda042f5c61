// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.MirrorAdmin;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.integration.Polling;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.AlterMirrorRequest;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.SwitchMirrorRequest;
import io.tidemark.v1.TopicState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A switchover whose target runs out of room for producers only while it drains. */
@Tag("full")
@Timeout(180)
class UnrecognizedRetriesTest {
    private static final String LINK = "dr";
    private static final String TOPIC = "orders";

    /** The target's shards divide its room for producers. */
    private static final int SHARDS = 128;

    /** Producers of 200 bytes may fill a quarter of the heap, and a copied partition a quarter of its shard's part. */
    private static final long TOO_MANY = Runtime.getRuntime().maxMemory() / 4 / 200 / SHARDS / 4 * 5 / 4;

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
    void itPromotesOnlyOnceItNoLongerRedirectsClients() throws IOException {
        eastAdmin.createTopic(TOPIC, 1, 1, Map.of());
        mirrors.create(MirrorSpec.newBuilder()
                .setName(LINK)
                .setSource(east.bootstrapServers())
                .setRedirectClients(true)
                .setSyncIntervalMs(50)
                .build());
        try (TransactionalProducer slow = TransactionalProducer.create(
                east.clientConfig().with("transactional.id", "slow").with("transaction.timeout.ms", "180000"))) {
            // The copy waits for the open transaction, so the switchover's earlier checks find nothing.
            slow.begin();
            slow.send(ProducerRecord.of(TOPIC, null, new byte[1])).join();
            writeOnceEach();
            eventually(this::startSwitchover);
            eventually(() -> assertThat(state(eastAdmin)).isEqualTo(TopicState.TOPIC_STATE_READ_ONLY));
            slow.abort();
        }

        eventually(() -> assertThat(mirrors.describe(LINK).getReport().getWaitingFor())
                .contains("an abort", "stored twice in orders-0"));
        assertThat(state(westAdmin)).isEqualTo(TopicState.TOPIC_STATE_MIRROR);

        mirrors.abort(LINK);
        eventually(() -> assertThat(state(eastAdmin)).isEqualTo(TopicState.TOPIC_STATE_UNSPECIFIED));
        assertThatThrownBy(this::startSwitchover).hasMessageContainingAll("not started", "stored twice in orders-0");
        assertThat(mirrors.plan(LINK, MirrorSwitch.MIRROR_SWITCH_FAILOVER).getWarningsList())
                .anyMatch(warning -> warning.contains("stored twice in orders-0"));

        mirrors.alter(AlterMirrorRequest.newBuilder()
                .setName(LINK)
                .setRedirectClients(false)
                .build());
        assertThat(mirrors.switchover(LINK).getLink().getPhase()).isEqualTo(MirrorPhase.MIRROR_PHASE_SWITCHED_OVER);
    }

    private void writeOnceEach() throws IOException {
        try (KafkaSocket socket = new KafkaSocket(east.kafkaAddress(1))) {
            for (long producerId = 0; producerId < TOO_MANY; producerId++) {
                MemoryRecords batch = MemoryRecords.withIdempotentRecords(
                        Compression.NONE, producerId, (short) 0, 0, new SimpleRecord(new byte[1]));
                assertThat(socket.produce(11, TOPIC, batch).errorCode()).isZero();
            }
        }
    }

    private void startSwitchover() {
        mirrors.submit(SwitchMirrorRequest.newBuilder()
                .setName(LINK)
                .setKind(MirrorSwitch.MIRROR_SWITCH_SWITCHOVER)
                .setExecute(true)
                .build());
    }

    private static TopicState state(Admin site) {
        return site.describeTopics(List.of(TOPIC)).get(0).getStatus().getState();
    }

    private static void eventually(ThrowingRunnable assertions) {
        Polling.await()
                .pollInterval(Duration.ofMillis(25))
                .ignoreExceptionsInstanceOf(RuntimeException.class)
                .untilAsserted(assertions);
    }
}
