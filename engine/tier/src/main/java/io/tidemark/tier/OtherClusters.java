// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier;

import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.engine.tier.Heartbeat;
import io.tidemark.engine.tier.TierException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/** Tells from their heartbeats whether other clusters in a location still run. One thread at a time; its calls block. */
final class OtherClusters {
    private static final int SILENT_PERIODS = 3;

    /** Stores round the times of objects. */
    private static final long ROUNDING_MS = 1_000;

    /** By tier id: until when it counts as running without another wait, since a restore sends many requests. */
    private final Map<String, Long> runsUntilMs = new HashMap<>();

    /** By tier id: the heartbeat that no other has followed in time. */
    private final Map<String, Heartbeat> silent = new HashMap<>();

    /** Calls the cluster, and waits for the heartbeat after the given one until it is three periods late. */
    boolean isRunning(MarkedStore store, String tierId, Heartbeat last) throws TierException, InterruptedException {
        runsUntilMs.values().removeIf(untilMs -> untilMs <= MonotonicClock.nowMs());
        if (runsUntilMs.containsKey(tierId) || last.equals(silent.get(tierId))) {
            return runsUntilMs.containsKey(tierId);
        }
        String call = Heartbeat.callKey(tierId);
        store.replace(call, UUID.randomUUID().toString().getBytes(StandardCharsets.UTF_8));
        long calledMs = MonotonicClock.nowMs();
        long ageMs = store.msBetween(Heartbeat.key(tierId), call) - ROUNDING_MS;
        long dueInMs = Math.min(last.periodMs(), last.intervalMs() - ageMs);
        long silentMs = calledMs + dueInMs + (SILENT_PERIODS - 1) * last.periodMs();
        while (true) {
            boolean isLate = MonotonicClock.nowMs() >= silentMs;
            if (!last.equals(Heartbeat.read(store, tierId))) {
                runsUntilMs.put(tierId, MonotonicClock.nowMs() + last.periodMs());
                return true;
            }
            if (isLate) {
                silent.put(tierId, last);
                return false;
            }
            Thread.sleep(Math.max(10, last.periodMs() / 20));
        }
    }
}
