// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.observe.Metric;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.SecurityTables;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/** The byte-rate quotas of one broker. Replication and a mirror's imports are exempt. */
public record ClientQuotas(ByteRateQuota produce, ByteRateQuota fetch) {
    private static final long TICK_MS = 10;

    /** Enforces the quota table of the latest image. Uses a timer only while a request is delayed. */
    public static ClientQuotas of(
            Supplier<ClusterImage> image, Clock clock, MemoryLimits limits, EngineMetrics metrics) {
        // The tasks never block, so they run on the JDK's timer thread.
        Executor nextTick = task -> CompletableFuture.delayedExecutor(TICK_MS, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(task);
        long delayedBytes = limits.openRequestBytes() / 4;
        return new ClientQuotas(
                new ByteRateQuota(
                        user -> SecurityTables.producerByteRate(image.get(), user),
                        clock,
                        nextTick,
                        delayedBytes,
                        counter(metrics, "produce")),
                new ByteRateQuota(
                        user -> SecurityTables.consumerByteRate(image.get(), user),
                        clock,
                        nextTick,
                        delayedBytes,
                        counter(metrics, "fetch")));
    }

    /** Limits nobody. */
    public static ClientQuotas none() {
        ByteRateQuota unlimited = new ByteRateQuota(user -> 0, Clock.system(), Runnable::run, 0, throttleMs -> {});
        return new ClientQuotas(unlimited, unlimited);
    }

    private static IntConsumer counter(EngineMetrics metrics, String quota) {
        var seconds = Metric.QUOTA_THROTTLE_TIME.counter(metrics.registry(), quota);
        return throttleMs -> seconds.increment(throttleMs / 1e3);
    }
}
