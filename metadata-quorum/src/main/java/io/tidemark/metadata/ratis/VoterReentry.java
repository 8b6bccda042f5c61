// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a removed voter be added again without a restart. Ratis permanently closes a removed voter's division, so this
 * class reopens it from disk, without a vote. Any other unexpected close is fatal.
 *
 * <p>A voter that was removed while offline learns of it only from the others, which reject its vote request and ask it
 * to shut down. That notification arrives shortly after the close. Thread-safe; works on its own thread, since it must
 * not block a Ratis thread.
 */
final class VoterReentry {
    private static final Logger LOG = LoggerFactory.getLogger(VoterReentry.class);
    private static final long WORD_MS = 2000;
    private static final long CLOSED_MS = 10_000;
    private static final long PAUSE_MS = 1000;
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final int nodeId;
    private final BooleanSupplier removed;
    private final QuorumDivision division;
    private final StopBarrier barrier;
    private final StopBarrier.Work opening;
    private final FatalHandler fatalHandler;
    private final AtomicBoolean running = new AtomicBoolean();
    private volatile boolean told;

    /**
     * @param removed whether the node is missing from the last voter set that it knows
     * @param opening opens the node's division from disk
     */
    VoterReentry(
            int nodeId,
            QuorumDivision division,
            BooleanSupplier removed,
            StopBarrier barrier,
            StopBarrier.Work opening,
            FatalHandler fatalHandler) {
        this.nodeId = nodeId;
        this.division = division;
        this.removed = removed;
        this.barrier = barrier;
        this.opening = opening;
        this.fatalHandler = fatalHandler;
    }

    /** The division was closed, and not by this node. Any thread; does not block. */
    void onClosed() {
        if (running.compareAndSet(false, true)) {
            Thread thread = new Thread(this::run, "quorum-reentry-" + nodeId);
            thread.setDaemon(true);
            thread.start();
        }
    }

    /** The other voters asked this node to shut down because it is not a voter. Any thread; does not block. */
    void onToldToLeave() {
        told = true;
    }

    private void run() {
        try {
            if (!await(WORD_MS, () -> told || removed.getAsBoolean())) {
                end("the metadata state machine closed unexpectedly", null);
                return;
            }
            LOG.warn("Node {} was removed from the quorum; waiting to be added again", nodeId);
            if (!await(CLOSED_MS, division::isClosed)) {
                end("node " + nodeId + " was removed from the quorum, and closing its Raft server timed out", null);
                return;
            }
            // Pause, so that a node that is repeatedly asked to leave does not spin.
            await(PAUSE_MS, () -> false);
            barrier.run(() -> {
                division.close();
                told = false;
                // From here on it may be closed again.
                running.set(false);
                opening.run();
            });
        } catch (IOException | QuorumStartException | RuntimeException e) {
            end("node " + nodeId + " was removed from the quorum and failed to reopen its Raft server", e);
        }
    }

    private void end(String reason, @Nullable Throwable cause) {
        if (!barrier.isClosed()) {
            fatalHandler.onFatal(reason, cause);
        }
    }

    /** Waits for the condition. Returns false on timeout, and true at once if the node is closed. */
    private boolean await(long limitMs, BooleanSupplier condition) {
        long start = System.nanoTime();
        while (!barrier.isClosed() && !condition.getAsBoolean()) {
            if (System.nanoTime() - start > TimeUnit.MILLISECONDS.toNanos(limitMs)) {
                return false;
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
        return true;
    }
}
