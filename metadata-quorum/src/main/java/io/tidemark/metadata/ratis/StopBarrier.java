// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import java.io.IOException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** Keeps a node's background threads from opening its directory or its port once it has stopped. Thread-safe. */
final class StopBarrier {
    private final Lock working = new ReentrantLock();
    private volatile boolean closed;

    /** A step that writes the directory or starts the Raft server. */
    interface Work {
        void run() throws IOException, QuorumStartException;
    }

    /** Does nothing once the barrier is closed. */
    void run(Work work) throws IOException, QuorumStartException {
        working.lock();
        try {
            if (!closed) {
                work.run();
            }
        } finally {
            working.unlock();
        }
    }

    boolean isClosed() {
        return closed;
    }

    /** Waits for the work in progress. An interrupt ends the wait, and stays set. */
    void close() {
        closed = true;
        try {
            working.lockInterruptibly();
            working.unlock();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
