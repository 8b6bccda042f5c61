// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Takes the batches out of an encoded protobuf message without copying them, since protobuf would copy them to the heap. */
final class SplitMessage {
    private static final int TYPE_BITS = 3;

    /** Protobuf reads this far ahead, and skips the rest of a batch. */
    private static final int READ_AHEAD_BYTES = 128;

    private final ByteBuffer message;
    private final List<ByteBuffer> kept = new ArrayList<>();
    private final List<ByteBuffer> batches = new ArrayList<>();
    private int keptTo;

    /**
     * Where a message has its batches.
     *
     * @param entryField the message's field whose entries have batches
     * @param batchField the bytes field of an entry
     * @param entriesMax a message with more entries is not split
     */
    record Layout(int entryField, int batchField, int entriesMax) {}

    private SplitMessage(ByteBuffer message) {
        this.message = message;
    }

    /** A message that is malformed, or unusual such as with a repeated batch field, is left whole for protobuf to judge. */
    static SplitMessage of(ByteBuffer message, Layout layout) {
        SplitMessage split = new SplitMessage(message);
        try {
            split.scan(layout);
            return split;
        } catch (IOException unusual) {
            return new SplitMessage(message);
        }
    }

    /** Splits by the first layout whose entries the message has. */
    static SplitMessage of(ByteBuffer message, List<Layout> layouts) {
        for (Layout layout : layouts) {
            SplitMessage split = of(message, layout);
            if (!split.batches.isEmpty()) {
                return split;
            }
        }
        return new SplitMessage(message);
    }

    /** One view for each entry, which is empty if the entry has no batches; none if the message was left whole. */
    List<ByteBuffer> batches() {
        return batches;
    }

    /** A copy of the message without {@link #batches}. */
    byte[] rest() {
        ByteBuffer tail = message.slice(keptTo, message.limit() - keptTo);
        ByteBuffer rest = ByteBuffer.allocate(
                kept.stream().mapToInt(ByteBuffer::remaining).sum() + tail.remaining());
        kept.forEach(piece -> rest.put(piece.duplicate()));
        return rest.put(tail).array();
    }

    private void scan(Layout layout) throws IOException {
        CodedInputStream in =
                CodedInputStream.newInstance(new ByteBufInputStream(Unpooled.wrappedBuffer(message)), READ_AHEAD_BYTES);
        in.pushLimit(message.limit());
        while (skipTo(in, layout.entryField) >= 0) {
            require(batches.size() < layout.entriesMax);
            scanEntry(in, layout.batchField);
        }
    }

    private void scanEntry(CodedInputStream in, int batchField) throws IOException {
        int lengthAt = in.getTotalBytesRead();
        int outerLimit = in.pushLimit(in.readRawVarint32());
        int entryStart = in.getTotalBytesRead();
        int fieldStart = skipTo(in, batchField);
        if (fieldStart < 0) {
            batches.add(ByteBuffer.allocate(0));
        } else {
            int batchBytes = in.readRawVarint32();
            in.skipRawBytes(batchBytes);
            kept.add(message.slice(keptTo, lengthAt - keptTo));
            kept.add(varintOf(fieldStart - entryStart + in.getBytesUntilLimit()));
            kept.add(message.slice(entryStart, fieldStart - entryStart));
            keptTo = in.getTotalBytesRead();
            batches.add(message.slice(keptTo - batchBytes, batchBytes));
            require(skipTo(in, batchField) < 0);
        }
        in.popLimit(outerLimit);
    }

    /** Moves behind the next tag of a length-delimited field. Returns the tag's position, or -1 at the current limit. */
    private static int skipTo(CodedInputStream in, int field) throws IOException {
        while (in.getBytesUntilLimit() > 0) {
            int position = in.getTotalBytesRead();
            int tag = in.readTag();
            if (tag == (field << TYPE_BITS | WireFormat.WIRETYPE_LENGTH_DELIMITED)) {
                return position;
            }
            require(WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_START_GROUP && in.skipField(tag));
        }
        return -1;
    }

    private static ByteBuffer varintOf(int value) throws IOException {
        byte[] bytes = new byte[CodedOutputStream.computeUInt32SizeNoTag(value)];
        CodedOutputStream.newInstance(bytes).writeUInt32NoTag(value);
        return ByteBuffer.wrap(bytes);
    }

    private static void require(boolean condition) throws IOException {
        if (!condition) {
            throw new IOException("the message cannot be split");
        }
    }
}
