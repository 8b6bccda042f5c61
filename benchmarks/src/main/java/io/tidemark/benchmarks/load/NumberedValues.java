// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** JSON values of one size that begin with their number, from which a reader can check every byte. Thread-safe. */
final class NumberedValues {
    private final List<byte[]> bodies;

    NumberedValues(int sizeBytes) {
        bodies = JsonValues.ofSize(sizeBytes);
    }

    byte[] value(int number) {
        return ByteBuffer.wrap(body(number).clone()).putInt(0, number).array();
    }

    /** Throws unless {@link #value} made these bytes. */
    int numberOf(byte[] value) {
        int number = value.length < Integer.BYTES ? -1 : ByteBuffer.wrap(value).getInt();
        if (number < 0
                || !Arrays.equals(
                        value, Integer.BYTES, value.length, body(number), Integer.BYTES, body(number).length)) {
            throw new IllegalStateException("read a value of " + value.length + " bytes that was never written");
        }
        return number;
    }

    /** Writes the numbers from {@code from} until before {@code to} to the partitions in turn, and throws unless all are acknowledged. */
    void write(LoadProducer producer, TopicSpec topic, int from, int to) {
        AtomicInteger acknowledged = new AtomicInteger();
        AtomicReference<@Nullable Throwable> failed = new AtomicReference<>();
        LoadProducer.Completion count = failure -> {
            if (failure == null) {
                acknowledged.incrementAndGet();
            } else {
                failed.set(failure);
            }
        };
        for (int number = from; number < to; number++) {
            producer.send(topic.name(), number % topic.partitionCount(), value(number), count);
        }
        producer.flush();
        if (acknowledged.get() != to - from) {
            throw new IllegalStateException(
                    "only " + acknowledged + " of " + (to - from) + " writes to " + topic.name() + " were acknowledged",
                    failed.get());
        }
    }

    private byte[] body(int number) {
        return bodies.get(number % bodies.size());
    }
}
