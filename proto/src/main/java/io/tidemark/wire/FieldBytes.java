// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A bytes field as buffers over plain arrays, which logs and checksums handle fastest. It avoids a copy where it can: writing to
 * such a buffer changes the message, and keeping it keeps the message's array. Thread-safe.
 */
public final class FieldBytes extends ByteOutput {
    private final List<ByteBuffer> pieces = new ArrayList<>(1);
    private boolean needsCopy;

    private FieldBytes() {}

    /** The field in one buffer, which is a copy if the field has several pieces. */
    public static ByteBuffer inPlace(ByteString field) {
        List<ByteBuffer> pieces = pieces(field);
        return pieces.size() == 1 ? pieces.get(0) : ByteBuffer.wrap(field.toByteArray());
    }

    /** The pieces that the field was concatenated from, or one copy if any of them is not an array. */
    public static List<ByteBuffer> pieces(ByteString field) {
        FieldBytes output = new FieldBytes();
        try {
            UnsafeByteOperations.unsafeWriteTo(field, output);
        } catch (IOException impossible) {
            throw new IllegalStateException("nothing is written anywhere", impossible);
        }
        return output.needsCopy ? List.of(ByteBuffer.wrap(field.toByteArray())) : output.pieces;
    }

    @Override
    public void writeLazy(byte[] value, int offset, int length) {
        pieces.add(ByteBuffer.wrap(value, offset, length).slice());
    }

    @Override
    public void writeLazy(ByteBuffer value) {
        needsCopy = true;
    }

    @Override
    public void write(byte value) {
        needsCopy = true;
    }

    @Override
    public void write(byte[] value, int offset, int length) {
        needsCopy = true;
    }

    @Override
    public void write(ByteBuffer value) {
        needsCopy = true;
    }
}
