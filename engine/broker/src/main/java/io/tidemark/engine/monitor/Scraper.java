// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import io.tidemark.engine.observe.Metric;
import io.tidemark.engine.observe.Samples;
import io.tidemark.engine.runtime.NamedThreads;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects samples from sources that may hang, in parallel and within a time limit. A source never runs twice at once, so a
 * stall costs one thread however often the node is scraped. Thread-safe.
 */
public final class Scraper implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Scraper.class);

    private final ExecutorService threads = Executors.newCachedThreadPool(new NamedThreads("tidemark-scrape"));
    private final Map<String, Callable<Optional<Samples>>> sources;
    private final Map<String, Run> running = new HashMap<>();
    private final long limitNs;

    /** Scrapes that join a run share its deadline, so only the first ones wait for a stalled source. */
    private record Run(Future<Optional<Samples>> result, long deadlineNs) {}

    /** Takes the sources by name. A source returns nothing while it does not know its values. */
    public Scraper(Map<String, Callable<Optional<Samples>>> sources, Duration limit) {
        this.sources = Map.copyOf(sources);
        this.limitNs = limit.toNanos();
    }

    /** The samples of the sources that responded in time, and the state of each source. */
    public Samples scrape() {
        Map<String, Run> runs = new TreeMap<>();
        sources.forEach((name, source) -> runs.put(name, start(name, source)));
        Samples all = new Samples();
        runs.forEach((name, run) -> {
            Optional<Samples> samples = await(name, run);
            samples.ifPresent(all::addAll);
            all.add(Metric.SCRAPE_SOURCE_UP, samples.isPresent(), name);
        });
        return all;
    }

    private synchronized Run start(String name, Callable<Optional<Samples>> source) {
        Run run = running.get(name);
        if (run == null) {
            Future<Optional<Samples>> result = threads.submit(() -> {
                try {
                    return source.call();
                } finally {
                    finish(name);
                }
            });
            run = new Run(result, System.nanoTime() + limitNs);
            running.put(name, run);
        }
        return run;
    }

    private synchronized void finish(String name) {
        running.remove(name);
    }

    private static Optional<Samples> await(String name, Run run) {
        try {
            return run.result().get(run.deadlineNs() - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException slow) {
            LOG.debug("Timed out collecting the metrics of source {}", name);
        } catch (ExecutionException failed) {
            LOG.warn("Failed to collect the metrics of source {}: {}", name, failed.getMessage());
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
