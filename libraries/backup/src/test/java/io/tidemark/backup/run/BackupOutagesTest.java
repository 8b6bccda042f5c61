// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.model.HookedStore;
import io.tidemark.backup.model.ModelLog;
import io.tidemark.backup.model.ModelSource;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A continuous backup outlasts outages, and warns meanwhile. */
@Timeout(60)
class BackupOutagesTest {
    private final ObjectStore store = new MemoryStore();
    private final ModelSource source = new ModelSource("east");
    private final ModelLog orders = source.define("orders", 1, Map.of());
    private final List<String> warnings = new ArrayList<>();
    private final AtomicBoolean down = new AtomicBoolean();
    private final Thread runner = Thread.currentThread();
    private StoreException.Kind failure = StoreException.Kind.UNAVAILABLE;

    @ParameterizedTest
    @ValueSource(strings = {"get config", "create commits", "create packs", "list packs", "list commits", "done"})
    void theStoreFailsAtAnyKindOfCallUntilTwoWarningsWereGiven(String failing) {
        orders.fill(5);
        down.set(true);

        follow(failingAt(failing), backup -> down.set(warnings.size() < 2));

        assertThat(warnings).hasSizeGreaterThanOrEqualTo(2).allMatch(text -> text.contains("503"));
        Stored.assertEquals(store, source);
    }

    @ParameterizedTest
    @CsvSource({
        "DENIED,get config",
        "DENIED,create commits",
        "DENIED,create packs",
        "DENIED,list commits",
        "FULL,create packs"
    })
    void aStoreThatDeniesAccessOrIsFullIsAnOutageToo(StoreException.Kind kind, String failing) {
        orders.fill(5);
        failure = kind;
        down.set(true);

        follow(failingAt(failing), backup -> down.set(warnings.size() < 2));

        assertThat(warnings).hasSizeGreaterThanOrEqualTo(2).allMatch(text -> text.contains("refused"));
        Stored.assertEquals(store, source);
    }

    @Test
    void credentialsThatMayNotDeleteAreNoOutage() {
        orders.fill(5);
        failure = StoreException.Kind.DENIED;
        down.set(true);

        follow(failingAt("delete"), Backup::stop);

        assertThat(warnings).isEmpty();
        Stored.assertEquals(store, source);
    }

    @Test
    void theClusterIsDownAtTheStart() {
        orders.fill(5);
        source.setUnreachable(true);

        follow(store, backup -> source.setUnreachable(false));

        assertThat(warnings).singleElement().asString().contains("connection reset");
        Stored.assertEquals(store, source);
    }

    @Test
    void aStopEndsTheWaitWithAFailure() {
        orders.fill(5);
        down.set(true);

        assertThatThrownBy(() -> follow(failingAt("create packs"), Backup::stop))
                .hasMessage("503");
    }

    @Test
    void aWriteIsNotRepeatedIntoALocationThatWasEmptiedMeanwhile() {
        orders.fill(5);
        down.set(true);

        Stored.assertFails(
                BackupException.Kind.CORRUPT,
                "unmounted",
                () -> follow(failingAt("create packs"), backup -> {
                    Stored.keys(store, "").forEach(store::delete);
                }));

        assertThat(Stored.keys(store, "")).isEmpty();
    }

    @Test
    void aSingleRunFails() {
        down.set(true);

        assertThatThrownBy(() -> source.backUp(failingAt("create commits"))).hasMessage("503");
    }

    private ObjectStore failingAt(String prefix) {
        return new HookedStore(store, call -> {
            if (down.get() && call.startsWith(prefix)) {
                throw new StoreException(failure, failure == StoreException.Kind.UNAVAILABLE ? "503" : "refused", null);
            }
        });
    }

    /** Follows until everything is restorable. */
    private void follow(ObjectStore target, Consumer<Backup> onWarning) {
        AtomicReference<Backup> running = new AtomicReference<>();
        BackupListener listener = new BackupListener() {
            @Override
            public void onProgress(BackupProgress progress) {
                if (progress.lastRestorableMs() == source.nowMs()) {
                    Objects.requireNonNull(running.get()).stop();
                }
            }

            @Override
            public void onWarning(String message) {
                assertThat(Thread.currentThread()).isSameAs(runner);
                warnings.add(message);
                onWarning.accept(Objects.requireNonNull(running.get()));
            }
        };
        BackupOptions options =
                ModelSource.QUICK.withInterval(Duration.ofMillis(1)).withTimeout(Duration.ofMillis(1));
        try (Backup backup = Backup.create(source, target, options.withListener(listener))) {
            running.set(backup);
            backup.follow();
        }
    }
}
