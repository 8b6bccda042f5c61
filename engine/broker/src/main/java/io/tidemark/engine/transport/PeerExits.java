// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.Status;
import io.netty.channel.ConnectTimeoutException;
import java.net.ConnectException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Concludes from the outcomes of probes which peers have exited. The host of an ended process closes its connections and refuses
 * new ones. A firewall may refuse new ones too, but it leaves the open one hanging first. Thread-safe; one entry per broker id.
 */
final class PeerExits {
    private static final long PROBE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private enum Evidence {
        TIMED_OUT,
        REFUSED
    }

    /** Since the peer's last response. */
    private final Map<Integer, Evidence> evidence = new ConcurrentHashMap<>();

    private final Map<Integer, Long> probedNanos = new ConcurrentHashMap<>();
    private final Map<Integer, Long> respondedNanos = new ConcurrentHashMap<>();

    void onResponse(int brokerId, long nowNanos) {
        evidence.remove(brokerId);
        respondedNanos.put(brokerId, nowNanos);
    }

    /** Whether the peer has responded within the time of the last three probes. */
    boolean responds(int brokerId, long nowNanos) {
        Long last = respondedNanos.get(brokerId);
        return last != null && nowNanos - last < 3 * PROBE_INTERVAL_NANOS;
    }

    void onFailure(int brokerId, Status status) {
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED || status.getCause() instanceof ConnectTimeoutException) {
            evidence.put(brokerId, Evidence.TIMED_OUT);
        } else if (status.getCause() instanceof ConnectException) {
            evidence.putIfAbsent(brokerId, Evidence.REFUSED);
        }
    }

    boolean hasExited(int brokerId) {
        return evidence.get(brokerId) == Evidence.REFUSED;
    }

    /** Whether the caller should probe the peer now. */
    boolean takeTurn(int brokerId, long nowNanos) {
        Long last = probedNanos.get(brokerId);
        boolean isDue = last == null || nowNanos - last >= PROBE_INTERVAL_NANOS;
        if (isDue) {
            probedNanos.put(brokerId, nowNanos);
        }
        return isDue;
    }
}
