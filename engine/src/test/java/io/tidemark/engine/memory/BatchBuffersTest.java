// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BatchBuffersTest {
    /** It has 1 MiB. */
    private final BatchBuffers buffers = new BatchBuffers(new MemoryLimits(16 << 20, 16 << 20));

    @Test
    void buffersThatAreHeldTogetherNeverOverlap() {
        Random random = new Random(1);
        List<PooledBytes> held = new ArrayList<>();
        List<Integer> marks = new ArrayList<>();
        for (int step = 0; step < 2_000; step++) {
            PooledBytes taken = buffers.take(BatchBuffers.MIN_BYTES + random.nextInt(200_000));
            if (taken == null) {
                int index = random.nextInt(held.size());
                ByteBuffer bytes = held.get(index).bytes();
                int mark = marks.remove(index);
                assertThat(List.of(bytes.getInt(0), bytes.getInt(bytes.limit() - 4)))
                        .containsOnly(mark);
                held.remove(index).release();
            } else {
                ByteBuffer bytes = taken.bytes();
                for (int at = 0; at + 4 <= bytes.limit(); at += 4_096) {
                    bytes.putInt(at, step);
                }
                bytes.putInt(bytes.limit() - 4, step);
                held.add(taken);
                marks.add(step);
            }
            assertThat(buffers.usedBytes()).isLessThanOrEqualTo(1 << 20);
        }
        held.forEach(PooledBytes::release);
        assertThat(buffers.usedBytes()).isZero();
    }

    @Test
    void smallAndVeryLargeMessagesGetNothing() {
        assertThat(buffers.take(BatchBuffers.MIN_BYTES - 1)).isNull();
        assertThat(buffers.take((512 << 10) + 1)).isNull();
        assertThat(buffers.take(Integer.MAX_VALUE)).isNull();
    }

    @Test
    void aPartKeepsTheWholeAndNothingCanBeRetainedAfterTheLastRelease() {
        PooledBytes whole = Objects.requireNonNull(buffers.take(100_000));
        PooledBytes part = whole.part(whole.bytes().slice(10, 20));
        assertThat(part.retain()).isTrue();

        whole.release();
        assertThat(buffers.usedBytes()).isPositive();
        part.release();

        assertThat(buffers.usedBytes()).isZero();
        assertThat(whole.retain()).isFalse();
        assertThatThrownBy(whole::release).isInstanceOf(IllegalStateException.class);
    }
}
