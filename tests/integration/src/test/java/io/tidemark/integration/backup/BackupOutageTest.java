// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.repository.Verification;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.run.BackupProgress;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.testkit.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("full")
@Timeout(180)
class BackupOutageTest {
    private static final int PARTITIONS = 3;

    @Test
    void aDeadBrokerFailsOnlyThePartitionThatHasNoOtherReplica() {
        ObjectStore store = new MemoryStore();
        try (EmbeddedCluster cluster = EmbeddedCluster.of(3);
                Admin admin = Admin.create(cluster.clientConfig())) {
            admin.createTopic("replicated", PARTITIONS, 3, Map.of());
            int victim =
                    admin.createTopic("single", 1, 1, Map.of()).getPartitions(0).getReplicas(0);
            writeToEachPartition(cluster);
            assertThat(backUp(cluster, store, BackupOptions.defaults()).records())
                    .isEqualTo(PARTITIONS);
            cluster.kill(victim);
            writeToEachPartition(cluster);

            assertThatThrownBy(() ->
                            backUp(cluster, store, BackupOptions.defaults().withTimeout(Duration.ofSeconds(8))))
                    .isInstanceOf(BackupException.class)
                    .hasMessageContaining("Partition single-0");

            cluster.start(victim);
            assertThat(backUp(cluster, store, BackupOptions.defaults()).records())
                    .isZero();
        }
        assertThat(Repository.open(store, null).catalog().timelines()).hasSize(PARTITIONS + 1);
        assertThat(Verification.run(store, null, (done, total, bytes) -> {}).records())
                .isEqualTo(2 * PARTITIONS);
    }

    private static void writeToEachPartition(EmbeddedCluster cluster) {
        try (Producer producer = Producer.create(cluster.clientConfig())) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                producer.send(new ProducerRecord(
                                "replicated",
                                OptionalInt.of(partition),
                                OptionalLong.empty(),
                                null,
                                new byte[1],
                                List.of()))
                        .join();
            }
        }
    }

    private static BackupProgress backUp(EmbeddedCluster cluster, ObjectStore store, BackupOptions options) {
        try (Backup backup = Backup.create(cluster.clientConfig(), store, options)) {
            return backup.runOnce();
        }
    }
}
