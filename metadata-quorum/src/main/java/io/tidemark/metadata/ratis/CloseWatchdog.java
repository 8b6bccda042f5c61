// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Limits how long the thread that creates it may take to close the Raft server, whose own waits have no limit. At the
 * limit, it reports where that thread waits, and then interrupts it, in case the report does not end the process.
 */
final class CloseWatchdog {
    private final CountDownLatch ended = new CountDownLatch(1);
    private final Thread closer = Thread.currentThread();
    private boolean hasInterrupted;

    /** @param onHang runs on the watchdog's thread, with the stack trace of the closing one */
    CloseWatchdog(long limitMs, Consumer<Throwable> onHang) {
        Thread thread = new Thread(() -> watch(limitMs, onHang), "quorum-close-watchdog");
        thread.setDaemon(true);
        thread.start();
    }

    private void watch(long limitMs, Consumer<Throwable> onHang) {
        try {
            if (!ended.await(limitMs, TimeUnit.MILLISECONDS)) {
                Throwable hang = new TimeoutException(closer.getName() + " is still closing after " + limitMs + " ms");
                hang.setStackTrace(closer.getStackTrace());
                onHang.accept(hang);
                interruptCloser();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void interruptCloser() {
        if (ended.getCount() > 0) {
            hasInterrupted = true;
            closer.interrupt();
        }
    }

    /** Cancels the watchdog and clears its interrupt. Called by the closing thread. */
    synchronized void onClosed() {
        ended.countDown();
        if (hasInterrupted) {
            Thread.interrupted();
        }
    }
}
