// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.catalog.BackupException.Kind;
import io.tidemark.backup.format.Author;
import io.tidemark.backup.format.ChunkCompression;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.format.RepositoryConfig;
import io.tidemark.backup.model.HookedStore;
import io.tidemark.backup.model.ModelLog;
import io.tidemark.backup.model.ModelSource;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("scaled")
class BadRepositoryTest {
    private final ObjectStore store = new MemoryStore();
    private final ModelSource source = new ModelSource("east");

    BadRepositoryTest() {
        ModelLog orders = source.define("orders", 1, Map.of());
        for (int run = 0; run < 3; run++) {
            orders.fill(4);
            source.backUp(store);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {Layout.PACKS, Layout.INDEXES})
    void verifyNamesTheOffsetsThatALifecycleRuleDeleted(String prefix) {
        String key = Stored.keys(store, prefix).get(1);
        store.delete(key);
        if (prefix.equals(Layout.INDEXES)) {
            assertThat(Stored.batches(store, "orders", source.nowMs())).hasSize(12);
            store.delete(Layout.copyOf(key));
        }

        assertThat(Stored.verify(store).problems()).first().asString().contains(key, "is missing");
        assertThat(Stored.verify(store).losses()).containsExactly(new Verification.Loss("orders", 0, 0, 4, 8));
        Stored.assertFails(Kind.CORRUPT, key, () -> Stored.batches(store, "orders", source.nowMs()));
    }

    @Test
    void anArchivedPackFailsTheNextBackupAndIsNotCalledMissing() {
        String key = Stored.keys(store, Layout.PACKS).get(0);
        UnaryOperator<ObjectStore.Entry> archive = entry -> new ObjectStore.Entry(
                entry.key(), entry.sizeBytes(), entry.modifiedMs(), entry.key().equals(key));
        ObjectStore archiving = new HookedStore(store, call -> {}, archive);

        Repository.Unavailable found = Repository.open(archiving, null).findUnavailableObjects();

        assertThat(found.missing()).isEmpty();
        assertThat(found.archived()).get().asString().contains("archived " + key);
        Stored.assertFails(Kind.CORRUPT, "archived " + key, () -> source.backUp(archiving));
    }

    @Test
    void aPruneDeletesNoPackWhileAnIndexIsMissing() {
        store.delete(Stored.keys(store, Layout.INDEXES).get(0));
        store.delete(Stored.keys(store, Layout.INDEX_COPIES).get(0));
        Stored.assertFails(
                Kind.CORRUPT,
                "is missing",
                () -> Prune.run(Repository.open(store, null), Long.MAX_VALUE, Duration.ZERO));
        assertThat(Stored.keys(store, Layout.PACKS)).hasSize(3);
    }

    @Test
    void verifyFindsAFlippedBitOrAChangedLengthInAnyObject() {
        int stride = Boolean.getBoolean("tidemark.full") ? 1 : 61;
        for (String key : Stored.keys(store, "")) {
            byte[] intact = store.get(key);
            for (int position = intact.length - 1; position >= 0; position -= stride) {
                byte[] flipped = intact.clone();
                flipped[position] ^= (byte) (1 << (position % 8));
                assertDetected(key, flipped);
            }
            for (int length : List.of(0, intact.length - 1, intact.length + 1)) {
                assertDetected(key, Arrays.copyOf(intact, length));
            }
            Stored.replace(store, key, intact);
        }
    }

    @Test
    void anyOneCheckpointOrCommitOfAFinishedBackupMayBeLost() {
        for (String prefix : List.of(Layout.CHECKPOINTS, Layout.COMMITS)) {
            for (String key : Stored.keys(store, prefix)) {
                ObjectStore copy = Stored.copy(store);
                copy.delete(key);
                Stored.assertEquals(copy, source);
            }
        }
    }

    @Test
    void aLostCommitIsAnErrorThatNamesTheLastReadableOne() {
        Repository before = Repository.open(store, null);
        long last = before.state().commit();
        RepositoryWriter.begin(before, Author.Role.BACKUP, 0).seal();
        store.delete(Layout.commit(last + 1));

        Stored.assertFails(Kind.CORRUPT, "--at-commit " + last, () -> source.backUp(store));
        assertThat(Repository.open(store, null, last).state()).isEqualTo(before.state());
    }

    @Test
    void aRepositoryWithoutItsJournalOrConfigIsNotTakenForANewOne() {
        ObjectStore copy = Stored.copy(store);
        copy.delete(Layout.CONFIG);
        Stored.assertFails(Kind.CORRUPT, "config", () -> source.backUp(copy));
        Stored.keys(store, Layout.COMMITS).forEach(store::delete);
        Stored.keys(store, Layout.CHECKPOINTS).forEach(store::delete);
        Stored.assertFails(Kind.CORRUPT, "No intact checkpoint", () -> source.backUp(store));
    }

    @ParameterizedTest
    @ValueSource(strings = {"config", "photos/cat.jpg"})
    void aLocationWithOtherDataIsLeftAlone(String key) {
        ObjectStore foreign = new MemoryStore();
        Stored.assertFails(
                Kind.NOT_A_REPOSITORY, "There is no backup repository", () -> Repository.open(foreign, null));
        foreign.createIfAbsent(key, new byte[100]);
        Stored.assertFails(Kind.NOT_A_REPOSITORY, key, () -> source.backUp(foreign));
        assertThat(Stored.keys(foreign, "")).containsExactly(key);
    }

    @Test
    void aStoreThatOverwritesNeedsSingleWriter() {
        ObjectStore objects = new MemoryStore();
        ObjectStore overwriting = new HookedStore(objects, call -> {
            if (call.startsWith("create ")) {
                objects.delete(call.substring("create ".length()));
            }
        });
        Stored.assertFails(Kind.REFUSED, "--single-writer", () -> source.backUp(overwriting, BackupOptions.defaults()));
        source.backUp(overwriting, BackupOptions.defaults().withSingleWriter(true));
    }

    @Test
    void aFullStoreFailsTheBackupAndKeepsEarlierPoints() {
        long beforeMs = source.nowMs();
        source.logs("orders").get(0).fill(1);
        ObjectStore full = new HookedStore(store, call -> {
            if (call.startsWith("create packs/")) {
                throw new StoreException(StoreException.Kind.FULL, "No space left on device", null);
            }
        });
        assertThatThrownBy(() -> source.backUp(full)).hasMessage("No space left on device");
        assertThat(Stored.catalog(store).lastRestorableMs()).hasValue(beforeMs);
        assertThat(Stored.verify(store)).matches(Verification::isIntact);
    }

    @Test
    void aNewerFormatIsRefused() throws GeneralSecurityException {
        byte[] config = store.get(Layout.CONFIG);
        config[7] = 2;
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        digest.update(Layout.CONFIG.getBytes(StandardCharsets.UTF_8));
        digest.update(config, 0, config.length - 32);
        digest.digest(config, config.length - 32, 32);
        Stored.replace(store, Layout.CONFIG, config);
        Stored.assertFails(Kind.NEWER_FORMAT, "format version 2", () -> source.backUp(store));
    }

    @Test
    void anEncryptedRepositoryHidesItsRecordsAndNeedsItsPassphrase() {
        ObjectStore encrypted = new MemoryStore();
        encrypted.createIfAbsent(
                Layout.CONFIG, RepositoryConfig.create("east", "caf\u00e9", 10).encode());
        source.backUp(encrypted, ModelSource.QUICK.withPassphrase("cafe\u0301").withCompression(ChunkCompression.NONE));

        Stored.keys(encrypted, "").forEach(key -> assertThat(encrypted.get(key))
                .asString(StandardCharsets.ISO_8859_1)
                .doesNotContain("value ", "orders"));
        Stored.assertFails(Kind.WRONG_KEY, "Wrong passphrase", () -> Repository.open(encrypted, "cafe"));
        Stored.assertFails(Kind.WRONG_KEY, "is encrypted", () -> source.backUp(encrypted));
        Stored.assertFails(Kind.WRONG_KEY, "is not encrypted", () -> Repository.open(store, "cafe"));
    }

    private void assertDetected(String key, byte[] content) {
        Stored.replace(store, key, content);
        if (key.equals(Layout.CONFIG)) {
            Stored.assertFails(Kind.CORRUPT, key, () -> Stored.verify(store));
        } else {
            assertThat(Stored.verify(store).problems())
                    .singleElement()
                    .asString()
                    .contains(key, "corrupt");
        }
    }
}
