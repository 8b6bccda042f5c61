// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.model.ModelLog;
import io.tidemark.backup.model.ModelSource;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.record.CompactedBatches;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The first copy of a compacted partition meets the marks of expired tombstones. */
class BaseCopyTombstonesTest {
    private final ObjectStore store = new MemoryStore();
    private final ModelSource source = new ModelSource("east");
    private final List<String> warnings = new ArrayList<>();

    /** As when another replica becomes the leader, or delete.retention.ms is lowered between two listings. */
    @Test
    void aKeyStaysDeletedIfItsTombstoneExpiresSoonerThanTheRetentionSuggests() {
        ModelLog log = withDeletedKey(Map.of("cleanup.policy", "compact"));

        backUp(() -> log.compact(true));

        assertThat(restoredKeys()).isEqualTo(ModelLog.table(log.batches())).doesNotContainKey("k0");
        assertThat(warnings).singleElement().asString().contains("Tombstones of users-0");
    }

    @Test
    void tombstonesThatExpiredBeforeTheCopyDoNotRepeatItHoweverLongItTakes() {
        ModelLog log = withDeletedKey(Map.of("cleanup.policy", "compact", "delete.retention.ms", "0"));
        log.compact(true);

        backUp(() -> {});

        assertThat(warnings).isEmpty();
        assertThat(Stored.catalog(store).timelines()).hasSize(1);
        assertThat(restoredKeys()).isEqualTo(ModelLog.table(log.batches()));
    }

    @Test
    void marksThatCameWithARestoreDoNotRepeatARecentCopy() {
        ModelLog log = source.define("users", 1, Map.of("cleanup.policy", "compact"));
        log.fill(8);
        List<ArrivedBatch> imported = new ArrayList<>(log.batches());
        imported.set(
                6,
                new ArrivedBatch(
                        CompactedBatches.placeholder(6, 7, 0, true),
                        imported.get(6).arrivalMs()));
        log.replaceBy(imported);

        backUp(() -> {});

        assertThat(warnings).isEmpty();
        assertThat(Stored.catalog(store).timelines()).hasSize(1);
    }

    private ModelLog withDeletedKey(Map<String, String> configs) {
        ModelLog log = source.define("users", 1, configs);
        log.fill(7);
        log.append("k0", null);
        log.fill(2);
        return log;
    }

    private Map<String, String> restoredKeys() {
        return ModelLog.table(Stored.batches(store, "users", source.nowMs()));
    }

    private void backUp(Runnable afterFirstRead) {
        source.backUp(store, ModelSource.QUICK.withListener(new BackupListener() {
            private boolean hasRead;

            @Override
            public void onProgress(BackupProgress progress) {
                if (progress.records() > 0 && !hasRead) {
                    hasRead = true;
                    afterFirstRead.run();
                }
            }

            @Override
            public void onWarning(String message) {
                warnings.add(message);
            }
        }));
    }
}
