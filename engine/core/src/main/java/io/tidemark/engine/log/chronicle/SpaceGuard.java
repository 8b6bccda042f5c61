// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.DiskFullException;
import io.tidemark.engine.log.chronicle.files.QueueHeader;
import io.tidemark.engine.log.chronicle.files.SegmentHead;
import io.tidemark.engine.log.chronicle.segment.BlockSize;
import io.tidemark.engine.log.chronicle.space.SpaceSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import net.openhft.chronicle.core.OS;

/**
 * Allocates disk blocks ahead of a log's appends, mostly in the background. Owner thread only.
 *
 * <p>Chronicle sets the length of a file that is too short. That would discard blocks preallocated meanwhile, and a
 * mapped write to them can crash the JVM. This class therefore extends the file first.
 */
final class SpaceGuard {
    private static final long PAGE_BYTES = 4096;
    private static final long FIRST_CHUNK_BYTES = 64 << 10;
    /** The next chunk is requested at half of this, which exceeds the queue's block size at the default batch limit. */
    private static final long LAST_CHUNK_BYTES = 32 << 20;
    /** The queue's header and the first page of its index. */
    private static final long NEW_FILE_BYTES = 4096 + 16L * QueueHeader.INDEX_COUNT;
    /** A record's header and padding, and the end-of-file mark after it. */
    private static final long FRAME_BYTES = 64;
    /** Also the index pages that the queue may add beside any record. */
    private static final long SLACK_BYTES = FRAME_BYTES + 2 * (8L * QueueHeader.INDEX_COUNT + 256);

    /** The queue's header, the slack and a few KiB of records. */
    private static final long SMALL_FILE_BYTES = 40 << 10;
    /** A file's first allocations. Only a file that is written without the queue fits in the smaller ones. */
    private static final long[] SMALL_STEPS_BYTES = {8 << 10, 16 << 10, SMALL_FILE_BYTES};

    private static final Path NO_FILE = Path.of("");

    private final SpaceSource source;
    private final SpaceAhead ahead;
    private Path file = NO_FILE;
    private Path prepared = NO_FILE;
    private long allocatedTo;
    /** Up to here the queue can map the file as it is. */
    private long mappableTo;

    private long blockBytes;
    private long askAt;
    private long chunkBytes = FIRST_CHUNK_BYTES;

    SpaceGuard(SpaceSource source, Executor thread) {
        this.source = source;
        this.ahead = new SpaceAhead(source, thread);
    }

    /** Sets the block size of the queue that is opened next. Call before reserving space. */
    void mapsBy(long bytes) {
        blockBytes = bytes;
    }

    /** The queue is about to open a file that is not empty. */
    void opens(Path target, long endPosition) throws IOException {
        begin(target, endPosition);
        lengthen(endPosition);
    }

    /**
     * Makes sure that a record can be written.
     *
     * @param endPosition end of the file's data; 0 for a new file
     * @throws DiskFullException if there is no space; nothing was written
     */
    void reserve(Path target, long endPosition, int recordBytes) throws IOException {
        reserveTo(target, endPosition, (endPosition == 0 ? NEW_FILE_BYTES : endPosition) + recordBytes + SLACK_BYTES);
    }

    /** As {@link #reserve}, for a record that is written while the queue is closed and so adds no index page. */
    void reserveWithoutQueue(Path target, long endPosition, int recordBytes) throws IOException {
        reserveTo(
                target, endPosition, (endPosition == 0 ? SegmentHead.BYTES : endPosition) + recordBytes + FRAME_BYTES);
    }

    private void reserveTo(Path target, long endPosition, long need) throws IOException {
        if (target != file && !target.equals(file)) {
            begin(target, endPosition);
        }
        if (need > askAt) {
            extend(need, endPosition == 0);
        }
        if (need > mappableTo) {
            lengthen(need);
        }
    }

    private void lengthen(long position) throws IOException {
        long blockEnd = BlockSize.endOf(position, blockBytes);
        long mappedTo = blockEnd + blockBytes / BlockSize.RECORDS_PER_BLOCK;
        if (mappedTo > allocatedTo) {
            ahead.lengthen(file, mappedTo);
        }
        mappableTo = blockEnd - 1;
    }

    /** How far the file of the last record is known to have blocks. */
    long allocatedTo() {
        return allocatedTo;
    }

    private void begin(Path target, long endPosition) {
        ahead.take(file);
        file = target;
        if (target.equals(prepared)) {
            prepared = NO_FILE;
        }
        allocatedTo = Math.max(endPosition & -PAGE_BYTES, endPosition == 0 ? ahead.take(target) : 0);
        chunkBytes = FIRST_CHUNK_BYTES;
        askAt = 0;
        mappableTo = -1;
    }

    private void extend(long need, boolean isNew) throws IOException {
        allocatedTo = Math.max(allocatedTo, ahead.take(file));
        chunkBytes = limited(chunkBytes);
        long smallBytes = smallStep(need);
        if (smallBytes > allocatedTo && source.allocate(file, 0, smallBytes)) {
            allocatedTo = smallBytes;
            askAt = allocatedTo;
            return;
        }
        if (need > allocatedTo) {
            grow(roundUp(need), isNew);
        }
        // Request the next chunk halfway, to give the background thread time.
        askAt = allocatedTo - chunkBytes / 2;
        if (need > askAt) {
            ahead.request(file, allocatedTo, chunkBytes);
            chunkBytes = Math.min(chunkBytes * 2, LAST_CHUNK_BYTES);
            askAt = Math.min(allocatedTo, need + chunkBytes / 8);
        }
    }

    private long limited(long aheadBytes) {
        return Math.min(aheadBytes, Math.max(FIRST_CHUNK_BYTES, source.aheadLimitBytes()));
    }

    /** 0 if none fits. A mapped write needs blocks for its whole page, so the allocation must end where a page does. */
    private static long smallStep(long need) {
        for (long stepBytes : SMALL_STEPS_BYTES) {
            if (need <= stepBytes && stepBytes % OS.pageSize() == 0) {
                return stepBytes;
            }
        }
        return 0;
    }

    private void grow(long need, boolean isNew) throws IOException {
        // A small file completes its first chunk, which keeps the later chunks aligned.
        long chunkStart = allocatedTo <= SMALL_FILE_BYTES ? 0 : allocatedTo;
        long wanted = source.isScarce() ? need : Math.max(need, chunkStart + chunkBytes);
        if (source.allocate(file, allocatedTo, wanted - allocatedTo)) {
            allocatedTo = wanted;
            chunkBytes = Math.min(chunkBytes * 2, LAST_CHUNK_BYTES);
        } else if (source.allocate(file, allocatedTo, need - allocatedTo)) {
            allocatedTo = need;
        } else {
            Path refused = file;
            file = NO_FILE;
            ahead.await();
            ahead.take(refused);
            if (isNew) {
                Files.deleteIfExists(refused);
            }
            throw new DiskFullException("not enough disk space for " + need + " bytes in " + refused);
        }
    }

    /** Gets the first blocks of the segment after this one. */
    void prepare(Path next, long segmentBytes) {
        if (!next.equals(prepared)) {
            prepared = next;
            long wholeBytes = roundUp(segmentBytes + NEW_FILE_BYTES + SLACK_BYTES);
            ahead.request(next, 0, limited(Math.min(LAST_CHUNK_BYTES, wholeBytes)));
        }
    }

    /** Deletes an unused preallocated file and forgets all allocations, since others may now change the files. */
    void rest() throws IOException {
        if (!prepared.equals(NO_FILE)) {
            ahead.discard(prepared);
        }
        ahead.take(file);
        prepared = NO_FILE;
        file = NO_FILE;
    }

    /** Deletes a new file whose first record was not written. */
    void discard(Path begun) throws IOException {
        await();
        rest();
        Files.deleteIfExists(begun);
    }

    /** Waits until no background allocation is in flight. */
    void await() {
        ahead.await();
    }

    private static long roundUp(long bytes) {
        return (bytes + PAGE_BYTES - 1) & -PAGE_BYTES;
    }
}
