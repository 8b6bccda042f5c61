// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

/** A fetch in flight: its broker, when it was sent by the monotonic and the wall clock, and its memory. */
record Flight(int leader, long sentMs, long sentWallMs, Buffers.Buffer buffer) {
    boolean isSilent(long nowMs) {
        return nowMs - sentMs > Standstill.LIMIT_MS;
    }
}
