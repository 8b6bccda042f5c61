// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.format.Author;
import io.tidemark.backup.format.Change;
import io.tidemark.backup.format.Index;
import io.tidemark.backup.model.ModelLog;
import io.tidemark.backup.model.ModelSource;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.repository.RepositoryWriter;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cluster is started from older data, and reuses its leader epoch for other records. */
class BackupRollbackTest {
    private final ObjectStore store = new MemoryStore();
    private final ModelSource source = new ModelSource("east");
    private final ModelLog log = source.define("orders", 1, Map.of());
    private final List<String> warnings = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"0,false", "4,false", "5,false", "9,false", "0,true", "5,true", "9,true"})
    void eachHistoryIsRestorableByItself(int regrown, boolean ofOlderRelease) {
        log.fill(10);
        long beforeMs = backUp();
        List<ArrivedBatch> before = log.batches();
        if (ofOlderRelease) {
            dropLastBatch();
        }
        log.rollBack(5);
        log.fill(regrown);
        long writtenMs = source.nowMs();
        source.advance(100);
        backUp();

        assertThat(warnings).singleElement().asString().contains("orders-0 was truncated");
        Stored.assertEquals(store, source);
        assertThat(Stored.batches(store, "orders", beforeMs)).isEqualTo(before);
        if (regrown > 0) {
            assertThat(Stored.batches(store, "orders", writtenMs)).isEqualTo(log.batches());
        }
        assertThat(Stored.catalog(store).windows()).noneMatch(window -> window.contains(beforeMs + 5));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRestartIsNoRollback(boolean ofOlderRelease) {
        log.fill(10);
        backUp();
        if (ofOlderRelease) {
            dropLastBatch();
        }
        source.restart();
        log.fill(5);
        backUp();

        assertThat(warnings).isEmpty();
        assertThat(Stored.catalog(store).timelines()).hasSize(1);
        Stored.assertEquals(store, source);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withoutEvidenceACompactedLogIsCopiedAgain(boolean rolledBack) {
        log.append("a", "1");
        log.append("b", "1");
        backUp();
        log.rollBack(rolledBack ? 1 : 2);
        List.of(rolledBack ? "c" : "b", "a", "a", "c", "a", rolledBack ? "c" : "b")
                .forEach(key -> log.append(key, "2"));
        log.compact(false);
        long afterMs = backUp();

        assertThat(warnings).isEmpty();
        assertThat(ModelLog.table(Stored.batches(store, "orders", afterMs))).isEqualTo(ModelLog.table(log.batches()));
    }

    /** The first response has a placeholder for the key "a", whose later record the source then loses. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 5})
    void aRecordThatTheSourceRegainsAfterCompactionIsCopied(int regrown) {
        List.of("a", "b", "c", "d").forEach(key -> log.append(key, "1"));
        List<ArrivedBatch> olderDisk = log.batches();
        log.append("a", "2");
        log.compact(false);
        log.beforeReadAt(3, () -> {
            log.rollBack(4);
            log.replaceBy(olderDisk);
            log.fill(regrown);
        });
        backUp();
        long afterMs = backUp();

        assertThat(ModelLog.table(Stored.batches(store, "orders", afterMs)))
                .containsEntry("a", "1")
                .isEqualTo(ModelLog.table(log.batches()));
    }

    @ParameterizedTest
    @CsvSource({"false,3", "true,3", "false,0", "true,0"})
    void deletedRecordsStayRestorableSinceTheLastBackupOnlyIfTheBrokerKeptRunning(boolean rolledBack, int added) {
        log.fill(10);
        backUp();
        if (rolledBack) {
            log.rollBack(5);
        }
        log.fill(rolledBack ? 5 + added : added);
        long writtenMs = source.nowMs();
        log.trim(10);
        backUp();

        assertThat(warnings).isEmpty();
        Stored.assertEquals(store, source);
        assertThat(Stored.catalog(store).windows().stream().anyMatch(window -> window.contains(writtenMs)))
                .isEqualTo(!rolledBack);
    }

    @ParameterizedTest
    @CsvSource({"4,true,10", "10,true,10", "4,false,10", "10,false,10", "10,false,5"})
    void recordsBelowALogStartThatMovedBackAreCopied(int start, boolean copiedBeforeTrim, int kept) {
        log.fill(10);
        List<ArrivedBatch> disk = log.batches().subList(0, kept);
        if (copiedBeforeTrim) {
            backUp();
        }
        log.trim(start);
        long trimmedMs = backUp();
        List<ArrivedBatch> trimmed = log.batches();

        log.replaceBy(disk);
        source.restart();
        log.fill(12 - kept);
        backUp();

        Stored.assertEquals(store, source);
        assertThat(Stored.batches(store, "orders", trimmedMs)).isEqualTo(trimmed);
        assertThat(warnings).singleElement().asString().contains("orders-0 begins at offset 0 again");
    }

    @Test
    void aNewLeaderThatHasNotAppliedRetentionYetIsNoRollback() {
        log.fill(10);
        List<ArrivedBatch> follower = log.batches();
        log.trim(4);
        backUp();
        log.replaceBy(follower);
        backUp();

        assertThat(warnings).isEmpty();
        assertThat(Stored.catalog(store).timelines()).hasSize(1);
    }

    private long backUp() {
        return source.backUp(store, ModelSource.QUICK.withListener(new BackupListener() {
                    @Override
                    public void onWarning(String message) {
                        warnings.add(message);
                    }
                }))
                .lastRestorableMs();
    }

    /** Rewrites the timeline without its last batch, which a stored one need not have. */
    private void dropLastBatch() {
        Repository repository = Repository.open(store, null);
        Timeline now = repository.catalog().timelines().get(0);
        Timeline.Resume resume = now.resume();
        Timeline old = new Timeline(
                now.id(),
                now.topicId(),
                now.partition(),
                now.fromMs(),
                now.firstArrivalMs(),
                now.startOffset(),
                now.endOffset(),
                now.approximateEndOffset(),
                now.completeUntilMs(),
                now.gaps(),
                new Timeline.Resume(
                        resume.leaderEpoch(),
                        resume.logStartOffset(),
                        resume.cleanedOffset(),
                        resume.openedMs(),
                        resume.baseBytes(),
                        resume.bytes()));
        RepositoryWriter writer = RepositoryWriter.begin(repository, Author.Role.BACKUP, 1);
        writer.commit(state -> Change.of(
                new Change.Append(state.listedMs(), List.of(), List.of(old), new Index(List.of(), List.of()))));
        writer.finish();
    }
}
