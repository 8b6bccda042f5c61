// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import io.tidemark.record.ArrivalStamp;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Whole batches that were read. The bytes stay valid until {@link #close}, also when the log is truncated, trimmed or
 * closed meanwhile. Closing twice does nothing; any thread may close.
 */
public interface LogSlice extends AutoCloseable {
    /**
     * The batches in order, each in a buffer whose bytes, position and limit nobody may change, as others may read it;
     * empty when nothing was there.
     *
     * <p>A buffer that is read after {@link #close} shows the batch or zeros, and does no other harm.
     *
     * @throws java.io.UncheckedIOException if the log's files cannot be read
     * @throws IllegalStateException once the slice is closed
     */
    List<ByteBuffer> buffers();

    /**
     * Copies the batches, back to back, to a buffer's position and moves it on by {@link #sizeBytes}: what {@link #buffers}
     * would do without an object for each.
     *
     * @throws java.io.UncheckedIOException if the log's files cannot be read
     * @throws java.nio.BufferOverflowException or {@link IndexOutOfBoundsException} if there is no room
     * @throws IllegalStateException once the slice is closed
     */
    default void copyTo(ByteBuffer target) {
        buffers().forEach(batch -> target.put(batch.duplicate()));
    }

    /** The batches, back to back, in an array of their own that outlives the slice. */
    default byte[] copy() {
        byte[] bytes = new byte[sizeBytes()];
        copyTo(ByteBuffer.wrap(bytes));
        return bytes;
    }

    /**
     * The batches in buffers that outlive the slice, and that nobody may write to: those that they lie in if that can be, else
     * one copy.
     *
     * @throws java.io.UncheckedIOException if the log's files cannot be read
     * @throws IllegalStateException once the slice is closed
     */
    default List<ByteBuffer> lasting() {
        return List.of(ByteBuffer.wrap(copy()));
    }

    /**
     * The batches where they lie in the log's files, independent of this slice. The caller closes them.
     *
     * @return null if they are not in mapped files, or so small that a copy is cheaper
     * @throws java.io.UncheckedIOException if the log's files cannot be read
     * @throws IllegalStateException once the slice is closed
     */
    default @Nullable PinnedBatches pin() {
        return null;
    }

    /** Visits each batch, in a buffer as in {@link #buffers}, with its {@link ArrivalStamp}. */
    default void forEachStamped(ObjLongConsumer<ByteBuffer> visitor) {
        buffers().forEach(batch -> visitor.accept(batch, ArrivalStamp.NONE));
    }

    /** Visits only the stamps. */
    default void forEachStamp(LongConsumer visitor) {
        forEachStamped((batch, stamp) -> visitor.accept(stamp));
    }

    /** Sum of the buffers' bytes. */
    int sizeBytes();

    /** Offset after the last record of the slice; the asked offset when it is empty. */
    long endOffset();

    @Override
    void close();
}
