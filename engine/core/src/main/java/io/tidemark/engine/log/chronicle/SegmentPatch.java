// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.EpochStart;
import io.tidemark.engine.log.LogRepair;
import io.tidemark.engine.log.LogRepair.Stamped;
import io.tidemark.engine.log.chronicle.files.DocumentHeader;
import io.tidemark.engine.log.chronicle.files.Envelope;
import io.tidemark.engine.log.chronicle.files.LogIdentity;
import io.tidemark.engine.log.chronicle.files.SegmentHead;
import io.tidemark.engine.log.chronicle.files.TailMarker;
import io.tidemark.engine.log.chronicle.segment.CorruptRange;
import io.tidemark.engine.log.chronicle.segment.Segment;
import io.tidemark.engine.log.chronicle.segment.SegmentIndex;
import io.tidemark.record.Crc;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the bytes of a corrupt range from other replicas' batches. A leader epoch and an offset identify a batch on every replica,
 * so only batches of the segment's own epochs are used. The records must fill the range exactly and agree with the segment's index.
 */
final class SegmentPatch {
    private static final int FRAME_BYTES = DocumentHeader.BYTES + Envelope.BYTES;

    private final Segment segment;
    private final CorruptRange range;
    private final Envelope envelope;
    private final ByteBuffer bytes;
    private final Set<Long> recordPositions = new HashSet<>();
    private long spareBytes;

    private SegmentPatch(LogIdentity identity, Segment segment, CorruptRange range) {
        this.segment = segment;
        this.range = range;
        this.envelope = new Envelope(identity);
        this.bytes = ByteBuffer.allocate((int) (range.toPosition() - range.fromPosition()));
    }

    /** The bytes of the range; null if the batches do not fit. */
    static @Nullable ByteBuffer of(LogIdentity identity, Segment segment, CorruptRange range, List<Stamped> offered) {
        if (range.toPosition() - range.fromPosition() > LogRepair.MAX_BYTES) {
            return null;
        }
        List<Stamped> batches = ending(segment, range, offered);
        boolean isWhole = batches.isEmpty()
                ? range.fromOffset() == range.toOffset()
                : RecordBatch.baseOffset(batches.get(0).batch()) == range.fromOffset();
        ByteBuffer patch = isWhole ? new SegmentPatch(identity, segment, range).fill(batches) : null;
        if (patch == null && range.isFramed() && !batches.isEmpty()) {
            // Compaction has left one batch behind a gap.
            return new SegmentPatch(identity, segment, range).fill(List.of(batches.get(batches.size() - 1)));
        }
        return patch;
    }

    /** The longest run of usable batches without a gap that ends where the range does. */
    private static List<Stamped> ending(Segment segment, CorruptRange range, List<Stamped> offered) {
        NavigableMap<Long, Stamped> byEnd = new TreeMap<>();
        for (Stamped each : offered) {
            if (isUsable(segment, range, each.batch())) {
                // A replica that has compacted less offers more of the batch.
                byEnd.merge(
                        RecordBatch.endOffset(each.batch()),
                        each,
                        (one, other) -> one.batch().remaining() >= other.batch().remaining() ? one : other);
            }
        }
        List<Stamped> run = new ArrayList<>();
        Stamped next = byEnd.get(range.toOffset());
        while (next != null) {
            run.add(next);
            next = byEnd.get(RecordBatch.baseOffset(next.batch()));
        }
        Collections.reverse(run);
        return run;
    }

    private static boolean isUsable(Segment segment, CorruptRange range, ByteBuffer batch) {
        return batch.remaining() >= RecordBatch.HEADER_BYTES
                && RecordBatch.sizeBytes(batch) == batch.remaining()
                && RecordBatch.magic(batch) == RecordBatch.MAGIC
                && Crc.matches(batch)
                && RecordBatch.lastOffsetDelta(batch) >= 0
                && RecordBatch.baseOffset(batch) >= range.fromOffset()
                && RecordBatch.leaderEpoch(batch) == epochAt(segment, RecordBatch.baseOffset(batch));
    }

    private static int epochAt(Segment segment, long offset) {
        int found = Integer.MIN_VALUE;
        for (EpochStart epoch : segment.epochs()) {
            found = epoch.startOffset() <= offset ? epoch.leaderEpoch() : found;
        }
        return found;
    }

    private @Nullable ByteBuffer fill(List<Stamped> batches) {
        spareBytes = bytes.capacity();
        for (Stamped each : batches) {
            spareBytes -= DocumentHeader.align(FRAME_BYTES + (long) each.batch().remaining());
        }
        boolean rebuildsHead = range.fromPosition() == 0 && !batches.isEmpty();
        if (spareBytes < 0 || (rebuildsHead && !putHead())) {
            return null;
        }
        long endOffset = range.fromOffset();
        for (Stamped each : batches) {
            if (!rebuildsHead || endOffset > range.fromOffset()) {
                putEpochAt(endOffset);
            }
            ByteBuffer batch = each.batch();
            recordPositions.add(range.fromPosition() + bytes.position() + DocumentHeader.BYTES);
            put(
                    envelope.sealStamped(
                            Envelope.BATCH, endOffset, RecordBatch.leaderEpoch(batch), each.stamp(), batch),
                    batch);
            endOffset = RecordBatch.endOffset(batch);
        }
        putEpochAt(endOffset);
        return spareBytes == 0 && matchesIndex() ? bytes.flip() : null;
    }

    /** Writes what lies before the first batch: the queue's header, padding that counts as its metadata, and the marker. */
    private boolean putHead() {
        TailMarker marker = segment.marker();
        ByteBuffer body = marker == null ? Envelope.NO_BODY : marker.toBody();
        long markerBytes = marker == null ? 0 : DocumentHeader.align(FRAME_BYTES + (long) body.remaining());
        ByteBuffer head = segment.generation() == 0 ? SegmentHead.bytes() : ByteBuffer.allocate(0);
        long leadBytes = segment.index().position(0) - DocumentHeader.BYTES;
        long paddingBytes = leadBytes - head.remaining() - markerBytes;
        if (paddingBytes < 0 || leadBytes > spareBytes) {
            return false;
        }
        spareBytes -= leadBytes;
        bytes.put(head);
        if (paddingBytes > 0) {
            bytes.order(ByteOrder.LITTLE_ENDIAN)
                    .putInt(DocumentHeader.ofMeta((int) paddingBytes - DocumentHeader.BYTES));
            bytes.position((int) (leadBytes - markerBytes));
        }
        if (marker != null) {
            put(envelope.seal(Envelope.TRUNCATE, marker.endOffset(), -1, segment.createdMs(), body), body);
        }
        return true;
    }

    /** Only a replica that led in an epoch has a record for its start, so the spare bytes show whether there was one. */
    private void putEpochAt(long offset) {
        for (EpochStart epoch : segment.epochs()) {
            if (epoch.startOffset() == offset && spareBytes >= FRAME_BYTES) {
                spareBytes -= FRAME_BYTES;
                put(
                        envelope.seal(
                                Envelope.EPOCH, offset, epoch.leaderEpoch(), segment.createdMs(), Envelope.NO_BODY),
                        Envelope.NO_BODY);
            }
        }
    }

    private void put(ByteBuffer head, ByteBuffer body) {
        bytes.order(ByteOrder.LITTLE_ENDIAN).putInt(Envelope.BYTES + body.remaining());
        bytes.put(head.duplicate()).put(body.duplicate());
        bytes.position((int) DocumentHeader.align(bytes.position()));
    }

    private boolean matchesIndex() {
        SegmentIndex index = segment.index();
        for (int entry = 0; entry < index.size(); entry++) {
            long position = index.position(entry);
            boolean isInside = position > range.fromPosition() + DocumentHeader.BYTES && range.covers(position);
            if (isInside && !recordPositions.contains(position)) {
                return false;
            }
        }
        return true;
    }
}
