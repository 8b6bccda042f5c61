// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StartCauseTest {
    private final StartCause cause = new StartCause();
    private long nowMs;

    /** Returns the requested start after a read. */
    private long read(long afterMs, long startOffset, boolean isOff) {
        nowMs += afterMs;
        if (cause.needsCheck(startOffset, nowMs)) {
            cause.onChecked(startOffset, isOff, nowMs);
        }
        return cause.requestedOffset();
    }

    @Test
    void theDropIsKeptEvenIfItComesLateAndLaterRetentionIsFollowed() {
        assertThat(read(0, 5, false)).isEqualTo(5);
        assertThat(read(100, 6, true)).isEqualTo(5);
        assertThat(read(100, 50, true)).isEqualTo(5);
        assertThat(read(StartCause.SETTLE_MS, 50, true)).isEqualTo(5);
        assertThat(read(100, 60, true)).isEqualTo(60);
    }

    @Test
    void tieringThatWasOnAgainOrMayHaveBeenCanDropRecordsAgain() {
        assertThat(read(0, 50, true)).isZero();
        assertThat(read(StartCause.SETTLE_MS, 50, true)).isZero();
        assertThat(read(StartCause.SETTLE_MS, 50, false)).isZero();
        assertThat(read(100, 70, true)).isZero();
        assertThat(read(StartCause.SETTLE_MS, 70, true)).isZero();
        assertThat(read(StartCause.UNWATCHED_MS + 1, 90, true)).isZero();
    }
}
