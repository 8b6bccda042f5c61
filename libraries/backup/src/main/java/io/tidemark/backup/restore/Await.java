// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import io.tidemark.backup.catalog.BackupException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** Waits for work that has its own deadline, and rethrows its failure unwrapped. */
final class Await {
    private Await() {}

    static <T> T result(Future<T> future) {
        try {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            return future.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BackupException(BackupException.Kind.INTERRUPTED, "The restore was interrupted.", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        }
    }
}
