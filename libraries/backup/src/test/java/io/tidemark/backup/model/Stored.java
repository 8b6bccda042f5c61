// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.repository.Verification;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.record.RecordBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Inspects what a repository holds. */
public final class Stored {
    private Stored() {}

    /** A partition's batches at a time, which must be restorable. */
    public static List<ArrivedBatch> batches(Repository repository, String name, int partition, long timeMs) {
        TopicHistory topic =
                Objects.requireNonNull(repository.catalog().topicsAt(timeMs).get(name), name);
        assertThat(repository.catalog().windows(topic)).anyMatch(window -> window.contains(timeMs));
        int timeline =
                repository.catalog().timelinesAt(topic, timeMs).get(partition).id();
        long start = repository.logStartsAt(timeMs).getOrDefault(timeline, 0L);
        List<ArrivedBatch> all = new ArrayList<>();
        for (Pack pack : repository.packs()) {
            repository.read(
                    pack,
                    pack.chunks().stream()
                            .filter(chunk -> chunk.timelineId() == timeline)
                            .toList(),
                    (chunk, batches) -> all.addAll(batches));
        }
        return all.stream()
                .filter(each -> each.arrivalMs() <= timeMs && RecordBatch.endOffset(each.batch()) > start)
                .toList();
    }

    /** Partition 0 in an unencrypted repository. */
    public static List<ArrivedBatch> batches(ObjectStore store, String name, long timeMs) {
        return batches(Repository.open(store, null), name, 0, timeMs);
    }

    public static Catalog catalog(ObjectStore store) {
        return Repository.open(store, null).catalog();
    }

    public static Verification verify(ObjectStore store) {
        return Verification.run(store, null, (done, total, bytes) -> {});
    }

    /** The repository is intact and restores every partition as it is now, byte for byte. */
    public static void assertEquals(ObjectStore store, ModelSource source) {
        assertThat(verify(store)).matches(Verification::isIntact);
        Repository repository = Repository.open(store, null);
        for (TopicSettings topic : source.topics().values()) {
            for (int partition = 0; partition < topic.partitionCount(); partition++) {
                assertThat(batches(repository, topic.name(), partition, source.nowMs()))
                        .isEqualTo(source.logs(topic.name()).get(partition).batches());
            }
        }
    }

    public static void assertFails(BackupException.Kind kind, String message, Runnable action) {
        assertThatThrownBy(action::run)
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        BackupException.class, e -> assertThat(e.kind()).isEqualTo(kind));
    }

    public static List<String> keys(ObjectStore store, String prefix) {
        List<String> keys = new ArrayList<>();
        store.forEach(prefix, entry -> keys.add(entry.key()));
        return keys;
    }

    public static ObjectStore copy(ObjectStore store) {
        ObjectStore copy = new MemoryStore();
        store.forEach("", entry -> copy.createIfAbsent(entry.key(), store.get(entry.key())));
        return copy;
    }

    public static void replace(ObjectStore store, String key, byte[] content) {
        store.delete(key);
        store.createIfAbsent(key, content);
    }
}
