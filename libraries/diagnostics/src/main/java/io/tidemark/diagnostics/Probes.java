// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.client.Outcome;
import io.tidemark.client.metadata.Pause;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;

/** Probes nodes concurrently, so that the timeouts of unresponsive nodes do not add up. */
final class Probes {
    private static final int THREADS_MAX = 16;

    private Probes() {}

    /** The nodes for which the blocking probe returns true, in their original order. */
    static <T> List<T> matching(Collection<T> nodes, Predicate<T> probe) {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS_MAX, work -> {
            Thread thread = new Thread(work, "tidemark-probe");
            thread.setDaemon(true);
            return thread;
        });
        try {
            List<Future<Optional<T>>> results = new ArrayList<>();
            for (T node : nodes) {
                results.add(threads.submit(() -> Optional.of(node).filter(probe)));
            }
            List<T> matches = new ArrayList<>();
            for (Future<Optional<T>> result : results) {
                result.get().ifPresent(matches::add);
            }
            return matches;
        } catch (InterruptedException e) {
            throw new Pause("probing the nodes", Outcome.NOT_WRITTEN).interrupted();
        } catch (ExecutionException e) {
            throw new IllegalStateException("failed to probe a node", e);
        } finally {
            threads.shutdownNow();
        }
    }
}
