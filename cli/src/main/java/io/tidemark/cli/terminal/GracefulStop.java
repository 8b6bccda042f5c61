// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.terminal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** On SIGINT or SIGTERM, asks a task to stop and delays the exit until this is closed, for at most 30 seconds. */
public final class GracefulStop implements AutoCloseable {
    private static final long WAIT_S = 30;

    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private final Thread hook;

    /** Runs {@code stop} on a signal. */
    public GracefulStop(Runnable stop) {
        hook = new Thread(
                () -> {
                    stop.run();
                    closed.completeOnTimeout(false, WAIT_S, TimeUnit.SECONDS).join();
                },
                "stop");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    @Override
    public void close() {
        closed.complete(true);
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down.
        }
    }
}
