// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.model.ModelLog;
import io.tidemark.backup.model.ModelSource;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.source.BackupSource;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.client.transfer.ReadSession;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader that has been replaced without knowing it still serves reads from its older log. */
@Tag("ci")
class DeposedLeaderTest {
    private final ObjectStore store = new MemoryStore();
    private final ModelSource source = new ModelSource("east");
    private final ModelLog log = source.define("orders", 1, Map.of());
    private final List<String> warnings = new ArrayList<>();

    @Test
    void aLogThatEndsBeforeAGapIsNoTruncation() {
        long deposedMs = leaveGap();

        backUp(position -> position.offset() > 3 ? new BackupSource.Diverged() : empty(0, 3, deposedMs, 0));

        assertOneHistory();
    }

    @Test
    void anOlderLogStartIsNoRollback() {
        long deposedMs = leaveGap();
        long startedMs = source.advance(1);

        backUp(position -> empty(0, 10, deposedMs, startedMs));

        assertOneHistory();
    }

    @Test
    void anEpochThatEndsEarlierThereIsNoTruncation() {
        log.fill(10);
        long deposedMs = source.backUp(store).lastRestorableMs() - 5;

        backUp(position -> position.lastLeaderEpoch() >= 0 ? new BackupSource.Diverged() : empty(0, 3, deposedMs, 0));

        assertOneHistory();
    }

    @Test
    void theCurrentLeaderReportsATruncationAfterAGap() {
        leaveGap();
        log.replaceBy(List.of(new ArrivedBatch(firstBatch().batch(), source.advance(1))));

        backUp(position -> source.read(List.of(position), 1).getOrDefault(position, new BackupSource.Diverged()));

        assertThat(warnings).singleElement().asString().contains("orders-0 was truncated");
        Stored.assertEquals(store, source);
    }

    @Test
    void aSecondTruncationDuringTheNewCopyLeavesEarlierPointsAlone() {
        log.fill(10);
        long beforeMs = source.backUp(store).lastRestorableMs();
        List<ArrivedBatch> before = log.batches();
        log.truncate(8);
        source.backUp(store, ModelSource.QUICK.withListener(new BackupListener() {
            @Override
            public void onProgress(BackupProgress progress) {
                if (progress.records() == 3 && log.endOffset() == 8) {
                    log.truncate(2);
                    log.replaceBy(List.of(before.get(0), before.get(1), shifted(before.get(2))));
                }
            }
        }));

        assertThat(Stored.batches(store, "orders", beforeMs)).isEqualTo(before);
    }

    /** As a mirror imports it: the batch keeps an arrival time from before the truncation. */
    private static ArrivedBatch shifted(ArrivedBatch batch) {
        return new ArrivedBatch(batch.batch(), batch.arrivalMs() + 1);
    }

    private ArrivedBatch firstBatch() {
        Repository repository = Repository.open(store, null);
        Pack pack = repository.packs().iterator().next();
        return repository.read(pack, pack.chunks().get(0)).get(0);
    }

    /** Returns the last time at which the log ended at offset 3. */
    private long leaveGap() {
        log.fill(3);
        long beforeMs = source.backUp(store).lastRestorableMs();
        log.fill(7);
        log.trim(10);
        source.backUp(store);
        return beforeMs;
    }

    private static BackupSource.Read empty(long startOffset, long endOffset, long completeUntilMs, long startedMs) {
        return new BackupSource.Records(
                List.of(), startOffset, endOffset, 0, 0, completeUntilMs, 0, new ReadSession("old", 0, startedMs));
    }

    private void assertOneHistory() {
        assertThat(warnings).isEmpty();
        assertThat(Stored.catalog(store).timelines()).hasSize(1);
        Stored.assertEquals(store, source);
    }

    /** Backs up two more records. The first four reads reach another leader. */
    private void backUp(Function<BackupSource.Position, BackupSource.Read> leader) {
        log.fill(2);
        BackupSource misrouted = new BackupSource() {
            private int reads;

            @Override
            public String clusterId() {
                return source.clusterId();
            }

            @Override
            public long nowMs() {
                return source.nowMs();
            }

            @Override
            public Map<UUID, TopicSettings> topics() {
                return source.topics();
            }

            @Override
            public Map<Position, Read> read(List<Position> positions, int maxBytes) {
                return reads++ < 4
                        ? Map.of(positions.get(0), leader.apply(positions.get(0)))
                        : source.read(positions, maxBytes);
            }
        };
        try (Backup backup = Backup.create(misrouted, store, ModelSource.QUICK.withListener(new BackupListener() {
            @Override
            public void onWarning(String message) {
                warnings.add(message);
            }
        }))) {
            backup.runOnce();
        }
    }
}
