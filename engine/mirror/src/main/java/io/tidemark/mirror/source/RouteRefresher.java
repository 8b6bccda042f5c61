// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.source;

import io.tidemark.engine.runtime.NamedThreads;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/** Looks up the leaders of the topics in use on a thread of its own: every second, and sooner on request. Thread-safe. */
public final class RouteRefresher implements AutoCloseable {
    private static final long CHECK_MS = 50;
    private static final long REFRESH_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long UNUSED_NS = TimeUnit.MINUTES.toNanos(5);

    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(new NamedThreads("mirror-routes"));
    private final Map<String, Long> usedAtNs = new ConcurrentHashMap<>();
    private final AtomicBoolean requested = new AtomicBoolean();
    private final Function<Set<String>, SourceRoutes> lookup;
    private volatile SourceRoutes routes = SourceRoutes.NONE;
    private long refreshedNs = System.nanoTime();

    /** Starts the thread. The lookup may block and throw. */
    public RouteRefresher(Function<Set<String>, SourceRoutes> lookup) {
        this.lookup = lookup;
        var unused = thread.scheduleWithFixedDelay(this::refreshIfDue, CHECK_MS, CHECK_MS, TimeUnit.MILLISECONDS);
    }

    /** The latest routes. */
    public SourceRoutes routes() {
        return routes;
    }

    /** The latest routes. The fetch's topics are part of future lookups. */
    public SourceRoutes routesFor(SourceFetch fetch) {
        Long nowNs = System.nanoTime();
        fetch.positions().forEach(position -> usedAtNs.put(position.partition().topic(), nowNs));
        return routes;
    }

    /** Refreshes soon if a read has failed, and returns the reads. */
    public List<SourceRead> observe(List<SourceRead> reads) {
        if (reads.stream().anyMatch(SourceRead.Failed.class::isInstance)) {
            requested.set(true);
        }
        return reads;
    }

    private void refreshIfDue() {
        long nowNs = System.nanoTime();
        if (usedAtNs.isEmpty() || !(requested.getAndSet(false) || nowNs - refreshedNs >= REFRESH_NS)) {
            return;
        }
        refreshedNs = nowNs;
        try {
            routes = lookup.apply(new TreeSet<>(usedAtNs.keySet()));
        } catch (RuntimeException failure) {
            routes = routes.withProblem(Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
        }
        usedAtNs.values().removeIf(usedNs -> nowNs - usedNs > UNUSED_NS);
    }

    @Override
    public void close() {
        thread.shutdownNow();
        try {
            thread.awaitTermination(2, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
