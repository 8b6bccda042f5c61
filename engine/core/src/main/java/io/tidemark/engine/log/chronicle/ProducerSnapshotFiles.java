// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.chronicle.files.LogIdentity;
import io.tidemark.engine.log.chronicle.segment.Segment;
import io.tidemark.engine.log.chronicle.segment.SegmentFiles;
import io.tidemark.engine.log.chronicle.segment.SegmentSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Producer state snapshots at segment ends. Segments are append-only, so a snapshot that names a segment and its end
 * stays valid for the log up to that point, regardless of later truncations.
 */
final class ProducerSnapshotFiles {
    private static final int MAGIC = 0x544d4631;
    private static final int MAGIC_OF_A_PART = 0x544d4650;
    private static final int HEAD_BYTES = Integer.BYTES + LogIdentity.BYTES + Integer.BYTES + 2 * Long.BYTES;

    private final SegmentFiles files;
    private final LogIdentity identity;

    ProducerSnapshotFiles(SegmentFiles files, LogIdentity identity) {
        this.files = files;
        this.identity = identity;
    }

    /**
     * Saves the state at the end of a segment, which must already be fsynced.
     *
     * @param folded the extent of the segment that was replayed; later appends are not in the state
     */
    void save(Segment segment, SegmentSnapshot folded, ProducerSnapshot saved) throws IOException {
        saved.save(files.fold(segment), whole -> head(segment.number(), folded, whole));
    }

    /** Loads the snapshot that matches the segment's current end; null if there is none. */
    @Nullable
    ProducerSnapshot load(Segment segment) throws IOException {
        Path path = files.fold(segment);
        SegmentSnapshot now = segment.snapshot();
        return ProducerSnapshot.load(path, whole -> head(segment.number(), now, whole));
    }

    private ByteBuffer head(int segmentNumber, SegmentSnapshot segment, boolean whole) {
        ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES).putInt(whole ? MAGIC : MAGIC_OF_A_PART);
        return identity.putTo(head)
                .putInt(segmentNumber)
                .putLong(segment.endOffset())
                .putLong(segment.endPosition())
                .flip();
    }
}
