// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.security.FairShare;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A node's pools while other budgets hold the common pool. */
class CommonPoolTest {
    private final FullLedger common = new FullLedger();
    private final MemoryLimits limits = new MemoryLimits(FullLedger.HEAP_BYTES, 64 << 20);
    private final NodeMemory memory = NodeMemory.of(limits, limits.produceBytes(), common.ledger);

    private static long fill(MemoryPool pool) {
        IntStream.range(0, 256).forEach(owner -> pool.lease("peer" + owner).tryHold(64 << 10));
        return pool.usedBytes();
    }

    @Test
    void clientsShrinkToTheirGuaranteeAndGrowBack() {
        common.fill();
        assertThat(fill(memory.produce())).isEqualTo(limits.produceBytes() / 16);
        assertThat(memory.produce().isWithin(limits.produceBytes() / 2, FairShare.EXEMPT))
                .isFalse();

        common.drain();
        assertThat(fill(memory.produce())).isEqualTo(limits.produceBytes());
    }

    @Test
    void replicationKeepsAllItsMemory() {
        common.fill();

        assertThat(List.of(memory.replicaSend(), memory.replicaReceive(), memory.nodeReceive()))
                .allMatch(pool -> fill(pool) == pool.capacityBytes());
    }

    @Test
    void aWaiterIsServedOnceTheCommonPoolHasRoomAgainAndTheHolderIsNotBlamed() {
        MemoryPool pool = memory.fetch();
        assertThat(pool.lease("slow").tryHold(3 << 20)).isTrue();
        common.fill();
        List<String> granted = new ArrayList<>();
        pool.lease("waiting").await(1 << 20, () -> granted.add("waiting"));
        assertThat(pool.isExhausted()).isTrue();

        common.drain();

        assertThat(pool.isExhausted()).isFalse();
        assertThat(granted).containsExactly("waiting");
    }

    @Test
    void waitersOfAnySizeDependOnlyOnTheirOwnPool() {
        common.fill();
        for (MemoryPool pool : memory.pools()) {
            List<MemoryPool.Lease> granted = new ArrayList<>();
            for (long bytes : List.of(17L << 20, 1L, 1L << 20, 17L << 20)) {
                MemoryPool.Lease lease = pool.lease("peer" + bytes);
                lease.await(bytes, () -> granted.add(lease));
            }
            for (int next = 0; next < granted.size(); next++) {
                granted.get(next).release();
            }
            assertThat(granted).as(pool.name()).hasSize(4);
        }
    }
}
