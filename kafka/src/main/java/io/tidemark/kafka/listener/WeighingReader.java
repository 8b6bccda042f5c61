// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Estimates the heap of a request while Kafka's generated code parses it, and stops at a limit. That code reads the length of
 * an array, compares it with {@link #remaining} and only then allocates, so an array is charged before it exists.
 */
final class WeighingReader extends ByteBufferAccessor {
    /** An element, and what a handler typically builds from it. */
    private static final int ELEMENT_BYTES = 256;

    /** Kafka's keyed collections take quadratic time for repeated keys. This is above the partitions of a topic. */
    private static final int ELEMENTS_MAX = 16_384;

    private final long limitBytes;
    private long weightBytes;
    private int lastLength;

    WeighingReader(ByteBuffer frame, long limitBytes) {
        super(frame);
        this.limitBytes = limitBytes;
    }

    long weightBytes() {
        return weightBytes;
    }

    @Override
    public int readInt() {
        lastLength = super.readInt();
        return lastLength;
    }

    @Override
    public int readUnsignedVarint() {
        int value = super.readUnsignedVarint();
        lastLength = value - 1;
        return value;
    }

    @Override
    public int remaining() {
        if (lastLength > ELEMENTS_MAX) {
            throw new IllegalArgumentException(
                    "an array has " + lastLength + " elements and the limit is " + ELEMENTS_MAX + "; split it");
        }
        charge((long) lastLength * ELEMENT_BYTES);
        lastLength = 0;
        return super.remaining();
    }

    @Override
    public byte[] readArray(int size) {
        // A string may take two bytes for each character.
        charge(2L * size);
        return super.readArray(size);
    }

    @Override
    public List<RawTaggedField> readUnknownTaggedField(List<RawTaggedField> unknowns, int tag, int size) {
        charge(ELEMENT_BYTES);
        return super.readUnknownTaggedField(unknowns, tag, size);
    }

    private void charge(long bytes) {
        weightBytes += Math.max(0, bytes);
        if (weightBytes > limitBytes) {
            throw new IllegalArgumentException("it would take more than " + limitBytes + " bytes of heap; split it");
        }
    }
}
