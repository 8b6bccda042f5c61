// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.memory.NodeMemory;
import org.junit.jupiter.api.Test;

class FrameReaderTest {
    @Test
    void aFrameThatOverdrawsThePoolIsReadWithoutWaitingForTheCallback() {
        NodeMemory memory = NodeMemory.of(new MemoryLimits(8 << 20, 8 << 20));
        MemoryPool pool = memory.receive();
        assertThat(pool.lease("other", "greedy").tryHold(pool.capacityBytes())).isTrue();
        FrameReader frames = new FrameReader(memory, "tenant", () -> {});
        frames.offer(Unpooled.wrappedBuffer(new byte[10_004]).setInt(0, 10_000), frames::readPrefix);

        assertThat(frames.read()).isNotNull();
        frames.close();
        assertThat(pool.usedBytes()).isEqualTo(pool.capacityBytes());
    }
}
