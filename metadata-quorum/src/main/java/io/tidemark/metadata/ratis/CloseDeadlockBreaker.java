// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ConcurrentUtils;
import org.apache.ratis.util.LifeCycle;

/**
 * Works around a deadlock in Ratis 3.3.0. A removed leader closes its division while it holds the division's monitor, and
 * finally waits up to a day for the request executors to terminate. A request that has reached an executor by then needs
 * the same monitor.
 *
 * <p>This class interrupts that wait. Ratis then completes the close, and the pending requests fail. An earlier interrupt
 * could abort the log's last write, and Ratis has no callback in between, so the wait is identified by its stack trace.
 */
final class CloseDeadlockBreaker {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private CloseDeadlockBreaker() {}

    /** Watches a closing division on a new thread until it is closed. */
    static void watch(RaftServer.Division division) {
        Thread thread = new Thread(() -> run(division), "quorum-deadlock-breaker");
        thread.setDaemon(true);
        thread.start();
    }

    private static void run(RaftServer.Division division) {
        ThreadGroup group = division.getThreadGroup();
        while (division.getInfo().getLifeCycleState() == LifeCycle.State.CLOSING) {
            Thread[] threads = new Thread[group.activeCount()];
            Arrays.stream(threads, 0, group.enumerate(threads))
                    .filter(thread -> awaitsExecutorOf(division, thread.getStackTrace()))
                    .forEach(Thread::interrupt);
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private static boolean awaitsExecutorOf(RaftServer.Division division, StackTraceElement[] stack) {
        for (int i = 0; i + 1 < stack.length; i++) {
            if (stack[i].getClassName().equals(ConcurrentUtils.class.getName())
                    && stack[i].getMethodName().equals("shutdownAndWait")
                    && stack[i + 1].getClassName().equals(division.getClass().getName())) {
                return true;
            }
        }
        return false;
    }
}
