// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import io.netty.channel.Channel;
import io.tidemark.engine.memory.MemoryPool;

/**
 * One connection's claim on the memory for partly received requests. It reserves the declared size of every message that has
 * begun, so an admitted message can always complete. Without that much, it moves the bytes already read to a second pool and
 * stops reading until its turn. It holds nothing of the first pool meanwhile, so connections cannot deadlock.
 */
final class ReceiveBudget {
    private final Channel connection;
    private final MemoryPool pool;
    private final MemoryPool.Lease reserved;
    private final MemoryPool.Lease parked;
    private final Runnable granted;
    private long reservedBytes;
    private long awaitedBytes;

    /** @param granted called on any thread; must cause a call of {@link #adjust} on the connection's thread */
    ReceiveBudget(MemoryPool pool, MemoryPool pausedPool, Channel connection, Runnable granted) {
        String peer = String.valueOf(connection.remoteAddress());
        this.connection = connection;
        this.pool = pool;
        this.reserved = pool.lease(peer);
        this.parked = pausedPool.lease(peer);
        this.granted = granted;
    }

    /** Whether the connection must not be read. */
    boolean isPaused() {
        return awaitedBytes > 0;
    }

    /** Whether a large request would have to wait. */
    boolean wouldWait() {
        return reservedBytes == 0 && pool.isExhausted();
    }

    /** Whether other connections wait for this memory. */
    boolean isContended() {
        return pool.isExhausted();
    }

    /**
     * Adapts the claim to the connection's streams.
     *
     * @param turnOver whether waiting connections should go first now
     * @return false if there is no memory even to pause, so that a stream must be refused
     */
    boolean adjust(long neededBytes, long bufferedBytes, boolean turnOver) {
        if (isPaused()) {
            if (neededBytes > 0 && neededBytes <= awaitedBytes && reserved.bytes() == 0) {
                // TLS delivers one read as several records, and the later ones arrive after the pause.
                return park(bufferedBytes);
            }
        } else if (neededBytes == reservedBytes && (neededBytes == 0 || !turnOver)) {
            return true;
        }
        reserved.chargeTo(ConnectionShares.userOf(connection));
        if (neededBytes > 0 && turnOver && pool.isExhausted() && pause(neededBytes, bufferedBytes)) {
            return true;
        }
        if (!reserved.tryHold(neededBytes)) {
            return pause(neededBytes, bufferedBytes);
        }
        reserved.shrinkTo(neededBytes);
        reservedBytes = neededBytes;
        if (isPaused()) {
            awaitedBytes = 0;
            parked.release();
        }
        return true;
    }

    private boolean pause(long neededBytes, long bufferedBytes) {
        if (!park(bufferedBytes)) {
            return false;
        }
        reservedBytes = 0;
        awaitedBytes = neededBytes;
        reserved.await(neededBytes, granted);
        return true;
    }

    private boolean park(long bufferedBytes) {
        parked.chargeTo(ConnectionShares.userOf(connection));
        boolean held = parked.tryHold(bufferedBytes);
        if (!held) {
            ConnectionShares.onRefused(connection, parked, "memory for receiving requests");
        }
        return held;
    }

    void close() {
        adjust(0, 0, false);
    }
}
