// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import io.tidemark.backup.format.ChunkCompression;
import io.tidemark.backup.format.Commit;
import io.tidemark.backup.format.Index;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.format.RepositoryConfig;
import io.tidemark.backup.format.RepositoryState;
import io.tidemark.backup.model.HookedStore;
import io.tidemark.backup.model.ModelLog;
import io.tidemark.backup.model.ModelSource;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Repositories of format version 1 must stay readable. Each golden file lists a repository's objects in Base64. With
 * {@code -Dgolden.rewrite=true} a missing file is created, but an existing one is never replaced.
 */
class GoldenRepositoryTest {
    private static final Map<String, Class<?>> DOCUMENTS = Map.of(
            Layout.COMMITS, Commit.class, Layout.CHECKPOINTS, RepositoryState.class, Layout.INDEXES, Index.class);

    private final ModelSource source = new ModelSource("golden");

    @ParameterizedTest
    @ValueSource(strings = {"plain", "encrypted"})
    void readsAndContinuesVersion1(String name) throws IOException {
        String passphrase = name.equals("plain") ? null : "golden";
        ObjectStore fresh = write(passphrase);
        ObjectStore golden = golden(Path.of("src/test/resources/golden/v1-" + name + ".txt"), fresh);
        Repository repository = Repository.open(golden, passphrase);

        assertThat(Verification.run(golden, passphrase, (done, total, bytes) -> {}))
                .matches(Verification::isIntact);
        assertThat(repository.catalog().windows())
                .isEqualTo(Repository.open(fresh, passphrase).catalog().windows());
        DOCUMENTS.forEach((prefix, type) ->
                Stored.keys(golden, prefix).forEach(key -> assertSameFields(repository.storage(), key, type)));
        source.logs("orders").get(0).fill(1);
        assertThat(source.backUp(golden, ModelSource.QUICK.withPassphrase(passphrase))
                        .records())
                .isEqualTo(1);
        assertThat(Stored.batches(repository.refresh(), "orders", 0, source.nowMs()))
                .isEqualTo(source.logs("orders").get(0).batches());
    }

    /** Catches a renamed, added or removed record component, which Gson would accept silently. */
    private static void assertSameFields(Storage storage, String key, Class<?> type) {
        byte[] rewritten = storage.encode(key, storage.read(key, type));
        assertThat(storage.decode(key, rewritten, JsonElement.class)).isEqualTo(storage.read(key, JsonElement.class));
    }

    /** A history with every codec, both kinds of gap and every kind of commit. */
    private ObjectStore write(@Nullable String passphrase) {
        ObjectStore store = new HookedStore(new MemoryStore(), call -> {
            if (call.startsWith("delete")) {
                throw new StoreException(StoreException.Kind.DENIED, "append only", null);
            }
        });
        store.createIfAbsent(
                Layout.CONFIG, RepositoryConfig.create("golden", passphrase, 10).encode());
        ModelLog orders = source.define("orders", 2, Map.of("retention.ms", "1000"));
        ModelLog users = source.define("users", 1, Map.of("cleanup.policy", "compact"));
        long startMs = source.nowMs();
        for (ChunkCompression compression : ChunkCompression.values()) {
            orders.fill(2);
            ModelLog trimmed = source.logs("orders").get(1);
            trimmed.fill(2);
            trimmed.trim(trimmed.endOffset() - 1);
            users.append("a", "1");
            users.append("a", "2");
            users.compact(false);
            // The golden history has a single base copy.
            users.forgetCompaction();
            source.backUp(store, ModelSource.QUICK.withPassphrase(passphrase).withCompression(compression));
        }
        Prune.run(Repository.open(store, passphrase), startMs + 10, Duration.ofHours(1));
        return store;
    }

    private static ObjectStore golden(Path file, ObjectStore fresh) throws IOException {
        if (Boolean.getBoolean("golden.rewrite") && Files.notExists(file)) {
            Files.write(
                    file,
                    Stored.keys(fresh, "").stream()
                            .map(key -> key + " " + Base64.getEncoder().encodeToString(fresh.get(key)))
                            .toList());
        }
        ObjectStore store = new MemoryStore();
        Files.readAllLines(file).stream()
                .map(line -> line.split(" ", 2))
                .forEach(parts ->
                        store.createIfAbsent(parts[0], Base64.getDecoder().decode(parts[1])));
        return store;
    }
}
