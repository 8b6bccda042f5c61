// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.security.FairShare;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MemoryPoolTest {
    private final MemoryPool pool = new MemoryPool("test", 100, 2);
    private final List<String> granted = new ArrayList<>();

    private MemoryPool.Lease await(String owner, long bytes) {
        MemoryPool.Lease lease = pool.lease(owner);
        lease.await(bytes, () -> granted.add(owner));
        return lease;
    }

    @Test
    void aUserWithManyConnectionsYieldsToAnotherUntilBothHoldTheSame() {
        MemoryPool shared = new MemoryPool("produce", 10_000, 2);
        List<MemoryPool.Lease> greedy = fill(shared, "greedy");
        assertThat(greedy).hasSize(86);

        int second = 0;
        for (MemoryPool.Lease finished : greedy) {
            finished.release();
            fill(shared, "greedy");
            second += fill(shared, "second").size();
        }

        assertThat(second).isBetween(40, 50);
        assertThat(shared.lease("another", FairShare.EXEMPT).tryHold(300)).isTrue();
    }

    @Test
    void theUserThatHoldsTheLeastIsServedFirstHoweverManyConnectionsOthersHave() {
        MemoryPool shared = new MemoryPool("fetch", 1_000, 2);
        List<String> granted = new ArrayList<>();
        List<MemoryPool.Lease> greedy = IntStream.range(0, 50)
                .mapToObj(connection -> shared.lease("greedy" + connection, "greedy"))
                .toList();
        greedy.forEach(lease -> lease.await(100, () -> granted.add("greedy")));
        shared.lease("second", "second").await(300, () -> granted.add("second"));
        granted.clear();

        greedy.subList(0, 4).forEach(MemoryPool.Lease::release);

        assertThat(granted).containsExactly("second", "greedy");
    }

    private static List<MemoryPool.Lease> fill(MemoryPool shared, String user) {
        return IntStream.range(0, 200)
                .mapToObj(connection -> shared.lease(user + connection, user))
                .filter(lease -> lease.tryHold(100))
                .toList();
    }

    @Test
    void anOwnerAtItsShareDelaysNobodyElse() {
        await("greedy", 50);
        await("greedy", 1);

        assertThat(granted).containsExactly("greedy");
        assertThat(pool.isExhausted()).isFalse();
        assertThat(pool.lease("other").tryHold(50)).isTrue();
    }

    @Test
    void waitingOwnersTakeTurns() {
        MemoryPool.Lease all = await("first", 100);
        List.of("a", "a", "a", "b", "c").forEach(owner -> await(owner, 10));

        all.release();

        assertThat(granted).containsExactly("first", "a", "b", "c", "a", "a");
    }

    @Test
    void aLeaseLargerThanThePoolPassesAndIsNotOvertaken() {
        MemoryPool.Lease held = await("a", 60);
        await("huge", 500);
        assertThat(pool.lease("small").tryHold(1)).isFalse();

        held.shrinkTo(50);

        assertThat(granted).containsExactly("a", "huge");
    }

    @Test
    void staysWithinItsBoundAndLeaksNothing() {
        Random random = new Random(1);
        List<MemoryPool.Lease> leases = IntStream.range(0, 20)
                .mapToObj(i -> pool.lease("owner" + i % 7))
                .toList();
        for (int step = 0; step < 20_000; step++) {
            MemoryPool.Lease lease = leases.get(random.nextInt(leases.size()));
            int bytes = random.nextInt(random.nextInt(10) == 0 ? 150 : 30);
            switch (random.nextInt(4)) {
                case 0 -> lease.tryHold(bytes);
                case 1 -> lease.await(bytes, () -> {});
                case 2 -> lease.shrinkTo(bytes);
                default -> lease.release();
            }
            long largest =
                    leases.stream().mapToLong(MemoryPool.Lease::bytes).max().orElseThrow();
            assertThat(pool.usedBytes()).isLessThanOrEqualTo(Math.max(100, 50 + largest));
        }
        leases.forEach(MemoryPool.Lease::release);
        assertThat(pool.usedBytes()).isZero();
        assertThat(pool.isExhausted()).isFalse();
    }

    @Test
    void aUserThatFillsThePoolAndStallsLeavesOthersAQuarter() {
        MemoryPool shared = new MemoryPool("receive", 1_000, 2);
        List<String> served = new ArrayList<>();
        MemoryPool.Lease stalled = shared.lease("first");
        assertThat(stalled.tryHold(2_000)).isTrue();
        stalled.chargeTo("greedy");

        shared.lease("second", "greedy").await(10, () -> served.add("greedy"));
        IntStream.range(0, 3).forEach(i -> shared.lease("tenant" + i, "tenant").await(100, () -> served.add("tenant")));
        assertThat(served).containsExactly("tenant", "tenant");

        stalled.release();
        assertThat(served).hasSize(4);
        assertThat(shared.usedBytes()).isEqualTo(310);
    }

    @Test
    void aUserBeyondALowerLimitDoesNotKeepOthersFromIt() {
        MemoryPool shared = new MemoryPool("open", 10_000, 2);
        fill(shared, "greedy");
        assertThat(shared.lease("one", "tenant").tryHold(100)).isTrue();

        assertThat(shared.isWithin(7_500, "greedy")).isFalse();
        assertThat(shared.isWithin(7_500, "tenant")).isTrue();
        assertThat(shared.isWithin(7_500, FairShare.EXEMPT)).isTrue();
    }
}
