// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload.shares;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The tenant offers 2 MB/s and reads it back. At most a tenth of a second's records are between its producer and its consumer, so
 * its throughput falls as soon as their round trip takes longer.
 */
final class TenantTraffic {
    private static final int RECORD_BYTES = 10_000;
    private static final int RECORDS_PER_SECOND = 200;
    private static final int WINDOW = RECORDS_PER_SECOND / 10;

    private final TenantClients clients;
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private int unread;

    TenantTraffic(TenantClients clients) {
        this.clients = clients;
    }

    /** Returns the records per second that were written and read back. Throws if a write has failed. */
    double run(Duration duration) {
        long startNanos = System.nanoTime();
        int leftOver = unread;
        long sent = 0;
        long read = 0;
        for (long nanos = 0; nanos < duration.toNanos(); nanos = System.nanoTime() - startNanos) {
            for (; unread < WINDOW && sent < nanos / 1e9 * RECORDS_PER_SECOND; sent++, unread++) {
                clients.send(new byte[RECORD_BYTES], failure::set);
            }
            int count = clients.poll();
            unread -= count;
            read += count;
        }
        Throwable failed = failure.getAndSet(null);
        if (failed != null) {
            throw new IllegalStateException("a write of the tenant failed: " + failed, failed);
        }
        return Math.max(0, read - leftOver) * 1e9 / (System.nanoTime() - startNanos);
    }
}
