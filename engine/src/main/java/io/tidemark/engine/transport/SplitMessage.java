// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import com.google.protobuf.WireFormat;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Takes the batches out of an encoded protobuf message without copying them, since protobuf would copy them to the heap. */
final class SplitMessage {
    private static final int VARINT_MAX_BYTES = 10;
    private static final int TYPE_BITS = 3;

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
        } catch (BufferUnderflowException | IllegalArgumentException unusual) {
            return new SplitMessage(message);
        }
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

    private void scan(Layout layout) {
        ByteBuffer in = message.duplicate();
        while (in.hasRemaining()) {
            long tag = varint(in);
            int lengthAt = in.position();
            int start = skipValue(in, tag);
            if (isBytesField(tag, layout.entryField)) {
                require(batches.size() < layout.entriesMax);
                scanEntry(lengthAt, message.duplicate().position(start).limit(in.position()), layout.batchField);
            }
        }
    }

    private void scanEntry(int lengthAt, ByteBuffer in, int batchField) {
        int entryStart = in.position();
        ByteBuffer batch = null;
        while (in.hasRemaining()) {
            int fieldStart = in.position();
            long tag = varint(in);
            int start = skipValue(in, tag);
            if (isBytesField(tag, batchField)) {
                require(batch == null);
                batch = message.slice(start, in.position() - start);
                kept.add(message.slice(keptTo, lengthAt - keptTo));
                kept.add(varintOf(fieldStart - entryStart + in.remaining()));
                kept.add(message.slice(entryStart, fieldStart - entryStart));
                keptTo = in.position();
            }
        }
        batches.add(batch == null ? ByteBuffer.allocate(0) : batch);
    }

    /** Protobuf ignores the bits of a tag beyond 32. */
    private static boolean isBytesField(long tag, int field) {
        return (int) tag == (field << TYPE_BITS | WireFormat.WIRETYPE_LENGTH_DELIMITED);
    }

    /** Moves behind the value of a field, and returns the position at which its content starts. */
    private static int skipValue(ByteBuffer in, long tag) {
        long lengthBytes =
                switch (WireFormat.getTagWireType((int) tag)) {
                    case WireFormat.WIRETYPE_VARINT -> {
                        varint(in);
                        yield 0;
                    }
                    case WireFormat.WIRETYPE_FIXED64 -> Long.BYTES;
                    case WireFormat.WIRETYPE_FIXED32 -> Integer.BYTES;
                    case WireFormat.WIRETYPE_LENGTH_DELIMITED -> varint(in);
                    default -> -1;
                };
        require(lengthBytes >= 0 && lengthBytes <= in.remaining());
        int start = in.position();
        in.position(start + (int) lengthBytes);
        return start;
    }

    private static long varint(ByteBuffer in) {
        long value = 0;
        for (int i = 0; i < VARINT_MAX_BYTES; i++) {
            byte next = in.get();
            value |= (next & 0x7FL) << (7 * i);
            if (next >= 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("a number is too long");
    }

    private static ByteBuffer varintOf(int value) {
        ByteBuffer out = ByteBuffer.allocate(VARINT_MAX_BYTES);
        int rest = value;
        for (; rest > 0x7F; rest >>>= 7) {
            out.put((byte) (rest | 0x80));
        }
        return out.put((byte) rest).flip();
    }

    private static void require(boolean condition) {
        if (!condition) {
            throw new IllegalArgumentException("the message cannot be split");
        }
    }
}
