// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.memory.Budget;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.observe.Metric;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.v1.Quota;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** The quotas of one broker. Replication and a mirror's imports are exempt. */
public record ClientQuotas(ByteRateQuota produce, ByteRateQuota fetch, RequestTimeQuota requests) {
    private static final long TICK_MS = 10;

    /** Without a limit on request time. */
    public ClientQuotas(ByteRateQuota produce, ByteRateQuota fetch) {
        this(produce, fetch, new RequestTimeQuota(unlimited()));
    }

    /** Enforces the quota tables of the latest image. Uses a timer only while a request is delayed. */
    public static ClientQuotas of(
            Supplier<ClusterImage> image, Clock clock, MemoryLimits limits, EngineMetrics metrics) {
        // The tasks never block, so they run on the JDK's timer thread.
        Executor nextTick = task -> CompletableFuture.delayedExecutor(TICK_MS, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(task);
        BiFunction<ToLongFunction<Quota>, IntConsumer, ByteRateQuota> quota = (rate, throttledMs) -> new ByteRateQuota(
                clock,
                nextTick,
                Budget.DELAYED.ceiling(limits.heapBytes()),
                throttledMs,
                caller -> QuotaAccount.find(image.get(), caller, rate));
        IntConsumer requestDelays = counter(metrics, "request");
        return new ClientQuotas(
                quota.apply(Quota::getProducerByteRate, counter(metrics, "produce")),
                quota.apply(Quota::getConsumerByteRate, counter(metrics, "fetch")),
                new RequestTimeQuota(quota.apply(
                        RequestTimeQuota::nanosPerSecond,
                        debtMs -> requestDelays.accept(Math.min(debtMs, RequestTimeQuota.DELAY_MAX_MS)))));
    }

    /** Quotas without limits. */
    public static ClientQuotas none() {
        return new ClientQuotas(unlimited(), unlimited());
    }

    private static ByteRateQuota unlimited() {
        return new ByteRateQuota(user -> 0, Clock.system(), Runnable::run, 0, throttleMs -> {});
    }

    private static IntConsumer counter(EngineMetrics metrics, String quota) {
        var seconds = Metric.QUOTA_THROTTLE_TIME.counter(metrics.registry(), quota);
        return throttleMs -> seconds.increment(throttleMs / 1e3);
    }
}
