// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.disk.DurableFiles;
import io.tidemark.engine.log.DiskFullException;
import io.tidemark.engine.log.chronicle.files.CheckedFile;
import io.tidemark.engine.log.chronicle.files.LogIdentity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Producer state snapshots for the batches below a log's first segment, which are all that remains of deleted segments.
 * Each file is named after its offset and is written before a segment starts there, so a crash in between leaves the
 * previous snapshot and an unused new one. Thread-safe.
 */
final class BaseSnapshots {
    private static final int MAGIC = 0x544d4231;
    private static final int MAGIC_OF_A_PART = 0x544d4250;
    private static final int HEAD_BYTES = Integer.BYTES + LogIdentity.BYTES + Long.BYTES;
    private static final long NONE = -1;

    private final LogPlace place;
    private final LogDigests digests;
    /** Offset of the snapshot saved for the owner's latest log reset, which may still be in progress. */
    private long ahead = NONE;

    BaseSnapshots(LogPlace place) {
        this.place = place;
        this.digests = new LogDigests(place);
    }

    /** The digests of the deleted and compacted batches that the snapshots remember. */
    LogDigests digests() {
        return digests;
    }

    /**
     * Persists the snapshot of everything below an offset. Deletion waits for it, so it may use the disk reserve.
     *
     * @param saved null if the state is unknown; an earlier snapshot for this offset is then deleted
     */
    synchronized void save(long offset, @Nullable ProducerSnapshot saved) throws IOException {
        Path path = place.files().base(offset);
        if (saved == null) {
            if (Files.deleteIfExists(path)) {
                DurableFiles.forceDirectory(place.files().directory());
            }
            return;
        }
        saved.save(path, whole -> head(offset, whole));
    }

    /**
     * Like {@link #save}, for a log reset to the offset that the owner thread is about to perform.
     *
     * @throws DiskFullException if only the reserve is left; the earlier snapshot is kept
     */
    synchronized void saveAhead(long offset, @Nullable ProducerSnapshot saved) throws IOException {
        ahead = offset;
        if (saved != null) {
            requireSpace(offset, HEAD_BYTES + saved.value().remaining());
        }
        save(offset, saved);
    }

    private void requireSpace(long offset, int sizeBytes) throws IOException {
        Path path = place.files().base(offset);
        Path fresh = path.resolveSibling(path.getFileName() + CheckedFile.FRESH_SUFFIX);
        if (!place.space().allocate(fresh, 0, sizeBytes)) {
            Files.deleteIfExists(fresh);
            throw new DiskFullException("not enough disk space for " + path);
        }
    }

    /** Loads the snapshot of everything below an offset; null if there is none. */
    @Nullable
    ProducerSnapshot load(long offset) throws IOException {
        return ProducerSnapshot.load(place.files().base(offset), whole -> head(offset, whole));
    }

    /** Deletes all snapshots except the one at the offset and the one for a log reset that may be in progress. */
    synchronized void deleteAllBut(long offset) throws IOException {
        Path needed = place.files().base(offset);
        Path wanted = place.files().base(ahead);
        for (Path path : place.files().bases()) {
            if (!path.equals(needed) && !path.equals(wanted)) {
                Files.deleteIfExists(path);
            }
        }
    }

    private ByteBuffer head(long offset, boolean whole) {
        ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES).putInt(whole ? MAGIC : MAGIC_OF_A_PART);
        return place.identity().putTo(head).putLong(offset).flip();
    }
}
