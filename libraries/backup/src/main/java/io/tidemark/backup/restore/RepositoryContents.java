// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.GroupSnapshot;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.repository.Selection;
import io.tidemark.backup.restore.plan.BackupContents;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads a repository for a restore. Downloads and decompresses on several threads, a bounded distance ahead of the caller. */
final class RepositoryContents implements BackupContents {
    private static final int THREADS = 8;
    private static final int REQUEST_BYTES = 2 << 20;
    private static final int AHEAD_BYTES = 16 << 20;
    private static final int AHEAD_REQUESTS = 2 * THREADS;

    private final Repository repository;
    private final Catalog catalog;
    private final Predicate<Pack> present;
    private final @Nullable Selection selection;
    private BackupContents lastSelected = this;

    private record Request(List<Chunk> chunks, long plainBytes, Future<List<List<ArrivedBatch>>> batches) {}

    /** {@code timeMs} is the time to restore, unless it is the last restorable point. */
    RepositoryContents(Repository repository, OptionalLong timeMs) {
        this(
                repository,
                timeMs.isPresent() ? repository.catalogAround(timeMs.getAsLong()) : repository.catalog(),
                repository.listPresentPacksOnDemand(),
                null);
    }

    private RepositoryContents(
            Repository repository, Catalog catalog, Predicate<Pack> present, @Nullable Selection selection) {
        this.repository = repository;
        this.catalog = catalog;
        this.present = present;
        this.selection = selection;
    }

    @Override
    public BackupContents select(Set<Integer> timelineIds, long startMs, long untilMs, GroupSnapshot groups) {
        Selection selected = repository.select(timelineIds, startMs, untilMs, groups);
        lastSelected = new RepositoryContents(repository, catalog, selected.listPresentPacks(), selected);
        return lastSelected;
    }

    @Override
    public GroupSnapshot groupsAt(long timeMs) {
        return repository.groupsAt(timeMs);
    }

    /** The latest result of {@link #select}. A planner's last selection is that of the plan that it returns. */
    BackupContents lastSelected() {
        return lastSelected;
    }

    @Override
    public UUID id() {
        return repository.id();
    }

    @Override
    public Catalog catalog() {
        return catalog;
    }

    @Override
    public Iterable<Pack> packs() {
        return selection == null ? repository.packs() : selection.packs();
    }

    @Override
    public boolean isPresent(Pack pack) {
        return present.test(pack);
    }

    @Override
    public Map<Integer, Long> logStartsAt(long timeMs) {
        return selection == null ? repository.logStartsAt(timeMs) : selection.logStarts();
    }

    @Override
    public void read(Iterable<Pack> packs, Predicate<Chunk> filter, BiConsumer<Chunk, List<ArrivedBatch>> action) {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS, task -> {
            Thread thread = new Thread(task, "tidemark-restore-read");
            thread.setDaemon(true);
            return thread;
        });
        Deque<Request> ahead = new ArrayDeque<>();
        try {
            for (Pack pack : packs) {
                for (List<Chunk> chunks : requests(pack, filter)) {
                    long bytes = chunks.stream().mapToLong(Chunk::plainBytes).sum();
                    while (!hasRoom(ahead, bytes)) {
                        deliver(ahead.remove(), action);
                    }
                    ahead.add(new Request(chunks, bytes, threads.submit(() -> fetch(pack, chunks))));
                }
            }
            while (!ahead.isEmpty()) {
                deliver(ahead.remove(), action);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static boolean hasRoom(Deque<Request> ahead, long bytes) {
        return ahead.isEmpty()
                || (ahead.size() < AHEAD_REQUESTS
                        && bytes + ahead.stream().mapToLong(Request::plainBytes).sum() <= AHEAD_BYTES);
    }

    /** Groups nearby chunks, limiting both the downloaded range and its decompressed size. */
    private List<List<Chunk>> requests(Pack pack, Predicate<Chunk> filter) {
        if (!isPresent(pack)) {
            return List.of();
        }
        List<List<Chunk>> requests = new ArrayList<>();
        List<Chunk> current = new ArrayList<>();
        long plainBytes = 0;
        for (Chunk chunk : pack.chunks().stream().filter(filter).toList()) {
            if (current.isEmpty()
                    || plainBytes + chunk.plainBytes() > REQUEST_BYTES
                    || chunk.position() - current.get(0).position() > REQUEST_BYTES) {
                current = new ArrayList<>();
                requests.add(current);
                plainBytes = 0;
            }
            current.add(chunk);
            plainBytes += chunk.plainBytes();
        }
        return requests;
    }

    private List<List<ArrivedBatch>> fetch(Pack pack, List<Chunk> chunks) {
        List<List<ArrivedBatch>> batches = new ArrayList<>();
        repository.read(pack, chunks, (chunk, read) -> batches.add(read));
        return batches;
    }

    private static void deliver(Request request, BiConsumer<Chunk, List<ArrivedBatch>> action) {
        Iterator<List<ArrivedBatch>> batches = Await.result(request.batches()).iterator();
        request.chunks().forEach(chunk -> action.accept(chunk, batches.next()));
    }
}
