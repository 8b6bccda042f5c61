// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.model.HookedStore;
import io.tidemark.backup.model.ModelLog;
import io.tidemark.backup.model.ModelSource;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.repository.Prune;
import io.tidemark.backup.repository.Repair;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.repository.Verification;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException;
import io.tidemark.backup.store.StoreException.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A store that refuses a request has not said that anything is lost. */
@Timeout(120)
class StoreErrorsTest {
    private final ObjectStore store = new MemoryStore();
    private final ModelSource source = new ModelSource("east");
    private final ModelLog orders = source.define("orders", 1, Map.of());

    @ParameterizedTest
    @EnumSource(names = {"DENIED", "LOCKED", "FULL", "UNAVAILABLE", "MISCONFIGURED"})
    void aFailedRunLeavesTheReportedPoint(Kind kind) {
        long pointMs = backUp();
        orders.fill(1);

        for (String call : List.of("get config", "create packs", "list packs")) {
            assertThatThrownBy(() -> source.backUp(failing(call, 1, new StoreException(kind, "refused", null))))
                    .hasMessage("refused");

            assertThat(source.reported(store.location()).values()).containsExactly(pointMs);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"create packs", "create commits", "list packs", "delete"})
    void aContinuousBackupOutlastsAnUnknownError(String call) {
        backUp();
        orders.fill(1);

        follow(failing(call, 2, new StoreException(Kind.MISCONFIGURED, "HTTP 400", null)));

        assertThat(source.reported(store.location()).values()).containsExactly(source.nowMs());
        Stored.assertEquals(store, source);
    }

    @Test
    void aWrongLocationEndsAContinuousBackupAtItsStart() {
        long pointMs = backUp();

        assertThatThrownBy(() ->
                        follow(failing("get config", 1, new StoreException(Kind.MISCONFIGURED, "HTTP 301", null))))
                .hasMessage("HTTP 301");

        assertThat(source.reported(store.location()).values()).containsExactly(pointMs);
    }

    @Test
    void aDeletedBucketIsALoss() {
        backUp();
        orders.fill(1);
        StoreException gone =
                new StoreException(Kind.MISCONFIGURED, "gone", new StoreException(Kind.NOT_FOUND, "", null));

        assertThatThrownBy(() -> follow(failing("create packs", 1, gone))).isSameAs(gone);

        assertThat(source.reported(store.location()).values()).containsExactly(0L);
    }

    @ParameterizedTest
    @EnumSource(names = {"DENIED", "MISCONFIGURED"})
    void noOtherCommandTakesAFailedReadForALoss(Kind kind) {
        long firstMs = backUp();
        backUp();
        List<Consumer<ObjectStore>> commands = List.of(
                target -> Verification.run(target, null, (done, total, bytes) -> {}),
                target -> Repair.run(target, null),
                target -> Prune.run(Repository.open(target, null), 0, Duration.ZERO));

        for (String call : List.of("get packs", "get indexes", "get checkpoints", "list summaries")) {
            ObjectStore refusing = failing(call, Integer.MAX_VALUE, new StoreException(kind, "refused", null));
            commands.forEach(command ->
                    assertThatThrownBy(() -> command.accept(refusing)).hasMessage("refused"));
        }

        assertThat(Stored.batches(store, "orders", firstMs)).hasSize(1);
        Stored.assertEquals(store, source);
    }

    private long backUp() {
        orders.fill(1);
        return source.backUp(store).lastRestorableMs();
    }

    private ObjectStore failing(String prefix, int times, StoreException failure) {
        AtomicInteger left = new AtomicInteger(times);
        return new HookedStore(store, call -> {
            if (call.startsWith(prefix) && left.getAndDecrement() > 0) {
                throw failure;
            }
        });
    }

    /** Follows until everything is restorable. */
    private void follow(ObjectStore target) {
        AtomicReference<Backup> running = new AtomicReference<>();
        BackupListener listener = new BackupListener() {
            @Override
            public void onProgress(BackupProgress progress) {
                if (progress.lastRestorableMs() == source.nowMs()) {
                    Objects.requireNonNull(running.get()).stop();
                }
            }
        };
        BackupOptions options = ModelSource.QUICK.withInterval(Duration.ofMillis(1));
        try (Backup backup = Backup.create(source, target, options.withListener(listener))) {
            running.set(backup);
            backup.follow();
        }
    }
}
