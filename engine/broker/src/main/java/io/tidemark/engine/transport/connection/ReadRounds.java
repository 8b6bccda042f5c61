// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/**
 * Divides one network thread's reading time among users. A round is one poll of the sockets. Netty reads every ready connection in
 * each round, so a user with hundreds of them would delay all other users and the followers by seconds.
 *
 * <p>A connection waits after a read that leaves its user beyond the quantum and any allowance. Each round resumes about a quantum's
 * worth of a user's waiting connections, oldest first, after deducting earlier overruns (deficit round robin). Rounds follow each other
 * without a pause while a connection waits, so a single user can still have the whole thread. All times are the thread's CPU time.
 * A response's encryption counts as a read. Not thread-safe.
 */
final class ReadRounds {
    static final long QUANTUM_MIN_NANOS = 250_000;

    /** Applies once only one user has read for {@link #SOLE_AFTER_NANOS}. Longer rounds replicate in larger batches. */
    static final long SOLE_QUANTUM_NANOS = 20_000_000;

    static final long SOLE_AFTER_NANOS = 1_000_000_000;

    /** A user with at most so many busy connections may exceed the quantum, up to {@link #FEW_ALLOWANCE_NANOS}. */
    static final int FEW_CONNECTIONS = 4;

    /** Covers the requests that an ordinary client has in flight, but not hundreds of pipelined calls. */
    static final long FEW_ALLOWANCE_NANOS = 5_000_000;

    /** An overrun is forgiven after so many rounds, so that every waiting connection resumes. */
    static final int SKIPPED_ROUNDS_MAX = 8;

    private static final long QUANTUM_MAX_NANOS = 100_000_000;

    /**
     * The quantum grows to this fraction of a round's uncharged time, so that other work cannot crowd out users. Replicating a write
     * over TLS takes several times its reading time, so a larger fraction would make each round longer than the last.
     */
    private static final int UNCHARGED_DIVISOR = 16;

    private final Map<String, Account> accounts = new HashMap<>();
    private long quantumNanos = QUANTUM_MIN_NANOS;
    private long startNanos;
    private long chargedNanos;
    private String lastUser = "";
    private long userChangedNanos;

    private record Waiter(long readNanos, Runnable resume) {}

    ReadRounds(long nowNanos) {
        startNanos = nowNanos;
    }

    /** Whether no user has a charge or a waiting connection. */
    boolean isIdle() {
        return accounts.isEmpty();
    }

    /** Charges a read, and returns whether the connection has to wait. */
    boolean charge(String user, Object connection, long readNanos) {
        Account account = accountOf(user);
        if (!user.equals(lastUser)) {
            lastUser = user;
            userChangedNanos = startNanos;
        }
        chargedNanos += readNanos;
        account.spentNanos += readNanos;
        account.peakNanos = Math.max(account.peakNanos, readNanos);
        if (account.busy.size() <= FEW_CONNECTIONS) {
            account.busy.add(connection);
        }
        boolean hasAllowance = account.busy.size() <= FEW_CONNECTIONS && account.spentNanos <= FEW_ALLOWANCE_NANOS;
        return !hasAllowance && account.spentNanos > quantumNanos;
    }

    /** Queues a connection. Its next read is estimated by its last one, or by its user's longest recent read if that is longer. */
    void await(String user, long readNanos, Runnable resume) {
        accountOf(user).waiting.add(new Waiter(readNanos, resume));
    }

    /** Starts the next round, and returns the callbacks of the connections that may read in it. */
    List<Runnable> next(long nowNanos) {
        long unchargedNanos = nowNanos - startNanos - chargedNanos;
        long leastNanos = nowNanos - userChangedNanos < SOLE_AFTER_NANOS ? QUANTUM_MIN_NANOS : SOLE_QUANTUM_NANOS;
        quantumNanos = Math.min(QUANTUM_MAX_NANOS, Math.max(leastNanos, unchargedNanos / UNCHARGED_DIVISOR));
        startNanos = nowNanos;
        chargedNanos = 0;
        accounts.values().removeIf(account -> account.waiting.isEmpty());
        List<Runnable> resumed = new ArrayList<>();
        accounts.values().forEach(account -> account.grant(quantumNanos, resumed));
        return resumed;
    }

    private Account accountOf(String user) {
        return accounts.computeIfAbsent(user, first -> new Account());
    }

    /** Lasts until a round ends in which none of the user's connections waits. */
    private static final class Account {
        /** At most one entry for each connection. */
        final Queue<Waiter> waiting = new ArrayDeque<>();

        final Set<Object> busy = new HashSet<>();
        long spentNanos;

        /** The longest recent read. The read that completes a request costs far more than those before it. */
        long peakNanos;

        int skippedRounds;

        void grant(long quantumNanos, List<Runnable> resumed) {
            spentNanos = skippedRounds == SKIPPED_ROUNDS_MAX ? 0 : Math.max(0, spentNanos - quantumNanos);
            skippedRounds = spentNanos < quantumNanos ? 0 : skippedRounds + 1;
            long plannedNanos = spentNanos;
            while (plannedNanos < quantumNanos && !waiting.isEmpty()) {
                Waiter waiter = waiting.remove();
                plannedNanos += Math.max(waiter.readNanos(), peakNanos);
                resumed.add(waiter.resume());
            }
            if (skippedRounds == 0) {
                peakNanos = Math.min(peakNanos, quantumNanos) * 3 / 4;
            }
        }
    }
}
