// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Tests whether a store enforces create-if-absent. Some S3-compatible stores ignore the condition, or check it and
 * write in two steps. On those, a second writer overwrites commits instead of being fenced.
 */
public final class CreateProbe {
    /** Where the probe writes. Objects remain there if the process is killed or may not delete them. */
    public static final String PREFIX = "probes/";

    private static final int WRITERS = 6;
    private static final int ROUNDS = 8;

    private CreateProbe() {}

    /** Races writers for a few keys. False proves that the store is unsafe; true can miss a rare race. */
    public static boolean isAtomic(ObjectStore store) {
        ExecutorService writers = Executors.newFixedThreadPool(WRITERS, task -> {
            Thread thread = new Thread(task, "tidemark-store-probe");
            thread.setDaemon(true);
            return thread;
        });
        try {
            for (int round = 0; round < ROUNDS; round++) {
                String key = PREFIX + UUID.randomUUID();
                boolean atomic = hasOneWinner(store, key, writers);
                deleteIfAllowed(store, key);
                if (!atomic) {
                    return false;
                }
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(
                    StoreException.Kind.UNAVAILABLE, "Interrupted while probing " + store.location(), e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        } finally {
            writers.shutdownNow();
        }
    }

    private static boolean hasOneWinner(ObjectStore store, String key, ExecutorService writers)
            throws InterruptedException, ExecutionException {
        CyclicBarrier start = new CyclicBarrier(WRITERS);
        List<Callable<Boolean>> attempts = new ArrayList<>();
        for (int writer = 0; writer < WRITERS; writer++) {
            byte[] content = {(byte) writer};
            attempts.add(() -> {
                start.await();
                return store.createIfAbsent(key, content);
            });
        }
        List<Future<Boolean>> results = writers.invokeAll(attempts);
        List<Byte> winners = new ArrayList<>();
        for (int writer = 0; writer < WRITERS; writer++) {
            if (results.get(writer).get()) {
                winners.add((byte) writer);
            }
        }
        return winners.size() == 1 && Arrays.equals(store.get(key), new byte[] {winners.get(0)});
    }

    private static void deleteIfAllowed(ObjectStore store, String key) {
        try {
            store.delete(key);
        } catch (StoreException e) {
            // Append-only credentials and locked buckets are valid backup targets.
            if (e.kind() != StoreException.Kind.DENIED && e.kind() != StoreException.Kind.LOCKED) {
                throw e;
            }
        }
    }
}
