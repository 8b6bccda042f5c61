// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.memory;

import static io.tidemark.engine.Polling.await;
import static io.tidemark.security.FairShare.EXEMPT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LedgerTest {
    private static final long HEAP = 1L << 30;
    private static final List<Budget> COMMON = Stream.of(Budget.values())
            .filter(budget -> budget.source != Budget.Source.RESERVED)
            .toList();

    private final Ledger ledger = Ledger.of(HEAP);
    private final Map<Budget, Account> accounts = new EnumMap<>(Budget.class);

    private Account account(Budget budget) {
        return accounts.computeIfAbsent(budget, first -> ledger.account(budget, budget.ceiling(HEAP, HEAP / 2)));
    }

    private static Account fill(Account account, String user) {
        long piece = Math.max(1, account.ceiling() / 1_000);
        while (account.admits(user, piece)) {
            account.add(user, piece);
        }
        return account;
    }

    @ParameterizedTest
    @ValueSource(longs = {96, 512, 1024, 8192})
    void eachBudgetAloneReachesItsCeiling(long heapMiB) {
        long heap = heapMiB << 20;
        for (Budget budget : Budget.values()) {
            Account account = fill(Ledger.of(heap).account(budget, budget.ceiling(heap, heap / 2)), EXEMPT);
            double part = budget == Budget.PRODUCERS && heapMiB == 96 ? 0.85 : 0.99;
            assertThat(account.used()).as(budget.label()).isGreaterThan((long) (part * account.ceiling()));
        }
    }

    @Test
    void aBusyDataPathKeepsItsCeilings() {
        for (Budget budget : List.of(Budget.RECENT_BATCHES, Budget.PRODUCE, Budget.FETCH, Budget.RECEIVE)) {
            Account account = fill(account(budget), EXEMPT);
            assertThat(account.capacity()).as(budget.label()).isEqualTo(account.ceiling());
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void allBudgetsTogetherStayWithinThePoolAndTheirGuaranteesAndRepayEverything(long seed) {
        Random random = new Random(seed);
        long guaranteedBytes = COMMON.stream()
                .mapToLong(budget -> Ledger.guarantee(account(budget).ceiling()) * budget.unitBytes())
                .sum();
        long peakBytes = 0;
        for (int step = 0; step < 10_000; step++) {
            Account account = account(COMMON.get(random.nextInt(COMMON.size())));
            String user = List.of(EXEMPT, "a", "b").get(random.nextInt(3));
            long growth = random.nextLong(account.ceiling() / 20);
            if (random.nextInt(10) == 0) {
                account.add(user, -random.nextLong(account.held(user) + 1));
            } else if (account.admits(user, growth)) {
                account.add(user, growth);
            }
            peakBytes = Math.max(
                    peakBytes,
                    COMMON.stream()
                            .mapToLong(budget -> account(budget).used() * budget.unitBytes())
                            .sum());
        }
        assertThat(peakBytes).isBetween(ledger.capacityBytes(), ledger.capacityBytes() + guaranteedBytes);

        accounts.values().forEach(account -> account.reset(0));
        assertThat(ledger.usedBytes()).isZero();
    }

    @Test
    void oneUserThatFillsEveryBudgetLeavesAnotherRoomInEach() {
        COMMON.forEach(budget -> fill(account(budget), "greedy"));
        accounts.put(Budget.SHARE, fill(ledger.account(Budget.OPEN, HEAP), EXEMPT));

        assertThat(COMMON).allMatch(budget -> account(budget)
                .admits("tenant", Ledger.guarantee(account(budget).ceiling()) / 16));
    }

    @Test
    void fullStateLeavesTrafficAFifthOfThePool() {
        COMMON.stream()
                .filter(budget -> budget.source == Budget.Source.STATE)
                .forEach(budget -> fill(account(budget), EXEMPT));

        assertThat(account(Budget.PRODUCE).capacity()).isGreaterThan(ledger.capacityBytes() / 5);
    }

    @Test
    void loadedStateOverdrawsThePoolButTakesNoGuaranteeOrReservation() {
        account(Budget.GROUP_OFFSETS).add(EXEMPT, HEAP / 2);

        assertThat(ledger.usedBytes()).isGreaterThan(ledger.capacityBytes());
        assertThat(account(Budget.PRODUCE).capacity()).isEqualTo(8 << 20);
        assertThat(account(Budget.REPLICA_SEND).capacity()).isEqualTo(64 << 20);

        account(Budget.GROUP_OFFSETS).add(EXEMPT, -HEAP / 2);
        assertThat(account(Budget.PRODUCE).capacity()).isEqualTo(128 << 20);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 2 << 20, 32 << 20})
    void steadyWritesLeaveTheSharedCounterAlone(long pendingBytes) {
        Account produce = account(Budget.PRODUCE);
        produce.add(EXEMPT, pendingBytes + 1_000);
        long borrowedBytes = ledger.usedBytes();

        produce.add(EXEMPT, -1_000);

        assertThat(ledger.usedBytes()).isEqualTo(borrowedBytes);
    }

    @Test
    void theAccountsOfAStoppedNodeAreRepaidWhenTheyAreCollected() {
        fill(account(Budget.PRODUCERS), EXEMPT);
        assertThat(ledger.usedBytes()).isPositive();

        accounts.clear();

        await().until(() -> {
            System.gc();
            return ledger.usedBytes() == 0;
        });
    }
}
