// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.integration.Polling;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.ElectionKind;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Outcomes survive in real log files, on a replica that resets its log and after every broker is killed. */
@Tag("full")
@Timeout(300)
class ReplicatedOutcomesTest {
    private static final String TOPIC = "ledger";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);

    @Test
    void aReplicaThatStartsInsideAnAbortedTransactionHidesItAsLeader() {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(3, Map.of("transaction.state.log.num.partitions", "1"));
                Admin admin = Admin.create(cluster.clientConfig())) {
            int away = admin.createTopic(TOPIC, 1, 3, Map.of()).getPartitions(0).getReplicas(0);
            try (TransactionalProducer first = producer(cluster, "first");
                    TransactionalProducer second = producer(cluster, "second")) {
                cluster.stop(away);
                first.begin();
                send(first, "trimmed");
                send(first, "aborted");
                second.begin();
                send(second, "committed");
                first.abort();
                second.commit();
                assertThat(read(cluster, 5)).containsExactly("committed");

                first.begin();
                send(first, "open");
                eventually(() -> admin.deleteRecords(Map.of(PARTITION, 1L)));

                cluster.start(away);
                eventually(() -> {
                    admin.electLeaders(ElectionKind.ELECTION_KIND_PREFERRED, TOPIC, List.of(0));
                    assertThat(admin.describeTopics(List.of(TOPIC))
                                    .get(0)
                                    .getPartitions(0)
                                    .getLeader())
                            .isEqualTo(away);
                });
                assertThat(read(cluster, 5)).containsExactly("committed");

                send(first, "still open");
                first.abort();
            }
            assertThat(read(cluster, 8)).containsExactly("committed");

            cluster.nodeIds().forEach(cluster::kill);
            cluster.nodeIds().forEach(cluster::start);

            assertThat(read(cluster, 8)).containsExactly("committed");
            assertThat(cluster.faults()).isEmpty();
        }
    }

    private static TransactionalProducer producer(EmbeddedCluster cluster, String id) {
        return TransactionalProducer.create(
                cluster.clientConfig().with("transactional.id", id).with("transaction.timeout.ms", "600000"));
    }

    private static void send(TransactionalProducer producer, String value) {
        producer.send(ProducerRecord.of(TOPIC, null, value.getBytes(StandardCharsets.UTF_8)))
                .join();
    }

    /** Reads from offset 1, once the last stable offset is the given one. */
    private static List<String> read(EmbeddedCluster cluster, long stableOffset) {
        List<String> values = new ArrayList<>();
        try (Consumer consumer = Consumer.create(cluster.clientConfig())) {
            eventually(
                    () -> assertThat(consumer.endOffsets(List.of(PARTITION))).containsEntry(PARTITION, stableOffset));
            consumer.assign(List.of(PARTITION));
            consumer.seek(PARTITION, 1);
            eventually(() -> {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record ->
                                values.add(new String(Objects.requireNonNull(record.value()), StandardCharsets.UTF_8)));
                assertThat(consumer.position(PARTITION)).isEqualTo(stableOffset);
            });
        }
        return values;
    }

    private static void eventually(Runnable assertions) {
        Polling.await().ignoreExceptionsInstanceOf(RuntimeException.class).untilAsserted(assertions::run);
    }
}
