// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class CloseWatchdogTest {
    private final AtomicInteger told = new AtomicInteger();

    @Test
    void aCloseThatHangsIsReportedWithItsStackAndThenInterrupted() {
        AtomicReference<Throwable> reported = new AtomicReference<>();
        CloseWatchdog watchdog = new CloseWatchdog(20, reported::set);
        while (!Thread.currentThread().isInterrupted()) {
            LockSupport.park();
        }
        watchdog.onClosed();

        assertThat(Thread.currentThread().isInterrupted()).isFalse();
        assertThat(reported.get()).hasStackTraceContaining("aCloseThatHangsIsReported");
    }

    @Test
    void closingThatEndsIsNot() {
        CloseWatchdog watchdog = new CloseWatchdog(100, hang -> told.incrementAndGet());
        watchdog.onClosed();
        Await.holdsFor(200, "the watchdog is quiet", () -> told.get() == 0);
        assertThat(told).hasValue(0);
    }
}
