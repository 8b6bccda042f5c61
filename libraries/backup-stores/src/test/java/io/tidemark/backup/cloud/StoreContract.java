// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.store.CreateProbe;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException;
import io.tidemark.backup.store.StoreException.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** The behaviour that a repository relies on, checked on every store. */
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("scaled")
abstract class StoreContract {
    static final byte[] CONTENT = random(5000);

    String name;
    ObjectStore store;

    /** Opens the store with this name. Stores with different names share no objects. */
    abstract ObjectStore open(String storeName);

    @BeforeEach
    void openStore() {
        name = UUID.randomUUID().toString();
        store = open(name);
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    @Test
    void aPlainStoreKeepsNoDeletedData() {
        store.createIfAbsent("packs/a", CONTENT);
        store.createIfAbsent("packs/b", CONTENT);
        store.delete("packs/a");

        assertThat(store.mayHaveDeletedData("packs/")).isFalse();
    }

    @Test
    void returnsTheBytesThatWereWritten() {
        for (int size : new int[] {0, 1, Boolean.getBoolean("tidemark.full") ? 33 << 20 : 300_000}) {
            byte[] content = random(size);
            assertThat(store.createIfAbsent("packs/1/" + size, content)).isTrue();
            assertThat(Arrays.mismatch(store.get("packs/1/" + size), content)).isEqualTo(-1);
            assertThat(store.createIfAbsent("packs/1/" + size, random(size + 1)))
                    .isFalse();
        }
    }

    @Test
    void neverOverwritesButAcceptsARepeat() {
        store.createIfAbsent("a", CONTENT);

        assertThat(store.createIfAbsent("a", new byte[CONTENT.length])).isFalse();
        assertThat(store.createIfAbsent("a", CONTENT)).isTrue();
        assertThat(store.get("a")).isEqualTo(CONTENT);
    }

    @Test
    void replacesAnObjectWhetherOrNotItExists() {
        store.replace("a", new byte[1]);
        store.replace("a", CONTENT);

        assertThat(store.get("a")).isEqualTo(CONTENT);
        assertThat(keys(store, "", 10)).containsExactly("a");
    }

    @Test
    void oneOfSeveralRacingWritersWins() {
        assertThat(CreateProbe.isAtomic(store)).isTrue();
        assertThat(keys(store, "", 10)).isEmpty();
    }

    @Test
    void readsExactRanges() {
        store.createIfAbsent("a", CONTENT);

        assertThat(store.get("a", 0, 5000)).isEqualTo(CONTENT);
        assertThat(store.get("a", 17, 100)).isEqualTo(Arrays.copyOfRange(CONTENT, 17, 117));
        assertThat(store.get("a", 4999, 1)).containsExactly(CONTENT[4999]);
        assertFails(Kind.OUT_OF_RANGE, () -> store.get("a", 4999, 2));
        assertFails(Kind.OUT_OF_RANGE, () -> store.get("a", 6000, 1));
    }

    @Test
    void aDeletedObjectIsMissingAndItsKeyIsFree() {
        store.createIfAbsent("a/b", CONTENT);
        store.delete("a/b");
        store.delete("a/b");

        assertFails(Kind.NOT_FOUND, () -> store.get("a/b"));
        assertFails(Kind.NOT_FOUND, () -> store.get("a/b", 1, 1));
        assertThat(keys(store, "", 10)).isEmpty();
        assertThat(store.createIfAbsent("a/b", new byte[1])).isTrue();
    }

    @Test
    void listsByPrefixInKeyOrderAtEveryPageSize() {
        List<String> keys = List.of("a-b", "a/1/x", "a/10/x", "a/2", "a0", "b");
        new HashSet<>(keys).forEach(key -> store.createIfAbsent(key, CONTENT));

        for (int limit : new int[] {1, 4, 6}) {
            assertThat(keys(store, "", limit)).isEqualTo(keys);
        }
        assertThat(keys(store, "a/", 2)).containsExactly("a/1/x", "a/10/x", "a/2");
        assertThat(keys(store, "a/1", 2)).containsExactly("a/1/x", "a/10/x");
        assertThat(keys(store, "c/", 2)).isEmpty();
        ObjectStore.Entry entry = store.list("b", null, 1).entries().get(0);
        assertThat(entry.sizeBytes()).isEqualTo(CONTENT.length);
        assertThat(entry.modifiedMs()).isGreaterThan(System.currentTimeMillis() - 3_600_000);
    }

    @Test
    void listsTheFoldersOfOneLevel() {
        List.of("a-b", "a/1/x", "a/1/y/z", "a/10/x", "a/2", "b/x").forEach(key -> store.createIfAbsent(key, CONTENT));

        assertThat(store.listFolders("", null).entries())
                .extracting(ObjectStore.Entry::key)
                .containsExactly("a/", "b/");
        assertThat(store.listFolders("a/", null).entries())
                .extracting(ObjectStore.Entry::key)
                .containsExactly("a/1/", "a/10/");
        assertThat(store.listFolders("b/", null).entries()).isEmpty();
        assertThat(store.listFolders("c/", null)).isEqualTo(new ObjectStore.Page(List.of(), null));
    }

    @Test
    void aListingContinuesAfterItsEntriesAreDeleted() {
        List.of("a", "b").forEach(key -> store.createIfAbsent(key, CONTENT));
        ObjectStore.Page first = store.list("", null, 1);
        store.delete("a");

        assertThat(store.list("", first.nextToken(), 5).entries())
                .extracting(ObjectStore.Entry::key)
                .containsExactly("b");
    }

    @Test
    void staysInsideItsLocation() {
        try (ObjectStore neighbour = open(name + "%20b+c")) {
            neighbour.createIfAbsent("a", CONTENT);
            assertThat(keys(neighbour, "", 10)).containsExactly("a");
            assertThat(neighbour.get("a")).isEqualTo(CONTENT);
        }

        assertThat(keys(store, "", 10)).isEmpty();
        for (String key : List.of("", "../a", "/a", "a//b", "a/", "a\\b", "a?b")) {
            assertThatThrownBy(() -> store.get(key)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    static void assertFails(Kind kind, Runnable call) {
        assertThatThrownBy(call::run).isInstanceOfSatisfying(StoreException.class, e -> {
            assertThat(e.kind()).as("%s", e.getMessage()).isEqualTo(kind);
            assertThat(e.getMessage()).startsWith("Cannot ").hasLineCount(1);
        });
    }

    private static List<String> keys(ObjectStore store, String prefix, int limit) {
        List<String> keys = new ArrayList<>();
        String token = null;
        do {
            ObjectStore.Page page = store.list(prefix, token, limit);
            assertThat(page.entries()).hasSizeLessThanOrEqualTo(limit);
            page.entries().forEach(entry -> keys.add(entry.key()));
            token = page.nextToken();
        } while (token != null);
        return keys;
    }

    private static byte[] random(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }
}
