// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier.internal;

import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.engine.tier.internal.Heartbeats;
import io.tidemark.engine.tier.internal.TierException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Tells from their heartbeats whether other clusters in a location still run. One thread at a time; its calls block. */
final class OtherClusters {
    private static final int SILENT_PERIODS = 3;

    /** Stores round the times of objects. */
    private static final long ROUNDING_MS = 1_000;

    /** By tier id: until when it counts as running without another wait, since a restore sends many requests. */
    private final Map<String, Long> runsUntilMs = new HashMap<>();

    /** Waits for the cluster's next heartbeat, or until its last one is three periods old. */
    boolean isRunning(MarkedStore store, String tierId) throws TierException, InterruptedException {
        runsUntilMs.values().removeIf(untilMs -> untilMs <= MonotonicClock.nowMs());
        if (runsUntilMs.containsKey(tierId)) {
            return true;
        }
        List<String> names = Heartbeats.list(store, tierId);
        if (names.isEmpty()) {
            return false;
        }
        String newest = names.get(names.size() - 1);
        long periodMs = Heartbeats.periodMs(newest);
        long ageMs = store.ageMs(Heartbeats.prefix(tierId) + newest) - ROUNDING_MS;
        long silentMs = MonotonicClock.nowMs() + SILENT_PERIODS * periodMs - ageMs;
        while (MonotonicClock.nowMs() < silentMs) {
            Thread.sleep(Math.max(10, periodMs / 10));
            if (!names.containsAll(Heartbeats.list(store, tierId))) {
                runsUntilMs.put(tierId, MonotonicClock.nowMs() + periodMs);
                return true;
            }
        }
        return false;
    }

    /** Removes the heartbeats of a cluster that has stopped, so that a later one shows that it has run again. */
    void forget(MarkedStore store, String tierId) throws TierException {
        for (String name : Heartbeats.list(store, tierId)) {
            store.delete(Heartbeats.prefix(tierId) + name);
        }
    }
}
