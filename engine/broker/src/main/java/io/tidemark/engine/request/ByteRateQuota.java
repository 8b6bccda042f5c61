// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.memory.Budget;
import io.tidemark.engine.memory.Ledger;
import io.tidemark.engine.quota.ByteAccounts;
import io.tidemark.engine.quota.DelayQueues;
import io.tidemark.engine.runtime.Clock;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.IntConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One broker's produce or fetch quota, shared by all its listeners. Takes no lock for a caller without a quota. Thread-safe. */
public final class ByteRateQuota {
    /** The longest delay of one request, well below the request timeouts of clients. */
    public static final int DELAY_MAX_MS = 2_000;

    private static final Logger LOG = LoggerFactory.getLogger(ByteRateQuota.class);
    private static final int ACCOUNTS_MAX = 4_096;

    private final QuotaAccount.Lookup lookup;
    private final Clock clock;
    private final Executor nextTick;
    private final IntConsumer throttledMs;
    private final ByteAccounts accounts = new ByteAccounts(ACCOUNTS_MAX);
    private final DelayQueues<Runnable> delayed;
    private volatile boolean ticking;

    /**
     * Creates a quota.
     *
     * @param rates a user's bytes per second; 0 if unlimited
     * @param nextTick runs a task a few milliseconds later
     * @param delayedBytes limit on the memory of delayed requests and responses
     * @param throttledMs receives the throttle time that results from each charge
     */
    public ByteRateQuota(
            ToLongFunction<String> rates, Clock clock, Executor nextTick, long delayedBytes, IntConsumer throttledMs) {
        this(clock, nextTick, delayedBytes, throttledMs, caller -> {
            long rate = rates.applyAsLong(caller.principal().name());
            return rate == 0 ? null : new QuotaAccount(caller.principal().name(), rate, false);
        });
    }

    ByteRateQuota(
            Clock clock, Executor nextTick, long delayedBytes, IntConsumer throttledMs, QuotaAccount.Lookup lookup) {
        this.lookup = lookup;
        this.clock = clock;
        this.nextTick = nextTick;
        this.throttledMs = throttledMs;
        this.delayed = new DelayQueues<>(delayedBytes, Ledger.ofJvm().claims(Budget.DELAYED));
    }

    /** Bytes per second; 0 if unlimited, as nodes always are. */
    long rate(RequestContext caller) {
        QuotaAccount account = accountOf(caller);
        return account == null ? 0 : account.rate();
    }

    private @Nullable QuotaAccount accountOf(RequestContext caller) {
        QuotaAccount account = lookup.of(caller);
        return account == null || caller.isLocal() || caller.principal().isNode() ? null : account;
    }

    /** Whether the caller's responses have to pass {@link #runAt}. Some may still wait after its quota was removed. */
    boolean mayDelay(RequestContext caller) {
        return ticking || rate(caller) > 0;
    }

    /** The time until the caller is within its quota, in milliseconds. */
    public int throttleMs(RequestContext caller) {
        return charge(caller, 0);
    }

    /** Charges bytes, or refunds a negative number, and returns {@link #throttleMs}. */
    public int charge(RequestContext caller, long bytes) {
        QuotaAccount account = accountOf(caller);
        if (account == null) {
            return 0;
        }
        int throttleMs;
        synchronized (this) {
            long nowMs = clock.monotonicMs();
            throttleMs = account.invented()
                    ? accounts.chargeInvented(caller.principal().name(), account.name(), account.rate(), bytes, nowMs)
                    : accounts.charge(account.name(), account.rate(), bytes, nowMs);
        }
        if (bytes > 0) {
            throttledMs.accept(throttleMs);
        }
        return throttleMs;
    }

    long nowMs() {
        return clock.monotonicMs();
    }

    /** Runs a task that keeps {@code bytes} alive after the caller's earlier ones. It runs early if memory is short. */
    void runAt(RequestContext caller, long dueMs, long bytes, Runnable task) {
        // A user's throttled client must not delay its other clients. The queues of invented ids would evade the user's
        // limit.
        QuotaAccount account = accountOf(caller);
        String queue = caller.principal() + (account == null || account.invented() ? "" : account.clientPart());
        synchronized (this) {
            if (delayed.offer(queue, task, bytes, dueMs, clock.monotonicMs())) {
                if (!ticking) {
                    ticking = true;
                    nextTick.execute(this::tick);
                }
                return;
            }
        }
        task.run();
    }

    private void tick() {
        List<Runnable> due;
        synchronized (this) {
            due = delayed.takeDue(clock.monotonicMs());
        }
        for (Runnable task : due) {
            try {
                task.run();
            } catch (RuntimeException | OutOfMemoryError failed) {
                LOG.warn("Failed to resume a throttled request", failed);
            }
        }
        synchronized (this) {
            ticking = delayed.afterWork();
            if (ticking) {
                nextTick.execute(this::tick);
            }
        }
    }
}
