// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.engine.observe.Metric;
import io.tidemark.engine.request.ShareRefusals;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.v1.ShareRefusal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts refusals at a share by limit and user, for the metrics, the log and {@code tidemark doctor}. */
final class RecordedRefusals implements ShareRefusals {
    static final int SERIES_MAX = 256;

    /** Stands for the users beyond {@link #SERIES_MAX}; no user has this name. */
    private static final String OTHERS = "*";

    private static final Logger LOG = LoggerFactory.getLogger(RecordedRefusals.class);
    private static final long RECENT_MS = 600_000;

    private record Key(String limit, String user) {}

    private static final class Series {
        final Counter count;
        long lastMs;

        Series(Counter count) {
            this.count = count;
        }
    }

    private final MeterRegistry registry;
    private final Clock clock;
    private final Map<Key, Series> series = new LinkedHashMap<>();

    RecordedRefusals(MeterRegistry registry, Clock clock) {
        this.registry = registry;
        this.clock = clock;
    }

    @Override
    public synchronized void add(String limit, String user) {
        Key own = new Key(limit, user);
        Key key = series.size() < SERIES_MAX || series.containsKey(own) ? own : new Key(limit, OTHERS);
        Series refused = series.computeIfAbsent(
                key, first -> new Series(Metric.SHARE_REFUSALS.counter(registry, limit, first.user())));
        long nowMs = clock.monotonicMs();
        if (refused.count.count() == 0 || nowMs - refused.lastMs > RECENT_MS) {
            LOG.warn("{}; correct its clients, or give the node more memory", ShareRefusals.message(user, limit));
        }
        refused.count.increment();
        refused.lastMs = nowMs;
    }

    /** The limits and users with a refusal in the last ten minutes. */
    synchronized List<ShareRefusal> recent() {
        long nowMs = clock.monotonicMs();
        return series.entrySet().stream()
                .filter(entry -> nowMs - entry.getValue().lastMs <= RECENT_MS)
                .map(entry -> ShareRefusal.newBuilder()
                        .setLimit(entry.getKey().limit())
                        .setUser(entry.getKey().user())
                        .build())
                .toList();
    }
}
