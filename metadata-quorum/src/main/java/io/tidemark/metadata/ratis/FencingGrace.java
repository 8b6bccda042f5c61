// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import java.util.HashMap;
import java.util.Map;

/**
 * Decides how long after the end of its lease a silent broker is fenced. Fencing changes all the broker's partitions, so in a cluster
 * that is short of CPU it causes the next silence. The grace is 0 while the cluster is punctual. It grows when this node's controller
 * thread is delayed or a heartbeat is only just in time, and fades afterwards.
 *
 * <p>One instance outlives the terms of its node, because a slow cluster also changes its controller. Single-threaded; it reads no clock.
 */
final class FencingGrace {
    /** With the default lease, a broker is then fenced after 9 s, as in Kafka. */
    private static final int MAX_LEASES = 5;

    private static final int HALF_LIFE_LEASES = 7;
    private static final int GRACE_PER_DELAY = 4;
    private static final int BROKERS_MAX = 10_000;

    private final long leaseMs;
    private final Map<Integer, Long> heardMs = new HashMap<>();
    private double graceMs;
    private long fadedMs;
    private long ranMs;
    private long stallMs;
    private long stallEndMs;

    FencingGrace(long leaseMs, long nowMs) {
        this.leaseMs = leaseMs;
        this.fadedMs = nowMs;
        this.ranMs = nowMs;
    }

    /** The pause between two calls of {@link #onRunning} on a thread that is not delayed. */
    long pulseMs() {
        return Math.max(100, leaseMs / 10);
    }

    /** The controller thread is running. */
    void onRunning(long nowMs) {
        long lateMs = nowMs - ranMs - pulseMs();
        ranMs = nowMs;
        if (lateMs > pulseMs()) {
            if (lateMs > stallMs(nowMs)) {
                stallMs = lateMs;
                stallEndMs = nowMs;
            }
            add(Math.min(lateMs, leaseMs / 2), nowMs);
        }
    }

    /** This node has become the active controller, so earlier heartbeats went elsewhere. */
    void onActive() {
        heardMs.clear();
    }

    /** A silence that outlasted the grace was an outage, which says nothing about the speed of the cluster. */
    void onHeartbeat(int brokerId, long nowMs) {
        if (heardMs.size() >= BROKERS_MAX) {
            heardMs.clear();
        }
        Long lastMs = heardMs.put(brokerId, nowMs);
        long silenceMs = lastMs == null ? 0 : nowMs - lastMs;
        if (silenceMs > leaseMs * 3 / 5 && silenceMs < leaseMs + graceMs(nowMs)) {
            add(leaseMs / GRACE_PER_DELAY, nowMs);
        }
    }

    long graceMs(long nowMs) {
        return Math.max((long) faded(nowMs), stallMs(nowMs));
    }

    /** The heartbeats that arrived during a stall, however long, get a lease's time to be read. */
    private long stallMs(long nowMs) {
        return nowMs - stallEndMs < leaseMs ? stallMs : 0;
    }

    private void add(long delayMs, long nowMs) {
        graceMs = Math.min((double) (MAX_LEASES * leaseMs), faded(nowMs) + (double) (GRACE_PER_DELAY * delayMs));
        fadedMs = nowMs;
    }

    private double faded(long nowMs) {
        return graceMs * Math.pow(0.5, (double) (nowMs - fadedMs) / (double) (HALF_LIFE_LEASES * leaseMs));
    }
}
