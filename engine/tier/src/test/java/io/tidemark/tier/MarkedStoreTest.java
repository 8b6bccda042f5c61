// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.store.ObjectStore;
import io.tidemark.engine.tier.TierException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MarkedStoreTest {
    private static final byte[] CONTENT = {1, 2, 3};

    private final Path root;
    private final ObjectStore objects;
    private final MarkedStore store;

    MarkedStoreTest(@TempDir Path directory) {
        root = directory.resolve("store");
        objects = StoreLocation.open(root.toString(), Map.of());
        objects.createIfAbsent(MarkedStore.MARKERS + "t", CONTENT);
        store = new MarkedStore(objects, "t");
    }

    @Test
    void aMissingAndATruncatedObjectAreReportedByKey() throws TierException {
        store.put("t/a", CONTENT);

        assertThat(store.get("t/a", 1, 2)).containsExactly(2, 3);
        assertFails(() -> store.get("t/b"), TierException.Kind.MISSING, "t/b");
        assertFails(() -> store.get("t/a", 1, 3), TierException.Kind.CORRUPT, "t/a");
    }

    @Test
    void anEmptyMountPointIsAnOutageAndTakesNoFurtherUploads() throws Exception {
        store.put("t/a", CONTENT);
        Files.move(root, root.resolveSibling("volume"));

        assertFails(() -> store.put("t/b", CONTENT), TierException.Kind.UNAVAILABLE, "mounted");
        assertFails(() -> store.put("t/c", CONTENT), TierException.Kind.UNAVAILABLE, "mounted");
        assertFails(() -> store.get("t/a"), TierException.Kind.UNAVAILABLE, "mounted");
        assertFails(() -> store.list("t/none/", key -> {}), TierException.Kind.UNAVAILABLE, "mounted");
        assertThat(objects.find("t/c")).isEmpty();

        Files.move(root, root.resolveSibling("mount-point"));
        Files.move(root.resolveSibling("volume"), root);
        store.put("t/c", CONTENT);
        assertThat(store.get("t/a")).isEqualTo(CONTENT);
    }

    @Test
    void aKeyWithOtherContentIsNoSuccessfulUpload() throws TierException {
        store.put("t/a", CONTENT);
        store.put("t/a", CONTENT);

        assertFails(() -> store.put("t/a", new byte[1]), TierException.Kind.UNAVAILABLE, "other content");
    }

    private static void assertFails(ThrowingCallable call, TierException.Kind kind, String text) {
        assertThatThrownBy(call)
                .hasMessageContaining(text)
                .isInstanceOfSatisfying(TierException.class, failure -> assertThat(failure.kind())
                        .isEqualTo(kind));
    }
}
