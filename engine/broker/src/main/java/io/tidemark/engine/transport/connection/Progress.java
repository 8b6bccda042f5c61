// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

/** Detects a transfer that has stalled or merely trickles. It counts checks, not time, so a pause of this JVM harms no peer. */
public final class Progress {
    private static final int MIN_BYTES = 64 << 10;

    private long markBytes;
    private int idleChecks;

    /** Whether bytes were pending, and fewer than 64 KiB have moved, for more than {@code patience} checks in a row. */
    public boolean isStalled(boolean pending, long movedBytes, int patience) {
        if (!pending || Math.abs(movedBytes - markBytes) >= MIN_BYTES) {
            markBytes = movedBytes;
            idleChecks = 0;
            return false;
        }
        return ++idleChecks > patience;
    }

    /** A transfer has completed. */
    public void reset() {
        idleChecks = 0;
    }
}
