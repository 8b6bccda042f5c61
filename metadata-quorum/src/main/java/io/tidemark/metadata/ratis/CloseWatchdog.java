// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Runs a callback, on its own thread, if closing does not finish within a time limit. */
final class CloseWatchdog {
    private final CountDownLatch ended = new CountDownLatch(1);

    CloseWatchdog(long limitMs, Runnable onHang) {
        Thread thread = new Thread(
                () -> {
                    try {
                        if (!ended.await(limitMs, TimeUnit.MILLISECONDS)) {
                            onHang.run();
                        }
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                },
                "quorum-close-watchdog");
        thread.setDaemon(true);
        thread.start();
    }

    /** Cancels the watchdog. */
    void onClosed() {
        ended.countDown();
    }
}
