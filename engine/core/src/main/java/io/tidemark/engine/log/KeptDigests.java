// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.Crc;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a log's producer state that outlives the records: a digest of each remembered batch that is deleted or
 * compacted. Digests are computed just before that happens, so an append pays nothing for them. Once they are saved, the heap
 * only caches them. Thread-safe, and a reader does not wait for a save.
 */
public final class KeptDigests {

    private final Storage storage;
    private volatile SoftReference<DigestTable> cached = new SoftReference<>(null);
    /** Keeps the cached table reachable until it is saved. */
    private volatile @Nullable DigestTable unsaved;
    /** No digest lies at or above it. */
    private volatile long endOffset = Long.MAX_VALUE;

    private boolean closed;

    /** Where the table survives a restart. */
    public interface Storage {
        /** Returns what was saved last; empty if nothing was. */
        DigestTable load() throws IOException;

        /** Replaces the table atomically; returns false if that failed and should be repeated later. */
        boolean save(DigestTable table);
    }

    /** The stored batches of a log, trimmed ones included. */
    @FunctionalInterface
    public interface Batches {
        /** Returns the batch that holds an offset; null if it is gone. */
        @Nullable
        ByteBuffer at(long offset) throws IOException;
    }

    /** Loads nothing until the digests are needed. */
    public KeptDigests(Storage storage) {
        this.storage = storage;
    }

    /** Whether {@link #save} has work to do. */
    public boolean needsSaving() {
        return unsaved != null;
    }

    /** The digests of the batches whose last offsets lie in a range. */
    public DigestTable between(long fromOffset, long toOffset) throws IOException {
        return fromOffset >= endOffset ? DigestTable.EMPTY : table().between(fromOffset, toOffset);
    }

    /**
     * Digests the remembered batches below an offset that still have their records, and forgets all other batches below it.
     *
     * @param remembered the last offsets of the batches in the producer state at that offset, ascending
     */
    public void keep(long[] remembered, long belowOffset, Batches log) throws IOException {
        List<Digested> found = new ArrayList<>();
        for (long offset : remembered) {
            ByteBuffer batch = log.at(offset);
            RecordDigest digest = batch == null || RecordBatch.endOffset(batch) != offset + 1 ? null : digestOf(batch);
            if (digest != null) {
                found.add(new Digested(offset, digest));
            }
        }
        ByteBuffer fresh = ByteBuffer.allocate(found.size() * DigestTable.ENTRY_BYTES);
        found.forEach(each -> DigestTable.put(fresh, each.lastOffset(), each.digest()));
        synchronized (this) {
            replace(table().retaining(remembered, belowOffset).with(DigestTable.of(fresh.flip())));
        }
    }

    private record Digested(long lastOffset, RecordDigest digest) {}

    private static @Nullable RecordDigest digestOf(ByteBuffer batch) {
        try {
            // Compaction can put a commit time in the place of the sequence.
            boolean isOriginal = RecordDigest.hasAllRecords(batch) && RecordBatch.baseSequence(batch) >= 0;
            return isOriginal && Crc.matches(batch) ? RecordDigest.of(batch) : null;
        } catch (CorruptBatchException | LinkageError unreadable) {
            // A deletion must not wait for a repair or a codec, and a missing digest acknowledges nothing.
            return null;
        }
    }

    /** Adds the digests that a leader sent. */
    public synchronized void add(DigestTable sent) throws IOException {
        replace(table().with(sent));
    }

    /** Saves the table if it has changed. */
    public synchronized void save() {
        DigestTable table = unsaved;
        if (!closed && table != null && storage.save(table)) {
            unsaved = null;
        }
    }

    /** Waits for a save in progress. Later changes stay in memory, since the files may belong to a reopened log by then. */
    public synchronized void close() {
        closed = true;
    }

    private void replace(DigestTable next) throws IOException {
        if (!next.encoded().equals(table().encoded())) {
            unsaved = next;
            cache(next);
        }
        save();
    }

    private DigestTable table() throws IOException {
        DigestTable table = cached.get();
        return table == null ? load() : table;
    }

    private synchronized DigestTable load() throws IOException {
        DigestTable table = cached.get();
        if (table == null) {
            table = storage.load();
            cache(table);
        }
        return table;
    }

    private void cache(DigestTable table) {
        cached = new SoftReference<>(table);
        endOffset = table.endOffset();
    }
}
