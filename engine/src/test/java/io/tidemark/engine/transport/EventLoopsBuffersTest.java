// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.memory.BatchBuffers;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.memory.NodeMemory;
import io.tidemark.engine.memory.PooledBytes;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class EventLoopsBuffersTest {
    @Test
    void aStoppedNodeGivesUpItsPoolWhileHeldBatchesStayValid() {
        EventLoops loops = new EventLoops(1, NodeMemory.of(new MemoryLimits(16 << 20, 16 << 20)), null);
        BatchBuffers pool = loops.batchBuffers();
        PooledBytes held = Objects.requireNonNull(pool.take(100_000));
        held.bytes().putLong(0, 7);

        loops.close();

        assertThat(pool.take(100_000)).isNull();
        assertThat(held.bytes().getLong(0)).isEqualTo(7);
        held.release();
        assertThat(pool.usedBytes()).isZero();
    }
}
