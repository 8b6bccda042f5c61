// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.history;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;

/** The bytes of a record: its number, and in a large record, padding that follows from the number. */
public final class RecordValues {
    /** From this size, nodes send a batch from the log's mapping. */
    public static final int LARGE_MIN_BYTES = 64 << 10;

    private RecordValues() {}

    public static byte[] small(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    public static byte[] large(long number) {
        SplittableRandom random = new SplittableRandom(number);
        byte[] value = new byte[LARGE_MIN_BYTES + random.nextInt(LARGE_MIN_BYTES)];
        random.nextBytes(value);
        return ByteBuffer.wrap(value).putLong(number).array();
    }

    /**
     * The number that a value holds.
     *
     * @throws IllegalStateException if no writer can have written these bytes
     */
    public static long numberOf(byte[] value) {
        long number = ByteBuffer.wrap(value).getLong();
        if (value.length != Long.BYTES && !Arrays.equals(value, large(number))) {
            throw new IllegalStateException("the " + value.length + " bytes of value " + number + " were not written");
        }
        return number;
    }
}
