// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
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

    /** Flink filters ListTransactions by every producer id of its topics. Those are plain numbers in a plain list. */
    private static final int FILTER_BYTES = 128;

    private final int elementBytes;
    private final int elementsMax;
    private final long limitBytes;
    private long weightBytes;
    private int lastLength;

    WeighingReader(ApiKeys key, ByteBuffer frame, long limitBytes) {
        super(frame);
        this.elementBytes = key == ApiKeys.LIST_TRANSACTIONS ? FILTER_BYTES : ELEMENT_BYTES;
        this.elementsMax = key == ApiKeys.LIST_TRANSACTIONS ? Integer.MAX_VALUE : ELEMENTS_MAX;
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
        if (lastLength > elementsMax) {
            throw new IllegalArgumentException(
                    "an array has " + lastLength + " elements and the limit is " + elementsMax + "; split it");
        }
        charge((long) lastLength * elementBytes);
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
