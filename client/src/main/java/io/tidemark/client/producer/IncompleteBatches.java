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

/** Batches that are not done, for those who wait for them. Thread-safe. */
final class IncompleteBatches {
    /**
     * Without nodes: an entry that was taken out of a chain still leads to the younger one behind it, and one that grew old
     * before it died keeps all that follow, until the collector comes to the old ones.
     */
    private final Set<ProducerBatch> batches = Collections.newSetFromMap(new IdentityHashMap<>());

    private @Nullable TidemarkException firstFailure;

    /** Takes in a new batch, before anything can happen to it. */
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
