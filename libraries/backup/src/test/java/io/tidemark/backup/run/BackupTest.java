// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.format.Author;
import io.tidemark.backup.format.Change;
import io.tidemark.backup.format.ChunkCompression;
import io.tidemark.backup.model.ModelLog;
import io.tidemark.backup.model.ModelSource;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.repository.RepositoryWriter;
import io.tidemark.backup.repository.Verification;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.client.transfer.ReadThrottle;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BackupTest {
    private final ObjectStore store = new MemoryStore();
    private final ModelSource source = new ModelSource("east");
    private final ModelLog orders = source.define("orders", 2, Map.of());
    private final List<String> warnings = new ArrayList<>();

    @Test
    void aLaterRunAddsOnlyNewRecordsAndFindsNewTopicsAndEmptyPartitions() {
        orders.fill(5);
        source.backUp(store);
        long firstMs = source.nowMs();
        ObjectStore before = Stored.copy(store);
        orders.fill(2);
        source.define("orders", 4, Map.of("retention.ms", "1000"));
        source.define("empty", 2, Map.of());

        assertThat(source.backUp(store).records()).isEqualTo(2);

        Stored.assertEquals(store, source);
        Stored.keys(before, "packs/").forEach(key -> assertThat(store.get(key)).isEqualTo(before.get(key)));
        assertThat(Stored.catalog(store).topicsAt(firstMs)).containsOnlyKeys("orders");
        TopicHistory topic = Stored.catalog(store).topics().get(1);
        assertThat(topic.versionAt(firstMs).settings().configs()).isEmpty();
        assertThat(topic.latest().settings().configs()).containsEntry("retention.ms", "1000");
    }

    @ParameterizedTest
    @EnumSource
    void keepsNullsRepeatedHeadersAndWideTimestampsByteForByte(ChunkCompression compression) {
        for (Compression codec : List.of(Compression.NONE, Compression.GZIP)) {
            BatchBuilder batch = new BatchBuilder(codec);
            batch.append(
                    1L << 47,
                    null,
                    new byte[0],
                    List.of(new RecordHeader("h", null), new RecordHeader("h", new byte[0])));
            batch.append(0, new byte[500], null, List.of());
            orders.append(batch);
        }
        source.backUp(store, ModelSource.QUICK.withCompression(compression));
        Stored.assertEquals(store, source);
    }

    @Test
    void keepsOffsetOrderAcrossPacksThatUploadInParallel() {
        for (int i = 0; i < 20; i++) {
            orders.append("k", "x".repeat(1 << 20));
        }
        source.backUp(store, ModelSource.QUICK.withCompression(ChunkCompression.NONE));
        assertThat(Stored.keys(store, "packs/")).hasSizeGreaterThan(2);
        assertThat(Stored.verify(store)).matches(Verification::isIntact);
    }

    @Test
    void aFilterAlwaysIncludesGroupOffsetsAndMustMatchSomething() {
        source.define("orders-old", 1, Map.of());
        source.define(TopicSettings.GROUP_OFFSETS, 1, Map.of());
        Stored.assertFails(
                BackupException.Kind.REFUSED,
                "No topic matches",
                () -> source.backUp(store, ModelSource.QUICK.withTopics(Pattern.compile("ord*"))));
        assertThat(Stored.keys(store, "")).isEmpty();

        source.backUp(store, ModelSource.QUICK.withTopics(Pattern.compile("orders")));
        assertThat(Stored.catalog(store).topicsAt(source.nowMs()))
                .containsOnlyKeys("orders", TopicSettings.GROUP_OFFSETS);
    }

    @Test
    void followsTheSettingsOfATopicThatHasLostPartitionsInARollback() {
        source.backUp(store);
        source.define("orders", 1, Map.of("retention.ms", "1000"));

        source.backUp(store);

        TopicSettings settings = Stored.catalog(store).topics().get(0).latest().settings();
        assertThat(settings.configs()).containsEntry("retention.ms", "1000");
        assertThat(settings.partitionCount()).isEqualTo(2);
    }

    @Test
    void recordsAGapAndContinuesWhenRetentionOvertakesIt() {
        orders.fill(3);
        long firstMs = source.backUp(store).lastRestorableMs();
        orders.fill(7);
        orders.trim(8);

        assertThat(source.backUp(store, observed(progress -> {})).gaps()).isEqualTo(1);

        assertThat(warnings).singleElement().asString().contains("Offsets 3 to 7 of orders-0");
        assertThat(Stored.catalog(store).windows())
                .containsExactly(new Window(firstMs - 2, firstMs), new Window(source.nowMs(), source.nowMs()));
        Stored.assertEquals(store, source);
    }

    @Test
    void gapsStayBoundedWithoutMakingALostTimeRestorable() {
        source.backUp(store);
        List<Long> lostTimes = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            orders.fill(2);
            lostTimes.add(source.nowMs());
            orders.trim(orders.endOffset() - 1);
            source.backUp(store);
        }
        assertThat(Repository.open(store, null).state().timelines().get(0).gaps())
                .hasSize(16);
        assertThat(Stored.catalog(store).windows())
                .noneMatch(window -> lostTimes.stream().anyMatch(window::contains));
        Stored.assertEquals(store, source);
    }

    @Test
    void advancesPastAPlaceholderThatBeginsBelowItsPosition() {
        ModelLog users = source.define("users", 1, Map.of("cleanup.policy", "compact"));
        users.append("a", "1");
        long firstMs = source.backUp(store).lastRestorableMs();
        users.append("a", "2");
        users.append("a", "3");
        users.compact(false);
        long compactedMs = source.nowMs();

        long lastMs = source.backUp(store).lastRestorableMs();

        assertThat(Stored.batches(store, "users", compactedMs))
                .map(each -> RecordBatch.baseOffset(each.batch()))
                .containsExactly(0L, 1L, 2L);
        assertThat(Stored.batches(store, "users", lastMs))
                .as("the new base copy")
                .isEqualTo(users.batches());
        assertThat(ModelLog.table(Stored.batches(store, "users", firstMs))).containsEntry("a", "1");
        assertThat(Stored.catalog(store).windows()).noneMatch(window -> window.contains(firstMs + 1));
    }

    @Test
    void aKeyStaysDeletedWhenItsTombstoneExpiresUnread() {
        ModelLog users = source.define("users", 1, Map.of("cleanup.policy", "compact", "delete.retention.ms", "0"));
        users.fill(10);
        source.backUp(store);
        for (String key : List.of("k1", "k2", "k3")) {
            users.append(key, null);
            users.fill(4);
        }
        users.compact(true);

        source.backUp(store, observed(progress -> {}));

        assertThat(warnings).singleElement().asString().contains("Tombstones of users-0");
        Stored.assertEquals(store, source);
    }

    @Test
    void aKeyStaysDeletedWhenTombstoneRetentionWasLoweredOnlyBetweenTwoRuns() {
        ModelLog users = source.define("users", 1, Map.of("cleanup.policy", "compact"));
        users.fill(2);
        source.backUp(store);
        users.append("k0", null);
        users.compact(true);

        source.backUp(store);

        assertThat(ModelLog.table(Stored.batches(store, "users", source.nowMs())))
                .containsOnlyKeys("k1");
    }

    @Test
    void compactionThatWasEnabledOnlyBetweenTwoRunsLeavesAGap() {
        source.backUp(store);
        orders.append("a", "1");
        long lostMs = source.nowMs();
        orders.append("a", "2");
        orders.compact(false);

        source.backUp(store);

        assertThat(Stored.catalog(store).timelines().get(0).gaps())
                .anyMatch(gap -> gap.affected().contains(lostMs));
        Stored.assertEquals(store, source);
    }

    @Test
    void aTruncatedLogAndARecreatedTopicKeepTheirEarlierHistories() {
        orders.fill(5);
        Map<Long, List<ArrivedBatch>> expected = new HashMap<>();
        expected.put(source.backUp(store).lastRestorableMs(), orders.batches());
        orders.truncate(2);
        orders.fill(6);
        expected.put(source.backUp(store).lastRestorableMs(), orders.batches());
        source.delete("orders");
        ModelLog recreated = source.define("orders", 1, Map.of());
        recreated.fill(1);
        expected.put(source.backUp(store).lastRestorableMs(), recreated.batches());

        assertThat(expected).hasSize(3).allSatisfy((timeMs, batches) -> assertThat(
                        Stored.batches(store, "orders", timeMs))
                .isEqualTo(batches));
    }

    @Test
    void refusesTheRepositoryOfAnotherCluster() {
        source.backUp(store);
        List<String> before = Stored.keys(store, "");
        Stored.assertFails(BackupException.Kind.WRONG_CLUSTER, "belongs to cluster east", () -> new ModelSource("west")
                .backUp(store));
        assertThat(Stored.keys(store, "")).isEqualTo(before);
    }

    @Test
    void refusesAClusterThatWasCreatedAgainUnderTheSameId() {
        orders.fill(5);
        source.define(TopicSettings.GROUP_OFFSETS, 1, Map.of());
        source.backUp(store);
        ModelSource reinstalled = new ModelSource("east");

        Stored.assertFails(BackupException.Kind.WRONG_CLUSTER, "created again", () -> reinstalled.backUp(store));

        assertThat(Stored.catalog(store).topics()).hasSize(2).allMatch(topic -> topic.isActive());
        source.delete("orders");
        source.backUp(store);
        assertThat(Stored.catalog(store).topicsAt(source.nowMs()))
                .as("deleting every topic is not mistaken for it")
                .doesNotContainKey("orders");
    }

    @Test
    void anOfflinePartitionFailsASingleRunAfterTheOthersAreSaved() {
        orders.fill(5);
        source.logs("orders").get(1).setOffline(true);
        Stored.assertFails(
                BackupException.Kind.UNAVAILABLE,
                "orders-1: the partition has no leader",
                () -> source.backUp(store, ModelSource.QUICK.withTimeout(Duration.ofMillis(10))));
        assertThat(Stored.catalog(store).windows()).isEmpty();

        source.logs("orders").get(1).setOffline(false);
        assertThat(source.backUp(store).records()).isZero();
        Stored.assertEquals(store, source);
    }

    @Test
    void followOutlastsAnOutageDuringWhichItsRestorablePointStandsStill() {
        long startMs = source.backUp(store).lastRestorableMs();
        AtomicReference<Runnable> stop = new AtomicReference<>();
        BackupOptions options = observed(progress -> {
            source.setUnreachable(warnings.isEmpty());
            if (warnings.isEmpty()) {
                assertThat(progress.lastRestorableMs()).isEqualTo(startMs);
                orders.fill(1);
            } else if (progress.lastRestorableMs() == source.nowMs()) {
                Objects.requireNonNull(stop.get()).run();
            }
        });
        try (Backup backup = Backup.create(
                source, store, options.withInterval(Duration.ofMillis(1)).withTimeout(Duration.ofMillis(3)))) {
            stop.set(backup::stop);
            backup.follow();
        }
        assertThat(warnings.get(0)).contains("connection reset");
        Stored.assertEquals(store, source);
    }

    @Test
    void aSecondBackupIsRefusedWhileTheFirstCommits() {
        RepositoryWriter first =
                RepositoryWriter.begin(Repository.openOrCreate(store, null, "east", true), Author.Role.BACKUP, 60_000);
        BackupOptions second = BackupOptions.defaults().withListener(new BackupListener() {
            @Override
            public void onWarning(String waiting) {
                first.commit(state -> Change.NONE);
            }
        });
        Stored.assertFails(BackupException.Kind.FENCED, "--take-over", () -> source.backUp(store, second));
        first.finish();
        source.backUp(store, BackupOptions.defaults());
    }

    @Test
    void theThrottleAveragesItsRateAndDoesNotSaveUpIdleTime() {
        ReadThrottle throttle = new ReadThrottle(1000, 0);
        for (int i = 0; i < 10; i++) {
            throttle.onRead(300, throttle.nextReadMs() + 7);
        }
        assertThat(throttle.nextReadMs()).isEqualTo(3_000);
        throttle.onRead(1000, 60_000);
        assertThat(throttle.nextReadMs()).isEqualTo(60_750);
    }

    private BackupOptions observed(Consumer<BackupProgress> action) {
        return ModelSource.QUICK.withListener(new BackupListener() {
            @Override
            public void onProgress(BackupProgress progress) {
                action.accept(progress);
            }

            @Override
            public void onWarning(String message) {
                warnings.add(message);
            }
        });
    }
}
