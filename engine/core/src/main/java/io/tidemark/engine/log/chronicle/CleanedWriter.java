// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.EpochStart;
import io.tidemark.engine.log.chronicle.files.DocumentHeader;
import io.tidemark.engine.log.chronicle.files.Envelope;
import io.tidemark.engine.log.chronicle.files.Pace;
import io.tidemark.engine.log.chronicle.files.TailMarker;
import io.tidemark.engine.log.chronicle.segment.Segment;
import io.tidemark.engine.log.chronicle.segment.SegmentSpan;
import io.tidemark.engine.log.chronicle.space.LogSpace;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.RecordBatch;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes a compacted segment in the queue's format, with plain sequential writes. The file is not part of the log until
 * the manifest lists it. Single-threaded.
 */
final class CleanedWriter implements Closeable {
    private static final int BUFFER_BYTES = 256 << 10;

    private final Segment segment;
    private final Envelope envelope;
    private final LogSpace space;
    private final Pace pace;
    private final FileChannel channel;
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private List<EpochStart> epochs = List.of();
    private long position;

    CleanedWriter(Segment segment, LogPlace place, Pace pace) throws IOException {
        this.segment = segment;
        this.envelope = new Envelope(place.identity());
        this.space = place.space();
        this.pace = pace;
        this.channel = FileChannel.open(
                segment.file().path(),
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE);
    }

    void addMarker(TailMarker marker, long appendMs) throws IOException {
        ByteBuffer body = marker.toBody();
        write(envelope.seal(Envelope.TRUNCATE, marker.endOffset(), -1, appendMs, body), body);
        segment.addMarker(position);
    }

    /** Starts the next source span. The previous span must have been added completely. */
    void beginSpan(SegmentSpan span, long appendMs) throws IOException {
        TailMarker marker = span.segment().marker();
        if (marker == null) {
            addEpochs(Integer.MAX_VALUE, appendMs);
            epochs = span.epochs();
        } else {
            // The marker truncated the epochs that started at its offset, except the one it names.
            epochs = new ArrayList<>(span.epochs());
            epochs.add(0, new EpochStart(marker.lastEpoch(), marker.endOffset()));
        }
    }

    /** Writes epoch records for the leader epochs that start here, since no batch at this offset records them. */
    private void addEpochs(int lastEpoch, long appendMs) throws IOException {
        for (EpochStart each : epochs) {
            int leaderEpoch = each.leaderEpoch();
            boolean isNew = leaderEpoch > segment.lastEpoch() && leaderEpoch <= lastEpoch;
            if (isNew && each.startOffset() == segment.endOffset()) {
                write(
                        envelope.seal(Envelope.EPOCH, segment.endOffset(), leaderEpoch, appendMs, Envelope.NO_BODY),
                        Envelope.NO_BODY);
                segment.addEpoch(leaderEpoch, position, appendMs);
            }
        }
    }

    void addBatch(ByteBuffer batch, long stamp) throws IOException {
        long appendMs = ArrivalStamp.timeMs(stamp);
        int leaderEpoch = RecordBatch.leaderEpoch(batch);
        if (RecordBatch.baseOffset(batch) > segment.endOffset()) {
            addEpochs(leaderEpoch, appendMs);
        }
        long recordAt = DocumentHeader.align(position) + DocumentHeader.BYTES;
        write(envelope.sealStamped(Envelope.BATCH, segment.endOffset(), leaderEpoch, stamp, batch), batch);
        segment.addBatch(batch, recordAt, appendMs);
        pace.used(batch.remaining());
    }

    private void write(ByteBuffer head, ByteBuffer body) throws IOException {
        int paddingBytes = (int) (DocumentHeader.align(position) - position);
        room(paddingBytes + DocumentHeader.BYTES + Envelope.BYTES);
        for (int i = 0; i < paddingBytes; i++) {
            buffer.put((byte) 0);
        }
        int lengthBytes = Envelope.BYTES + body.remaining();
        buffer.order(ByteOrder.LITTLE_ENDIAN).putInt(lengthBytes).put(head.duplicate());
        if (body.remaining() > buffer.remaining()) {
            drain();
        }
        if (body.remaining() > buffer.capacity()) {
            writeAll(body.duplicate());
        } else {
            buffer.put(body.duplicate());
        }
        position += paddingBytes + DocumentHeader.BYTES + lengthBytes;
    }

    private void room(int bytes) throws IOException {
        if (buffer.remaining() < bytes) {
            drain();
        }
    }

    private void drain() throws IOException {
        writeAll(buffer.flip());
        buffer.clear();
    }

    private void writeAll(ByteBuffer bytes) throws IOException {
        space.compact(segment.file().path(), bytes.remaining(), () -> {
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
        });
    }

    /** Writes the remaining data and fsyncs the file. */
    void finish(long appendMs) throws IOException {
        addEpochs(Integer.MAX_VALUE, appendMs);
        drain();
        channel.force(true);
        segment.force();
        segment.file().release();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
