// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.v1.ErrorCode;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The incomplete batches, for threads that wait for them. Thread-safe. */
final class IncompleteBatches {
    /**
     * Not a linked structure: a removed node still points to its successor, so a dead node in the old generation would
     * retain all later ones until that generation is collected.
     */
    private final Set<ProducerBatch> batches = Collections.newSetFromMap(new IdentityHashMap<>());

    private @Nullable TidemarkException firstFailure;

    /** Registers a new batch, before it can complete. */
    synchronized void add(ProducerBatch batch) {
        batches.add(batch);
    }

    synchronized void remove(ProducerBatch batch) {
        batches.remove(batch);
    }

    /** A record has failed. Call it before its batch is done, so that {@link #awaitAll} cannot miss it. */
    synchronized void onFailure(TidemarkException failure) {
        if (firstFailure == null) {
            firstFailure = failure;
        }
    }

    /** The first failure since {@link #clearFailure}. */
    synchronized @Nullable TidemarkException firstFailure() {
        return firstFailure;
    }

    synchronized void clearFailure() {
        firstFailure = null;
    }

    /** Waits until every current batch is done; false if the deadline comes first. */
    boolean awaitAll(long deadlineMs) {
        try {
            CompletableFuture.allOf(all()).get(deadlineMs - MonotonicClock.nowMs(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException expected) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TidemarkException(
                    ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT, "interrupted while waiting for writes", Outcome.UNKNOWN);
        } catch (ExecutionException e) {
            throw new IllegalStateException("the end of a batch is never a failure", e);
        }
    }

    private synchronized CompletableFuture<?>[] all() {
        return batches.stream().map(ProducerBatch::done).toArray(CompletableFuture[]::new);
    }
}
