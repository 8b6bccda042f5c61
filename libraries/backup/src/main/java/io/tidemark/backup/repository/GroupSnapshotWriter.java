// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.GroupSnapshot;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.format.Layout;
import io.tidemark.rate.ExponentialBackoff;
import io.tidemark.record.RecordBatch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Stores a snapshot of the group offsets every 15 minutes while they change, on a thread of its own so that commits never
 * wait for it. A failure is only a warning, because restores remain exact without it. One thread calls it.
 */
public final class GroupSnapshotWriter implements AutoCloseable {
    private static final long PERIOD_MS = 900_000;
    private static final ExponentialBackoff BACKOFF = new ExponentialBackoff(PERIOD_MS, 86_400_000);
    private static final long CHANGES_BYTES_MAX = 16 << 20;
    private static final long CLOSE_WAIT_S = 10;

    private final RepositoryWriter writer;
    private final Storage storage;
    private final Consumer<String> warnings;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(task -> {
        Thread daemon = new Thread(task, "tidemark-backup-groups");
        daemon.setDaemon(true);
        return daemon;
    });

    /** The newest timeline of each partition of the groups' log, by id. */
    private Map<Integer, Timeline> timelines = Map.of();

    /** What was stored since the last snapshot began. Whatever is missing here is read back from the repository. */
    private Map<Integer, GroupOffsets> changes = new HashMap<>();

    private Map<Integer, Long> snapshotEnds = Map.of();
    private @Nullable Future<Stored> running;
    private @Nullable Stored last;
    private long startedMs;
    private long retryMs;

    private record Stored(long takenMs, long sizeBytes, boolean isOwn) {
        /** Large snapshots are rarer, so that they add at most one byte per millisecond. */
        long nextMs() {
            return takenMs + Math.max(PERIOD_MS, sizeBytes);
        }
    }

    public GroupSnapshotWriter(RepositoryWriter writer, Consumer<String> warnings) {
        this.writer = writer;
        this.storage = writer.snapshot().storage();
        this.warnings = warnings;
    }

    /** Takes consecutive batches of any timeline that the next commit will hold. */
    public void add(int timelineId, List<ArrivedBatch> batches) {
        if (!timelines.containsKey(timelineId)) {
            return;
        }
        long startOffset = RecordBatch.baseOffset(batches.get(0).batch());
        GroupOffsets recent = changes.compute(
                timelineId,
                (id, known) -> known != null && known.endOffset() == startOffset
                        ? known
                        : new GroupOffsets(startOffset, false));
        batches.forEach(recent::add);
        if (changes.values().stream().mapToLong(GroupOffsets::heapBytes).sum() > CHANGES_BYTES_MAX) {
            changes.clear();
        }
    }

    /** Starts a snapshot if one is due. The catalog is that of the writer's latest commit. */
    public void onCommitted(Catalog catalog) {
        timelines = newestTimelines(catalog);
        changes.keySet().retainAll(timelines.keySet());
        if (running != null && running.isDone()) {
            await();
        }
        List<Timeline> covered =
                timelines.values().stream().filter(GroupSnapshot::canCover).toList();
        Map<Integer, Long> ends = covered.stream().collect(Collectors.toMap(Timeline::id, Timeline::endOffset));
        if (running != null || ends.isEmpty() || ends.equals(snapshotEnds) || !isDue(catalog.listedMs())) {
            return;
        }
        Map<Integer, GroupOffsets> recent = new HashMap<>();
        for (Timeline timeline : covered) {
            Optional.ofNullable(changes.get(timeline.id()))
                    .filter(known ->
                            known.startOffset() >= timeline.startOffset() && known.endOffset() == timeline.endOffset())
                    .ifPresent(known -> recent.put(timeline.id(), known));
        }
        changes = new HashMap<>();
        snapshotEnds = ends;
        startedMs = catalog.listedMs();
        GroupSnapshotBuilder builder = new GroupSnapshotBuilder(writer.snapshot(), covered, recent);
        Stored previous = last;
        running = thread.submit(() -> store(builder, previous, catalog.listedMs()));
    }

    /** Waits for the snapshot that is being written, if there is one. */
    public void await() {
        if (running == null) {
            return;
        }
        try {
            last = running.get();
            retryMs = 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BackupException(BackupException.Kind.INTERRUPTED, "The backup was interrupted.", e);
        } catch (ExecutionException e) {
            retryMs = BACKOFF.nextMs(retryMs);
            snapshotEnds = Map.of();
            warnings.accept("Failed to store a snapshot of the group offsets, so restores replay more of their log. "
                    + Optional.ofNullable(e.getCause()).orElse(e).getMessage());
        }
        running = null;
    }

    /** Whether {@link #await} would return at once. */
    public boolean isIdle() {
        return running == null || running.isDone();
    }

    @Override
    public void close() {
        thread.shutdownNow();
        try {
            thread.awaitTermination(CLOSE_WAIT_S, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Counts the time that the log was read up to, so that a run does not take its snapshot before it has read. */
    private boolean isDue(long nowMs) {
        long readMs = timelines.values().stream()
                .mapToLong(Timeline::completeUntilMs)
                .max()
                .orElse(-1);
        if (timelines.values().stream()
                        .allMatch(timeline -> readMs < timeline.resume().openedMs() + PERIOD_MS)
                || nowMs < startedMs + retryMs) {
            return false;
        }
        if (last == null) {
            last = new Stored(0, 0, false);
            storage.store().forEach(Layout.GROUPS, object -> Layout.number(object.key())
                    .ifPresent(takenMs ->
                            last = takenMs <= nowMs ? new Stored(takenMs, object.sizeBytes(), false) : last));
        }
        return Math.min(nowMs, readMs) >= last.nextMs();
    }

    private Stored store(GroupSnapshotBuilder builder, @Nullable Stored previous, long takenMs) {
        Optional<GroupSnapshot> own = previous != null && previous.isOwn()
                ? storage.readIfIntact(Layout.groups(previous.takenMs()), GroupSnapshot.class)
                : Optional.empty();
        GroupSnapshot snapshot =
                builder.build(own.orElseGet(() -> new GroupSnapshots(storage).at(takenMs)), own.isPresent());
        String key = Layout.groups(takenMs);
        byte[] object = storage.encode(key, snapshot);
        return new Stored(takenMs, object.length, storage.create(key, object));
    }

    private static Map<Integer, Timeline> newestTimelines(Catalog catalog) {
        Map<Integer, Timeline> byPartition = new TreeMap<>();
        catalog.topics().stream()
                .filter(topic -> topic.isActive() && topic.name().equals(TopicSettings.GROUP_OFFSETS))
                .flatMap(topic -> catalog.timelines(topic).stream())
                .forEach(timeline -> byPartition.put(timeline.partition(), timeline));
        return byPartition.values().stream().collect(Collectors.toMap(Timeline::id, timeline -> timeline));
    }
}
