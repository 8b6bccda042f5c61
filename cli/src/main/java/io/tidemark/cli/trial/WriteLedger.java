// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.trial;

import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The checksum and acknowledgement time of each record sent to one partition. The topic is new and has one idempotent
 * writer, so a record's index is its offset. Times are milliseconds since the trial began. Thread-safe.
 */
final class WriteLedger {
    private static final int UNACKNOWLEDGED = -1;

    private int[] checksums = new int[256];
    private int[] acknowledgedMs = new int[256];
    private int end;

    /** Returns the offset that the record will have. */
    synchronized int sent(byte[] value) {
        if (end == checksums.length) {
            checksums = Arrays.copyOf(checksums, end + end / 2);
            acknowledgedMs = Arrays.copyOf(acknowledgedMs, checksums.length);
        }
        checksums[end] = checksum(value);
        acknowledgedMs[end] = UNACKNOWLEDGED;
        return end++;
    }

    synchronized void acknowledged(int offset, int timeMs) {
        acknowledgedMs[offset] = timeMs;
    }

    synchronized int end() {
        return end;
    }

    synchronized boolean matches(long offset, byte @Nullable [] value) {
        return offset < end && value != null && checksums[(int) offset] == checksum(value);
    }

    /** How long ago the record was acknowledged; 0 if it was not. */
    synchronized int ageMs(long offset, int nowMs) {
        return offset >= end || acknowledgedMs[(int) offset] == UNACKNOWLEDGED
                ? 0
                : Math.max(0, nowMs - acknowledgedMs[(int) offset]);
    }

    synchronized long acknowledgedFrom(long offset) {
        return Arrays.stream(acknowledgedMs, (int) Math.min(offset, end), end)
                .filter(time -> time != UNACKNOWLEDGED)
                .count();
    }

    /** Forgets the records that a failover left behind. */
    synchronized void truncate(long forkOffset) {
        end = (int) Math.min(end, forkOffset);
    }

    private static int checksum(byte[] value) {
        CRC32C crc = new CRC32C();
        crc.update(value);
        return (int) crc.getValue();
    }
}
