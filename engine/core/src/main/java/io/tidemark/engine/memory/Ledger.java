// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.memory;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;

/**
 * The common pool, which bounds the budgets together because their ceilings exceed the heap. An account is guaranteed a sixteenth
 * of its ceiling and borrows the rest here. Nothing ever waits for this pool, so budgets cannot deadlock each other.
 *
 * <p>An account borrows before it has used up its guarantee. When the pool runs out, each account therefore still has a part
 * free, which the fair shares keep for small users. Usage that could not be refused overdraws the pool.
 *
 * <p>Thread-safe. Accounts borrow in steps, so most requests only read the shared counters.
 */
public final class Ledger {
    private static final int GUARANTEE_FRACTION = 16;
    private static final int GUARANTEE_MIN_UNITS = 16;
    private static final int STEPS_PER_GUARANTEE = 4;
    /** What does not shrink with the heap weighs more in a small one. */
    private static final long FIXED_BYTES = 6 << 20;

    private static final Ledger JVM = new Ledger(Runtime.getRuntime().maxMemory());

    private final long heapBytes;
    private final long capacityBytes;
    private final AtomicLong lentBytes = new AtomicLong();
    private final AtomicLong stateBytes = new AtomicLong();
    private final Set<Loan> loans = ConcurrentHashMap.newKeySet();
    private final ReferenceQueue<Claim> collected = new ReferenceQueue<>();

    private Ledger(long heapBytes) {
        this.heapBytes = heapBytes;
        this.capacityBytes = Math.max(heapBytes / 4, heapBytes / 16 * 5 - FIXED_BYTES);
    }

    /** The ledger of this process. Its nodes share it, as they share the heap. */
    public static Ledger ofJvm() {
        return JVM;
    }

    /** The ledger of this process if that has such a heap, and otherwise a new one. */
    public static Ledger of(long heapBytes) {
        return heapBytes == JVM.heapBytes ? JVM : new Ledger(heapBytes);
    }

    /** The size of the common pool. */
    public long capacityBytes() {
        return capacityBytes;
    }

    /** The part that stored state may borrow. The rest keeps a node usable whose state is full. */
    long stateCapacityBytes() {
        return capacityBytes / 5 * 4;
    }

    /** What the accounts have borrowed. It can exceed the capacity. */
    public long usedBytes() {
        repayCollected();
        return lentBytes.get();
    }

    /** Whether so little is left for a budget that the common pool is the likely cause of a refusal. */
    public boolean isShort(Budget budget) {
        return freeBytes(budget) < capacityBytes / 8;
    }

    /** The ceiling of a budget that depends only on the heap. */
    public long ceiling(Budget budget) {
        return budget.ceiling(heapBytes);
    }

    /** A new account. */
    public Account account(Budget budget, long ceiling) {
        return new Account(ceiling, claims(budget));
    }

    /**
     * Makes a claim for a ceiling. A claim takes an account's usage, borrows or repays accordingly, and returns the account's
     * capacity. It has a standard type so that supported classes can accept it.
     */
    public LongFunction<LongUnaryOperator> claims(Budget budget) {
        return budget.source == Budget.Source.RESERVED ? Account.ALONE : ceiling -> new Claim(budget, ceiling);
    }

    /** The units that an account with this ceiling can always use, unless its budget is reserved in full. */
    static long guarantee(long ceiling) {
        return Math.max(ceiling / GUARANTEE_FRACTION, Math.min(ceiling, GUARANTEE_MIN_UNITS));
    }

    private long freeBytes(Budget budget) {
        long free = capacityBytes - lentBytes.get();
        return budget.source == Budget.Source.STATE ? Math.min(free, stateCapacityBytes() - stateBytes.get()) : free;
    }

    /** A node that stops in a living process may leave accounts behind. Their memory is free once they are collected. */
    private void repayCollected() {
        for (Reference<?> gone = collected.poll(); gone != null; gone = collected.poll()) {
            Loan loan = (Loan) gone;
            loans.remove(loan);
            loan.set(0);
        }
    }

    private final class Loan extends WeakReference<Claim> {
        final Budget budget;
        volatile long units;

        Loan(Claim claim, Budget budget) {
            super(claim, collected);
            this.budget = budget;
        }

        synchronized void set(long newUnits) {
            long changeBytes = (newUnits - units) * budget.unitBytes();
            units = newUnits;
            lentBytes.addAndGet(changeBytes);
            if (budget.source == Budget.Source.STATE) {
                stateBytes.addAndGet(changeBytes);
            }
        }
    }

    private final class Claim implements LongUnaryOperator {
        private final long ceiling;
        private final long guarantee;
        private final long step;
        private final Loan loan;

        Claim(Budget budget, long ceiling) {
            this.ceiling = ceiling;
            this.guarantee = guarantee(ceiling);
            this.step = Math.max(1, guarantee / STEPS_PER_GUARANTEE);
            this.loan = new Loan(this, budget);
            repayCollected();
            loans.add(loan);
        }

        @Override
        public long applyAsLong(long used) {
            long borrowed = loan.units;
            long available = borrowed + Math.max(0, freeBytes(loan.budget)) / loan.budget.unitBytes();
            // The first step comes from the guarantee, so a lightly loaded account never borrows.
            long wanted = Math.min(Math.max(0, used - 1) / step * step, ceiling - guarantee);
            long due = Math.max(Math.min(wanted, available), used - guarantee);
            // Keeping a spare step stops usage that hovers at a boundary from borrowing and repaying for each request.
            if (due > borrowed || due < borrowed - step || (used == 0 && borrowed > 0)) {
                loan.set(due);
            }
            long capacity = guarantee + Math.max(available, due);
            if (capacity < ceiling) {
                repayCollected();
            }
            return Math.min(ceiling, capacity);
        }
    }
}
