// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.server;

import io.tidemark.engine.runtime.FatalListener;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Halts the process after a node's fatal error. Halting skips the shutdown hooks, so a cleanup runs here first. */
final class FatalExit implements FatalListener {
    private static final Logger LOG = LoggerFactory.getLogger(FatalExit.class);

    /** A hung disk must not keep the failed node alive. */
    private static final Duration CLEANUP_LIMIT = Duration.ofSeconds(10);

    /** The node's threads still run, and can create files in a directory that is being deleted. */
    private static final int CLEANUP_ATTEMPTS = 3;

    private final Runnable cleanup;
    private final Runnable halt;

    FatalExit(Runnable cleanup, Runnable halt) {
        this.cleanup = cleanup;
        this.halt = halt;
    }

    /** Synchronized, so that an error that the cleanup provokes neither ends it early nor hides the first error. */
    @Override
    public synchronized void onFatal(String reason, @Nullable Throwable cause) {
        try {
            LOG.error("Exiting after a fatal error: {}", reason, cause);
            CompletableFuture.runAsync(this::cleanUp, task -> new Thread(task, "fatal-cleanup").start())
                    .orTimeout(CLEANUP_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException failed) {
            LOG.warn("Failed to delete the temporary data: {}", String.valueOf(failed.getCause()));
        } finally {
            halt.run();
        }
    }

    private void cleanUp() {
        for (int attempt = 1; ; attempt++) {
            try {
                cleanup.run();
                return;
            } catch (UncheckedIOException failed) {
                if (attempt == CLEANUP_ATTEMPTS) {
                    throw failed;
                }
            }
        }
    }
}
