// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.run.BackupProgress;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.testkit.EmbeddedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An application deletes its consumed records, as Kafka Streams does in a repartition topic. */
@Timeout(120)
@Tag("ci")
class PurgingApplicationTest {
    private static final TopicPartition PARTITION = new TopicPartition("repartition", 0);
    private static final int TRANSACTIONS = 40;

    /** How many transactions the application's consumer is behind. */
    private static final int LAG = 15;

    @Test
    void theBackupReadsBetweenAndDuringItsCommitsAndStoresOneChunkForEach() {
        StallingStore store = new StallingStore(new MemoryStore(), new AtomicBoolean(), new CompletableFuture<>());
        BackupOptions options = BackupOptions.defaults().withInterval(Duration.ofSeconds(1));
        BackupProgress result;
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1, Map.of("transaction.state.log.num.partitions", "1"));
                Admin admin = Admin.create(cluster.clientConfig());
                TransactionalProducer producer =
                        TransactionalProducer.create(cluster.clientConfig().with("transactional.id", "stage"));
                Backup backup = Backup.create(cluster.clientConfig(), store, options)) {
            admin.createTopic(PARTITION.topic(), 1, 1, Map.of());
            CompletableFuture<BackupProgress> running =
                    CompletableFuture.supplyAsync(backup::follow, task -> new Thread(task).start());
            try {
                await().until(() -> backup.status().lastRestorableMs() > 0);
                writeAndPurge(producer, admin);
                store.stalls.set(true);
                await().until(() -> store.release.getNumberOfDependents() > 0);
                writeAndPurge(producer, admin);
            } finally {
                store.release.complete(true);
            }
            long endMs = System.currentTimeMillis();
            await().until(() -> backup.status().lastRestorableMs() >= endMs);
            backup.stop();
            result = running.join();
        }

        assertThat(result.gaps()).isZero();
        assertThat(result.records()).isEqualTo(2 * TRANSACTIONS);
        Repository repository = Repository.open(store, null);
        assertThat(repository.catalog().windows()).hasSize(1);
        List<Pack> packs = new ArrayList<>();
        repository.packs().forEach(packs::add);
        assertThat(packs)
                .hasSizeLessThan((int) result.commits())
                .allMatch(pack -> pack.chunks().size() == 1);
    }

    @Test
    @Tag("full")
    void aPartitionThatWasQuietAmongManyIsReadBeforeItsRecordsAreDeleted() {
        ObjectStore store = new MemoryStore();
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1, Map.of("transaction.state.log.num.partitions", "1"));
                Admin admin = Admin.create(cluster.clientConfig());
                TransactionalProducer producer =
                        TransactionalProducer.create(cluster.clientConfig().with("transactional.id", "stage"));
                Backup backup = Backup.create(cluster.clientConfig(), store, BackupOptions.defaults())) {
            admin.createTopic(PARTITION.topic(), 250, 1, Map.of());
            CompletableFuture<BackupProgress> running =
                    CompletableFuture.supplyAsync(backup::follow, task -> new Thread(task).start());
            ConditionFactory patiently = await().atMost(Duration.ofSeconds(45));
            long quietMs = patiently.until(() -> backup.status().lastRestorableMs(), timeMs -> timeMs > 0) + 11_000;
            patiently.until(() -> backup.status().lastRestorableMs() >= quietMs);
            writeAndPurge(producer, admin);
            long endMs = System.currentTimeMillis();
            patiently.until(() -> backup.status().lastRestorableMs() >= endMs);
            backup.stop();

            assertThat(running.join().records()).isEqualTo(TRANSACTIONS);
        }
        assertThat(Repository.open(store, null).catalog().windows()).hasSize(1);
    }

    private static void writeAndPurge(TransactionalProducer producer, Admin admin) {
        List<Long> offsets = new ArrayList<>();
        for (int i = 0; i < TRANSACTIONS; i++) {
            producer.begin();
            offsets.add(producer.send(new ProducerRecord(
                            PARTITION.topic(), OptionalInt.of(0), OptionalLong.empty(), null, new byte[1], List.of()))
                    .join()
                    .offset());
            producer.commit();
            if (i >= LAG) {
                admin.deleteRecords(Map.of(PARTITION, offsets.get(i - LAG) + 1));
            }
        }
    }

    /** Once it stalls, a commit waits for the release. */
    private record StallingStore(ObjectStore store, AtomicBoolean stalls, CompletableFuture<Boolean> release)
            implements ObjectStore {
        @Override
        public String location() {
            return store.location();
        }

        @Override
        public boolean createIfAbsent(String key, byte[] content) {
            if (stalls.get() && key.startsWith(Layout.COMMITS)) {
                release.join();
            }
            return store.createIfAbsent(key, content);
        }

        @Override
        public byte[] get(String key) {
            return store.get(key);
        }

        @Override
        public byte[] get(String key, long offset, int length) {
            return store.get(key, offset, length);
        }

        @Override
        public Page list(String prefix, @Nullable String token, int limit) {
            return store.list(prefix, token, limit);
        }

        @Override
        public void delete(String key) {
            store.delete(key);
        }
    }
}
