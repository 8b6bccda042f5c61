// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.memory;

/** A ledger of its own, whose common pool other budgets can take and return. */
public final class FullLedger {
    public static final long HEAP_BYTES = 96L << 20;

    public final Ledger ledger = Ledger.of(HEAP_BYTES);
    private final Account others = ledger.account(Budget.MIRROR, HEAP_BYTES);

    /** Overdraws the pool, so that what is repaid does not become free. */
    public void fill() {
        others.reset(HEAP_BYTES);
    }

    public void drain() {
        others.reset(0);
    }
}
