// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import static io.tidemark.engine.transport.connection.ReadRounds.QUANTUM_MIN_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReadRoundsTest {
    private final ReadRounds rounds = new ReadRounds(0);
    private final List<String> resumed = new ArrayList<>();

    private void await(String user, int connections, long readNanos) {
        for (int i = 0; i < connections; i++) {
            String name = user + i;
            rounds.await(user, readNanos, () -> resumed.add(name));
        }
    }

    private List<String> next() {
        resumed.clear();
        rounds.next(0).forEach(Runnable::run);
        return resumed;
    }

    /** Whether a connection waits after a read that follows those of several others of its user. */
    private boolean waitsAmongMany(String user, long readNanos) {
        for (int i = 0; i < ReadRounds.FEW_CONNECTIONS; i++) {
            rounds.charge(user, i, 0);
        }
        return rounds.charge(user, "last", readNanos);
    }

    @Test
    void eachUserHasAQuantumInEachRound() {
        assertThat(waitsAmongMany("a", QUANTUM_MIN_NANOS)).isFalse();
        assertThat(waitsAmongMany("a", 1)).isTrue();
        assertThat(waitsAmongMany("b", QUANTUM_MIN_NANOS)).isFalse();
        next();
        assertThat(waitsAmongMany("b", QUANTUM_MIN_NANOS)).isFalse();
    }

    @Test
    void aUserWithFewBusyConnectionsWaitsOnlyBeyondItsAllowance() {
        for (int read = 0; read < ReadRounds.FEW_ALLOWANCE_NANOS / QUANTUM_MIN_NANOS; read++) {
            assertThat(rounds.charge("a", read % ReadRounds.FEW_CONNECTIONS, QUANTUM_MIN_NANOS))
                    .isFalse();
        }
        assertThat(rounds.charge("a", 0, 1)).isTrue();
    }

    @Test
    void theQuantumGrowsWithOtherWorkButNotWithTheReadsOfUsers() {
        rounds.charge("b", 0, 60 * QUANTUM_MIN_NANOS);
        rounds.next(220 * QUANTUM_MIN_NANOS);
        assertThat(waitsAmongMany("a", 10 * QUANTUM_MIN_NANOS)).isFalse();
        assertThat(waitsAmongMany("a", 1)).isTrue();
    }

    @Test
    void aSoleUserHasLongTurnsUntilAnotherReads() {
        rounds.charge("a", 0, ReadRounds.SOLE_AFTER_NANOS);
        rounds.next(ReadRounds.SOLE_AFTER_NANOS);
        assertThat(waitsAmongMany("a", ReadRounds.SOLE_QUANTUM_NANOS)).isFalse();
        rounds.charge("b", 0, 0);
        rounds.next(ReadRounds.SOLE_AFTER_NANOS + ReadRounds.SOLE_QUANTUM_NANOS);
        assertThat(waitsAmongMany("a", QUANTUM_MIN_NANOS + 1)).isTrue();
    }

    @Test
    void aUserGetsTheSameTimeHoweverManyConnectionsItHas() {
        await("many", 500, QUANTUM_MIN_NANOS);
        await("few", 3, QUANTUM_MIN_NANOS / 2);
        assertThat(next()).containsExactlyInAnyOrder("many0", "few0", "few1");
        assertThat(next()).containsExactlyInAnyOrder("many1", "few2");
    }

    @Test
    void cheapReadsAfterAnExpensiveOneResumeOnlyGradually() {
        rounds.charge("a", 0, QUANTUM_MIN_NANOS);
        await("a", 500, QUANTUM_MIN_NANOS / 10);
        assertThat(Stream.generate(() -> next().size()).limit(20).toList())
                .startsWith(1, 2)
                .isSorted()
                .endsWith(10);
    }

    @Test
    void theQuantumShrinksAlthoughReadsCauseTenTimesAsMuchOtherWork() {
        await("a", 5_000, QUANTUM_MIN_NANOS);
        long nowNanos = 0;
        int reads = 50;
        for (int round = 0; round < 20; round++) {
            nowNanos += reads * 10L * QUANTUM_MIN_NANOS;
            reads = rounds.next(nowNanos).size();
        }
        assertThat(reads).isBetween(1, 2);
    }

    @Test
    void anOverrunIsDeductedFromLaterRounds() {
        rounds.charge("a", 0, 3 * QUANTUM_MIN_NANOS);
        await("a", 1, 1);
        assertThat(next()).isEmpty();
        assertThat(next()).isEmpty();
        assertThat(next()).containsExactly("a0");
        next();
        assertThat(rounds.isIdle()).isTrue();
    }

    @Test
    void aWaitingConnectionResumesEvenIfOthersOfItsUserOverrunEveryRound() {
        await("a", 1, 1);
        List<String> all = new ArrayList<>();
        for (int round = 0; round <= ReadRounds.SKIPPED_ROUNDS_MAX; round++) {
            rounds.charge("a", 0, 1_000 * QUANTUM_MIN_NANOS);
            all.addAll(next());
        }
        assertThat(all).containsExactly("a0");
    }
}
