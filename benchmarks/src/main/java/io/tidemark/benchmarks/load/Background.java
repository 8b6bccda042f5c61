// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;

/** The threads of a load. Closing asks them to stop, waits for them, and throws the first failure. */
final class Background implements AutoCloseable {
    private final List<FutureTask<Boolean>> tasks = new ArrayList<>();
    private volatile boolean isStopped;

    /** Runs until {@link #goesOn} is false. */
    @FunctionalInterface
    interface Task {
        void run() throws Exception;
    }

    /** A task that fails stops the others. */
    void start(Task task) {
        FutureTask<Boolean> running = new FutureTask<>(() -> {
            boolean isDone = false;
            try {
                task.run();
                isDone = true;
            } finally {
                if (!isDone) {
                    isStopped = true;
                }
            }
            return true;
        });
        Thread thread = new Thread(running, "load-" + tasks.size());
        thread.setDaemon(true);
        thread.start();
        tasks.add(running);
    }

    boolean goesOn() {
        return !isStopped;
    }

    /** Waits for a condition that the tasks bring about, and throws at once if one of them fails. */
    void await(String what, Waiting.Attempt condition) throws InterruptedException {
        Waiting.until(what, RunTimes.LIMIT, () -> isStopped || condition.isDone());
        if (isStopped) {
            stop();
        }
    }

    void stop() throws InterruptedException {
        isStopped = true;
        List<FutureTask<Boolean>> ending = List.copyOf(tasks);
        tasks.clear();
        for (FutureTask<Boolean> task : ending) {
            Waiting.forResult(task);
        }
    }

    @Override
    public void close() {
        try {
            stop();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
