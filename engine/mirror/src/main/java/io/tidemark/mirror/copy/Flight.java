// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

/**
 * A fetch in flight: its broker, when it was sent by the monotonic and the wall clock, and its memory.
 *
 * @param extraWaitMs how much longer than usual the source was asked to wait for records
 */
record Flight(int leader, long sentMs, long sentWallMs, Buffers.Buffer buffer, int extraWaitMs) {
    long silentMs(long nowMs) {
        return nowMs - sentMs - extraWaitMs;
    }

    boolean isSilent(long nowMs) {
        return silentMs(nowMs) > Standstill.LIMIT_MS;
    }
}
