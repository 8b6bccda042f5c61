// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.DamagedLogException;
import io.tidemark.engine.log.LogFold;
import io.tidemark.engine.log.chronicle.segment.LogView;
import io.tidemark.engine.log.chronicle.segment.Segment;
import io.tidemark.engine.log.chronicle.segment.SegmentCheckpoint;
import io.tidemark.engine.log.chronicle.segment.SegmentSnapshot;
import io.tidemark.engine.log.chronicle.segment.SegmentSpan;
import io.tidemark.engine.log.chronicle.space.SpaceReserve;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log's background work: fsyncing and checkpointing segments, writing the manifest and deleting dropped segments.
 * Recovery tolerates or repeats whatever a crash interrupts.
 */
final class Housekeeping {
    private static final Logger LOGGER = LoggerFactory.getLogger(Housekeeping.class);
    private static final long PAGE_BYTES = 4096;
    private static final long END_MARK_BYTES = 64;

    private final LogPlace place;
    private final LogState state;
    private final SegmentCheckpoint checkpoints;
    private final ProducerSnapshotFiles folds;
    private final BaseSnapshots bases;
    private final ProducerReplay replay;
    private final Runnable afterRun;
    private final AtomicBoolean requested = new AtomicBoolean();
    private final ConcurrentLinkedQueue<Covered> toCheckpoint = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<Segment> toDelete = new ConcurrentLinkedQueue<>();
    private NavigableMap<Integer, Manifest.Entry> listed;
    private long listedCleanedEndOffset;
    private long listedBaseOffset;
    /** According to the manifest on disk, everything below it is deleted or compacted. */
    private long rewrittenEndOffset;

    private boolean closed;
    private volatile boolean listingStale;
    private volatile boolean basesStale = true;

    private record Covered(Segment segment, SegmentSnapshot snapshot, boolean sealed) {}

    /**
     * @param listed the segments in the manifest on disk
     * @param afterRun called after each run in the background
     */
    Housekeeping(
            LogPlace place,
            LogState state,
            BaseSnapshots bases,
            NavigableMap<Integer, Manifest.Entry> listed,
            Runnable afterRun) {
        this.afterRun = afterRun;
        this.place = place;
        this.state = state;
        this.checkpoints = new SegmentCheckpoint(place.files(), place.identity());
        this.folds = new ProducerSnapshotFiles(place.files(), place.identity());
        this.bases = bases;
        this.replay = new ProducerReplay(place, bases);
        this.listed = listed;
        this.listedCleanedEndOffset = state.cleanedEndOffset();
    }

    /** The segment takes no more appends. */
    void seal(Segment segment) {
        toCheckpoint.add(new Covered(segment, segment.snapshot(), true));
        request();
    }

    /** The open segment grew by so much that recovery should not have to read it all. */
    void checkpoint(Segment segment) {
        toCheckpoint.add(new Covered(segment, segment.snapshot(), false));
        request();
    }

    /** The segments are no longer part of the view. */
    void delete(List<Segment> segments) {
        if (toDelete.addAll(segments)) {
            basesStale = true;
            request();
        }
    }

    /** Schedules outstanding work: trimmed segments and earlier failures. This may free a full disk. */
    void catchUp() {
        boolean isBehind =
                !toDelete.isEmpty() || !toCheckpoint.isEmpty() || state.view().trimmedSpans() > 0;
        if (isBehind || bases.digests().kept().needsSaving()) {
            request();
        }
    }

    private void request() {
        if (requested.compareAndSet(false, true)) {
            try {
                place.background().execute(this::runLater);
            } catch (RejectedExecutionException e) {
                // The store is closing; closing the log does the rest.
                requested.set(false);
            }
        }
    }

    private void runLater() {
        requested.set(false);
        try {
            run();
        } catch (IOException e) {
            LOGGER.warn("{}: failed to checkpoint or delete segments; retrying later", state.name(), state.explain(e));
        }
        afterRun.run();
    }

    /** Runs the outstanding work on the calling thread. */
    synchronized void run() throws IOException {
        if (closed) {
            return;
        }
        try {
            tidyWhateverIsFree();
        } finally {
            place.parts().reserve().restore();
        }
    }

    private void tidyWhateverIsFree() throws IOException {
        SpaceReserve reserve = place.parts().reserve();
        try {
            tidy();
        } catch (IOException e) {
            if (state.isFailed() || !reserve.giveUp()) {
                throw e;
            }
            try {
                // On a full disk, spend the reserve on deletions first: they free the space.
                deleteTrimmed();
                tidy();
            } finally {
                reserve.takeBack();
            }
        }
    }

    private void tidy() throws IOException {
        for (Covered next = toCheckpoint.peek(); next != null; next = toCheckpoint.peek()) {
            save(next);
            toCheckpoint.poll();
        }
        deleteTrimmed();
    }

    private void deleteTrimmed() throws IOException {
        dropTrimmed();
        int deletable = toDelete.size();

        saveManifest();
        rewrittenEndOffset = Math.max(listedBaseOffset, listedCleanedEndOffset);
        for (; deletable > 0; deletable--) {
            deleteNext();
        }
        deleteOldBases();
        // A full disk may have prevented this earlier.
        bases.digests().kept().save();
    }

    private void save(Covered covered) throws IOException {
        Segment segment = covered.segment();
        if (toDelete.contains(segment) || segment.isRetired()) {
            return;
        }
        force(segment);
        checkpoints.save(segment, covered.snapshot());
        saveFold(segment, covered.snapshot());
        if (covered.sealed()) {
            long end = covered.snapshot().endPosition() + END_MARK_BYTES;
            if (!segment.keepsTail()) {
                place.space().release(segment.file().path(), (end + PAGE_BYTES - 1) & -PAGE_BYTES);
            }
            segment.file().release();
        }
        state.forceMark();
    }

    /** Saves a producer state snapshot only if the segment has not grown, so that it covers the entire segment. */
    private void saveFold(Segment segment, SegmentSnapshot snapshot) throws IOException {
        Supplier<LogFold> maker = place.parts().folds();
        LogView view = state.view();
        int at = view.indexOf(segment);
        if (maker == null || at < 0 || segment.endPosition() != snapshot.endPosition()) {
            return;
        }
        if (view.spans().get(at).isWhole()) {
            try {
                // A truncation lowers these offsets before the manifest does.
                long forgotten = Math.min(rewrittenEndOffset, Math.max(view.baseOffset(), state.cleanedEndOffset()));
                folds.save(segment, snapshot, replay.value(view, snapshot.endOffset(), maker, forgotten));
            } catch (DamagedLogException found) {
                // The snapshot is only an optimization, and deletions must not wait for the log's repair.
                LOGGER.warn(
                        "{}: skipped the producer state snapshot of corrupt segment {}",
                        state.name(),
                        segment.number(),
                        found);
                state.foundDamage(String.valueOf(found.getMessage()));
            }
        }
    }

    /**
     * Removes fully trimmed segments from the view. Their producer state is persisted first, so a replay or a recovery
     * always finds either the segments or the snapshot.
     */
    private void dropTrimmed() throws IOException {
        LogView view = state.view();
        int count = view.trimmedSpans();
        if (count == 0) {
            return;
        }
        SegmentSpan next = view.spans().get(count);
        bases.save(next.baseOffset(), replay.valueBelow(view, next.baseOffset()));
        if (!state.structure().tryLock()) {
            // The lock holder may be about to wait for housekeeping, so retry later instead of blocking.
            request();
            return;
        }
        try {
            LogView now = state.view();
            // If the log was truncated or compacted meanwhile, leave this to the next run.
            if (now.indexOf(next.segment()) == count) {
                state.append(now.withoutFirst(count));
                delete(now.spans().subList(0, count).stream()
                        .map(SegmentSpan::segment)
                        .toList());
            }
        } finally {
            state.structure().unlock();
        }
    }

    /**
     * Whatever replaces dropped segments must be on disk first: truncation markers, and the newer records of compacted keys. The
     * queue of checkpoints is not enough, because a crash empties it and a full disk stalls it.
     */
    private void saveManifest() throws IOException {
        LogState.Listing now = state.listing();
        LogView view = now.view();
        long cleanedEndOffset = now.cleanedEndOffset();
        listedBaseOffset = view.baseOffset();
        NavigableMap<Integer, Manifest.Entry> entries = Manifest.entries(view);
        if (entries.equals(listed) && cleanedEndOffset == listedCleanedEndOffset) {
            return;
        }
        for (Segment segment : view.unforcedSegments()) {
            force(segment);
            if (view.indexOf(segment) < view.spans().size() - 1) {
                segment.file().release();
            }
        }
        state.forceMark();
        Manifest.of(place.identity(), place.topic(), view, cleanedEndOffset, now.cleaningEndOffset())
                .save(place.files().manifest());
        listed = entries;
        listedCleanedEndOffset = cleanedEndOffset;
    }

    /** An fsync after a failed one succeeds without writing, and a checkpoint would then keep recovery from rewriting the records. */
    private void force(Segment segment) throws IOException {
        state.requireNoFailure();
        try {
            segment.force();
        } catch (IOException e) {
            throw state.refuseOrFail("failed to fsync segment " + segment.number(), e);
        }
        state.requireNoFailure();
    }

    private void deleteNext() throws IOException {
        Segment segment = toDelete.peek();
        if (segment != null && !isListed(segment)) {
            segment.retire();
            Files.deleteIfExists(segment.file().path());
            Files.deleteIfExists(place.files().checkpoint(segment.number(), segment.generation()));
            Files.deleteIfExists(place.files().fold(segment));
            toDelete.poll();
            listingStale = true;
        }
    }

    /** Deletes old base snapshots once no reader needs them and no crash can bring back their segments. */
    private void deleteOldBases() throws IOException {
        boolean isSettled =
                toDelete.isEmpty() && listedBaseOffset == state.view().baseOffset();
        if (basesStale && isSettled) {
            bases.deleteAllBut(listedBaseOffset);
            basesStale = false;
        }
    }

    private boolean isListed(Segment segment) {
        Manifest.Entry entry = listed.get(segment.number());
        return entry != null && entry.generation() == segment.generation();
    }

    /** Whether the files of all segments that the log has dropped are deleted. */
    boolean hasDeletedAll() {
        return toDelete.isEmpty() && state.view().trimmedSpans() == 0;
    }

    /** Whether segments were deleted since the last call. */
    boolean takeListingStale() {
        boolean stale = listingStale;
        listingStale = false;
        return stale;
    }

    /** Waits for a run in progress; later requests do nothing. */
    synchronized void close() {
        closed = true;
    }
}
