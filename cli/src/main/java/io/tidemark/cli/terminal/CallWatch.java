// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.terminal;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Forwards calls to a client, and prints a diagnosis when a call blocks or polls stay empty for too long. Only calls of
 * the creating thread count. Closing the client ends the watch. A blocked call ends in an error, which scripts expect to be the
 * only line, so it is explained on a terminal only.
 */
final class CallWatch implements InvocationHandler {
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long REPEAT_MAX_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long JOIN_MS = 1_000;

    private final Object client;
    private final Terminal terminal;
    private final Supplier<String> diagnosis;
    private final long patienceNanos;
    private final Thread owner = Thread.currentThread();
    private final Thread thread;
    private volatile @Nullable Wait call;
    private volatile @Nullable Wait emptyPolls;
    private volatile boolean closed;
    private String reported = "";

    /** One uninterrupted wait. After its creation only the watching thread uses it. */
    private static final class Wait {
        private final String subject;
        private long dueNanos;
        private long intervalNanos;

        Wait(String subject, long patienceNanos) {
            this.subject = subject;
            this.dueNanos = System.nanoTime() + patienceNanos;
            this.intervalNanos = patienceNanos;
        }
    }

    /** @param diagnosis blocks, and returns what is wrong with the cluster; empty if nothing is */
    CallWatch(Object client, Terminal terminal, Supplier<String> diagnosis, int patienceMs) {
        this.client = client;
        this.terminal = terminal;
        this.diagnosis = diagnosis;
        this.patienceNanos = TimeUnit.MILLISECONDS.toNanos(patienceMs);
        this.thread = new Thread(this::watch, "tidemark-call-watch");
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        if (method.getName().equals("close")) {
            stop();
        }
        if (closed || !Thread.currentThread().equals(owner)) {
            return forward(method, arguments);
        }
        if (method.getName().equals("poll")) {
            return poll(method, arguments);
        }
        call = terminal.isErrInteractive() ? new Wait("the cluster", patienceNanos) : null;
        try {
            return forward(method, arguments);
        } finally {
            call = null;
        }
    }

    private @Nullable Object poll(Method method, Object @Nullable [] arguments) throws Throwable {
        if (emptyPolls == null) {
            emptyPolls = new Wait("records", patienceNanos);
        }
        Object result = forward(method, arguments);
        if (result instanceof List<?> records && !records.isEmpty()) {
            emptyPolls = null;
        }
        return result;
    }

    private @Nullable Object forward(Method method, Object @Nullable [] arguments) throws Throwable {
        try {
            return method.invoke(client, arguments);
        } catch (InvocationTargetException e) {
            throw Objects.requireNonNullElse(e.getCause(), e);
        }
    }

    private void watch() {
        while (!closed) {
            LockSupport.parkNanos(CHECK_NANOS);
            check(() -> call);
            check(() -> emptyPolls);
        }
    }

    private void check(Supplier<@Nullable Wait> current) {
        Wait wait = current.get();
        if (closed || wait == null || System.nanoTime() - wait.dueNanos < 0) {
            return;
        }
        String reason = diagnosis.get();
        if (!closed && wait.equals(current.get()) && !reason.equals(reported)) {
            reported = reason;
            if (!reason.isEmpty()) {
                terminal.news("still waiting for " + wait.subject + ": " + reason);
            }
        }
        // An idle consumer can wait for days, so it must not query the cluster often.
        wait.dueNanos = System.nanoTime() + wait.intervalNanos;
        wait.intervalNanos = Math.min(REPEAT_MAX_NANOS, 2 * wait.intervalNanos);
    }

    private void stop() {
        closed = true;
        thread.interrupt();
        try {
            thread.join(JOIN_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
