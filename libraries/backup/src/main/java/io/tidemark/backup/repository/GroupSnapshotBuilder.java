// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.GroupSnapshot;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.catalog.Timeline;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Computes one snapshot of group offsets from the previous one and the changes that the backup has seen since. What lies
 * between the two, as after a restart, is read from the repository.
 */
final class GroupSnapshotBuilder {
    static final long HEAP_BYTES_MAX = 32 << 20;

    private final Repository repository;
    private final List<Timeline> timelines;
    private final Map<Integer, GroupOffsets> changes;
    private final Map<Integer, GroupOffsets> results = new TreeMap<>();

    /** Each of the changes ends where its timeline ends. */
    GroupSnapshotBuilder(Repository repository, List<Timeline> timelines, Map<Integer, GroupOffsets> changes) {
        this.repository = repository;
        this.timelines = timelines;
        this.changes = changes;
    }

    /** {@code isOwn} if this process wrote the previous snapshot, so that it is known to match the timelines. */
    GroupSnapshot build(GroupSnapshot previous, boolean isOwn) {
        Map<Integer, GroupSnapshot.Part> parts = new HashMap<>();
        previous.parts().forEach(part -> parts.put(part.timelineId(), part));
        Map<Integer, Timeline> toRead = new TreeMap<>();
        for (Timeline timeline : timelines) {
            GroupSnapshot.Part part = parts.get(timeline.id());
            boolean usable = isOwn && part != null && part.beginsWith(timeline);
            GroupOffsets base = begin(timeline, usable ? part : null);
            if (base.endOffset() < changesStart(timeline)) {
                toRead.put(timeline.id(), timeline);
            }
        }
        if (!toRead.isEmpty()) {
            Selection selection = repository.select(toRead.keySet(), Long.MAX_VALUE, Long.MAX_VALUE, previous);
            toRead.forEach((id, timeline) -> {
                boolean skips = selection.logStarts().getOrDefault(id, 0L) > timeline.startOffset();
                begin(timeline, skips ? parts.get(id) : null);
            });
            read(selection, toRead);
        }
        return new GroupSnapshot(timelines.stream().map(this::finish).toList());
    }

    private GroupOffsets begin(Timeline timeline, GroupSnapshot.@Nullable Part part) {
        GroupOffsets base = part == null ? new GroupOffsets(timeline.startOffset(), true) : GroupOffsets.of(part);
        results.put(timeline.id(), base);
        return base;
    }

    private long changesStart(Timeline timeline) {
        GroupOffsets recent = changes.get(timeline.id());
        return recent == null ? timeline.endOffset() : recent.startOffset();
    }

    private void read(Selection selection, Map<Integer, Timeline> toRead) {
        Map<Integer, Long> starts = new HashMap<>();
        toRead.keySet().forEach(id -> starts.put(id, result(id).endOffset()));
        try (Prefetch reads = new Prefetch()) {
            for (Pack pack : selection.packs()) {
                for (Chunk chunk : pack.chunks()) {
                    if (chunk.endOffset() > starts.getOrDefault(chunk.timelineId(), 0L)
                            && chunk.startOffset()
                                    < changesStart(Objects.requireNonNull(toRead.get(chunk.timelineId())))) {
                        reads.add(
                                2L * chunk.plainBytes(),
                                () -> repository.read(pack, chunk),
                                batches -> add(chunk, batches));
                    }
                }
            }
            reads.finish();
        }
    }

    private void add(Chunk chunk, List<ArrivedBatch> batches) {
        requireReached(chunk.timelineId(), chunk.startOffset());
        batches.forEach(result(chunk.timelineId())::add);
        requireRoom();
    }

    private GroupSnapshot.Part finish(Timeline timeline) {
        requireReached(timeline.id(), changesStart(timeline));
        GroupOffsets recent = changes.get(timeline.id());
        if (recent != null) {
            result(timeline.id()).add(recent);
        }
        requireRoom();
        return result(timeline.id()).toPart(timeline.id());
    }

    private void requireReached(int timelineId, long offset) {
        long reached = result(timelineId).endOffset();
        if (reached < offset) {
            throw new BackupException(
                    BackupException.Kind.CORRUPT,
                    "The indexes lack offsets " + reached + " to " + (offset - 1)
                            + " of the groups' log. Run 'tidemark backup verify'.");
        }
    }

    private void requireRoom() {
        if (results.values().stream().mapToLong(GroupOffsets::heapBytes).sum() > HEAP_BYTES_MAX) {
            throw new BackupException(
                    BackupException.Kind.REFUSED,
                    "They exceed the limit of " + (HEAP_BYTES_MAX >> 20) + " MiB. Delete unused groups.");
        }
    }

    private GroupOffsets result(int timelineId) {
        return Objects.requireNonNull(results.get(timelineId));
    }
}
