// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.capture.Capture;
import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.format.Author;
import io.tidemark.backup.format.Change;
import io.tidemark.backup.format.ChunkCompression;
import io.tidemark.backup.format.Index;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.model.HookedStore;
import io.tidemark.backup.model.ModelSource;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.store.DirectoryStore;
import io.tidemark.backup.store.ObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a backup on a catalog at its limits, in a process with the heap that the launcher gives it. */
@Tag("full")
class CatalogLimitTest {
    private static final int PARTITIONS = 1_000;

    @Test
    @Timeout(180)
    void aFullCatalogFitsTheHeapAndOneMoreRowIsRefused(@TempDir Path directory)
            throws IOException, InterruptedException {
        Path log = directory.resolve("log");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        CatalogLimitTest.class.getName(),
                        directory.resolve("repository").toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor()).as("%s", Files.readString(log)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    public static void main(String[] arguments) {
        ObjectStore store = withLazyIndexes(new DirectoryStore(Path.of(arguments[0])));
        ModelSource source = new ModelSource("east");
        source.define("orders", PARTITIONS, Map.of());
        source.backUp(store);
        inflate(store);
        // More than one index of chunks, and enough bytes to fill the pipeline.
        source.logs("orders").forEach(log -> log.fill(100));
        source.logs("orders").stream().limit(40).forEach(log -> log.append("large", "x".repeat(1 << 20)));
        assertThat(source.backUp(store, ModelSource.QUICK.withCompression(ChunkCompression.NONE))
                        .lastRestorableMs())
                .isEqualTo(source.nowMs());

        source.define("more", 1, Map.of());
        Stored.assertFails(BackupException.Kind.REFUSED, "catalog is full", () -> source.backUp(store));
    }

    /** Creates each of the added indexes when it is first read, since a backup reads only a few. */
    private static ObjectStore withLazyIndexes(ObjectStore store) {
        return new HookedStore(store, call -> {
            if (call.startsWith("get " + Layout.INDEXES + "1000000/")) {
                String key = call.substring("get ".length());
                store.createIfAbsent(key, Storage.open(store, null).encode(key, Index.EMPTY));
            }
        });
    }

    /** Adds deleted topics, which are the largest rows, and keys of indexes. */
    private static void inflate(ObjectStore store) {
        RepositoryWriter writer = RepositoryWriter.begin(Repository.open(store, null), Author.Role.BACKUP, 0);
        List<TopicHistory> topics = new ArrayList<>();
        List<Timeline> timelines = new ArrayList<>();
        for (int i = 0; i < (Capture.ROWS_MAX - PARTITIONS - 1) / 3; i++) {
            UUID id = new UUID(2, i);
            TopicSettings settings = new TopicSettings(
                    "deleted-" + i,
                    1,
                    3,
                    Map.of("retention.ms", "1000", "min.insync.replicas", "2"),
                    Map.of(),
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null);
            long ms = 10L * i;
            topics.add(new TopicHistory(
                    id,
                    ms,
                    0,
                    true,
                    List.of(
                            new TopicHistory.Version(ms, false, settings, null),
                            new TopicHistory.Version(ms + 5, true, settings, null))));
            timelines.add(new Timeline(
                    PARTITIONS + i, id, 0, 0, ms, 0, 0, 0, ms + 2, List.of(), Timeline.Resume.opened(ms, 0)));
        }
        writer.commit(state -> Change.of(new Change.Append(state.listedMs(), topics, timelines, Index.EMPTY)));
        List<String> indexes = IntStream.range(10, Capture.INDEXES_MAX)
                .mapToObj(i -> new Layout.ObjectId(1_000_000, i * 30).key(Layout.INDEXES))
                .toList();
        writer.commit(
                state -> Change.of(new Change.Removal(Set.of(), Set.of(), Map.of(), Map.of(), 0, indexes, List.of())));
        writer.finish();
    }
}
