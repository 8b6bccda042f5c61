// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.model.ModelLog;
import io.tidemark.backup.model.ModelSource;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.repository.Prune;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.repository.Verification;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random histories: at every millisecond that the catalog calls restorable, the repository equals the cluster. */
@Tag("scaled")
class BackupHistoryTest {
    private final ObjectStore store = new MemoryStore();
    private final ModelSource source = new ModelSource("east");
    private final ModelLog users =
            source.define("users", 1, Map.of("cleanup.policy", "compact", "delete.retention.ms", "0"));
    private final Map<Long, Map<String, String>> tables = new TreeMap<>();
    private final Map<Long, List<List<ArrivedBatch>>> orders = new TreeMap<>();

    static IntStream seeds() {
        return IntStream.range(0, Boolean.getBoolean("tidemark.full") ? 300 : 8);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyRestorablePointIsExact(int seed) {
        Random random = new Random(seed);
        source.define("orders", 1, Map.of());
        List<Long> backups = new ArrayList<>();
        for (int step = 0; step < 100; step++) {
            change(random);
            tables.put(source.nowMs(), ModelLog.table(users.batches()));
            orders.put(
                    source.nowMs(),
                    source.logs("orders").stream().map(ModelLog::batches).toList());
            if (random.nextInt(10) == 0 || step == 99) {
                assertThat(source.backUp(store).lastRestorableMs()).isEqualTo(source.nowMs());
                backups.add(source.nowMs());
            }
            if (random.nextInt(50) == 0 && !backups.isEmpty()) {
                long cutoffMs = Prune.run(
                                Repository.open(store, null), source.nowMs() - random.nextInt(60), Duration.ZERO)
                        .plan()
                        .cutoffMs();
                backups.removeIf(timeMs -> timeMs < cutoffMs);
            }
        }
        Repository repository = Repository.open(store, null);
        assertThat(Stored.verify(store)).matches(Verification::isIntact);
        assertThat(backups).allMatch(timeMs -> repository.catalog().windows().stream()
                .anyMatch(window -> window.contains(timeMs)));
        tables.forEach((timeMs, table) -> {
            if (restorablePartitions(repository, "users", timeMs) > 0) {
                assertThat(ModelLog.table(Stored.batches(repository, "users", 0, timeMs)))
                        .as("at %d", timeMs)
                        .isEqualTo(table);
            }
        });
        orders.forEach((timeMs, logs) -> checkOrders(repository, timeMs, logs, backups.contains(timeMs)));
    }

    private static void checkOrders(
            Repository repository, long timeMs, List<List<ArrivedBatch>> logs, boolean atBackup) {
        int count = restorablePartitions(repository, "orders", timeMs);
        for (int partition = 0; count > 0 && partition < logs.size(); partition++) {
            List<ArrivedBatch> stored =
                    partition < count ? Stored.batches(repository, "orders", partition, timeMs) : List.of();
            // Between two backups, a trim has not been seen yet.
            int trimmed = atBackup
                    ? 0
                    : Math.max(0, stored.size() - logs.get(partition).size());
            assertThat(stored.subList(trimmed, stored.size()))
                    .as("at %d", timeMs)
                    .isEqualTo(logs.get(partition));
        }
    }

    private static int restorablePartitions(Repository repository, String name, long timeMs) {
        Catalog catalog = repository.catalog();
        TopicHistory topic = catalog.topicsAt(timeMs).get(name);
        return topic != null && catalog.windows(topic).stream().anyMatch(window -> window.contains(timeMs))
                ? catalog.timelinesAt(topic, timeMs).size()
                : 0;
    }

    private void change(Random random) {
        List<ModelLog> logs = source.logs("orders");
        ModelLog log = logs.get(random.nextInt(logs.size()));
        switch (random.nextInt(24)) {
            case 0 -> source.define("orders", Math.min(3, logs.size() + 1), Map.of());
            case 1, 2 -> log.trim(random.nextLong(log.startOffset(), log.endOffset() + 1));
            case 3, 4 -> users.compact(random.nextBoolean());
            case 5, 6 -> users.append("k" + random.nextInt(6), null);
            case 7, 8, 9, 10, 11, 12 -> users.append("k" + random.nextInt(6), "v" + source.nowMs());
            case 13 -> {
                source.delete("orders");
                source.define("orders", 1, Map.of());
            }
            default -> log.fill(1);
        }
    }
}
