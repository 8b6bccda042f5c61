// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.aged;

import io.tidemark.backup.format.Layout;
import io.tidemark.backup.format.RepositoryConfig;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.ObjectStores;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A directory that also seems to hold the objects of a {@link History}, and stores each one when it is first read. */
final class GeneratedStore implements ObjectStore {
    private static final int PER_DIRECTORY = 1_000;

    final History history;

    private final ObjectStore directory;
    private final Duration delay;
    private final Map<String, Integer> snapshots;
    private final Set<String> stored = ConcurrentHashMap.newKeySet();
    private final AtomicLong requests = new AtomicLong();
    private final AtomicLong indexReads = new AtomicLong();
    private final AtomicLong metadataBytes = new AtomicLong();

    /** {@code metadataBytes} counts everything that was read except packs. */
    record Counts(long requests, long indexReads, long metadataBytes) {}

    /** Every request takes the delay longer. */
    GeneratedStore(Path path, Workload workload, Duration delay) throws IOException {
        this.directory = ObjectStores.open(path.toString());
        this.delay = delay;
        if (directory.find(Layout.CONFIG).isEmpty()) {
            directory.createIfAbsent(
                    Layout.CONFIG,
                    RepositoryConfig.create(WorkloadSource.CLUSTER_ID, null, 1).encode());
        }
        RepositoryConfig config =
                RepositoryConfig.decode(directory.get(Layout.CONFIG)).orElseThrow();
        this.history = new History(workload, config.unlock(null, location()));
        this.snapshots = history.snapshots();
        directory.forEach("", entry -> stored.add(entry.key()));
    }

    Counts counts() {
        return new Counts(requests.get(), indexReads.get(), metadataBytes.get());
    }

    /** The mean size of the stored indexes, either the generated ones or those of the real backup. */
    double meanIndexBytes(boolean generated) {
        return directory.list(Layout.INDEXES, null, PAGE_MAX).entries().stream()
                .filter(entry -> generatedSequence(entry.key()).isPresent() == generated)
                .mapToLong(Entry::sizeBytes)
                .average()
                .orElseThrow();
    }

    @Override
    public String location() {
        return directory.location();
    }

    @Override
    public boolean createIfAbsent(String key, byte[] content) {
        request();
        return directory.createIfAbsent(key, content);
    }

    @Override
    public byte[] get(String key) {
        prepare(key);
        return count(key, directory.get(key));
    }

    @Override
    public byte[] get(String key, long offset, int length) {
        prepare(key);
        return count(key, directory.get(key, offset, length));
    }

    /** Generated packs and indexes are listed only by their directory, which is how a backup and a restore list them. */
    @Override
    public Page list(String prefix, @Nullable String token, int limit) {
        request();
        NavigableMap<String, Entry> entries = new TreeMap<>();
        Optional<Integer> first = generatedSequence(prefix + "000");
        if (first.isPresent()) {
            boolean packs = prefix.startsWith(Layout.PACKS);
            IntStream.range(first.get(), first.get() + PER_DIRECTORY)
                    .filter(sequence -> history.has(sequence, packs))
                    .forEach(sequence -> {
                        String key = prefix
                                + String.valueOf(PER_DIRECTORY + sequence % PER_DIRECTORY)
                                        .substring(1);
                        entries.put(key, new Entry(key, packs ? history.packBytes(sequence) : 1, 0));
                    });
        } else if (prefix.equals(Layout.GROUPS)) {
            snapshots.keySet().forEach(key -> entries.put(key, new Entry(key, 1, 0)));
            directory.forEach(prefix, entry -> entries.put(entry.key(), entry));
        } else {
            return directory.list(prefix, token, limit);
        }
        List<Entry> page = entries.tailMap(token == null ? "" : token, false).values().stream()
                .limit(limit)
                .toList();
        String last = page.isEmpty() ? null : page.get(page.size() - 1).key();
        return new Page(page, last == null || last.equals(entries.lastKey()) ? null : last);
    }

    @Override
    public void delete(String key) {
        request();
        directory.delete(key);
    }

    @Override
    public void close() {
        directory.close();
    }

    private void prepare(String key) {
        request();
        if (stored.contains(key)) {
            return;
        }
        boolean pack = key.startsWith(Layout.PACKS);
        generatedSequence(key)
                .filter(sequence -> history.has(sequence, pack))
                .map(sequence -> pack ? history.pack(sequence) : history.index(key, sequence))
                .or(() -> Optional.ofNullable(snapshots.get(key)).map(history::snapshot))
                .ifPresent(content -> {
                    directory.createIfAbsent(key, content);
                    stored.add(key);
                });
    }

    private static Optional<Integer> generatedSequence(String key) {
        return Layout.ObjectId.parse(key)
                .filter(id -> id.epoch() == History.EPOCH)
                .map(Layout.ObjectId::sequence);
    }

    private byte[] count(String key, byte[] content) {
        indexReads.addAndGet(key.startsWith(Layout.INDEXES) ? 1 : 0);
        metadataBytes.addAndGet(key.startsWith(Layout.PACKS) ? 0 : content.length);
        return content;
    }

    private void request() {
        requests.incrementAndGet();
        try {
            Thread.sleep(delay.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during a request", e);
        }
    }
}
