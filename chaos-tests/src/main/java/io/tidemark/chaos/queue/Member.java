// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.queue;

import io.tidemark.v1.ShareAcknowledgeType;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A worker of the queue. It reconnects every few seconds, so that sessions keep opening and closing. */
abstract class Member {
    final String name;
    final Random random;

    /** Read only after {@link #run} has returned. */
    final List<Delivery> deliveries = new ArrayList<>();

    private volatile boolean isCalm;
    private volatile boolean isStopping;
    private long lifeEndNanos;

    Member(String name, long seed) {
        this.name = name;
        this.random = new Random(seed);
    }

    /** Connects, works while {@link #isAlive}, and disconnects. */
    abstract void live() throws InterruptedException;

    final void run() throws InterruptedException {
        while (!isStopping) {
            lifeEndNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(2_000 + random.nextInt(10_000));
            live();
            work();
        }
    }

    final boolean isAlive() {
        return !isStopping && System.nanoTime() < lifeEndNanos;
    }

    /** From now on it accepts every record. */
    final void calm() {
        isCalm = true;
    }

    final void stop() {
        isStopping = true;
    }

    final boolean misbehaves(double chance) {
        return !isCalm && random.nextDouble() < chance;
    }

    final ShareAcknowledgeType verdict() {
        if (misbehaves(0.15)) {
            return ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_RELEASE;
        }
        return misbehaves(0.02)
                ? ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_REJECT
                : ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_ACCEPT;
    }

    /** Holds the records for a while, and sometimes until their locks have expired. */
    final void work() {
        long ms = misbehaves(0.005) ? QueueWorkload.LOCK_MS + 200 : 20 + random.nextInt(100);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ms));
    }
}
