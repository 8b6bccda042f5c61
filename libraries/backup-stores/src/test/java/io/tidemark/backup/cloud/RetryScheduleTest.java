// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RetryScheduleTest {
    @Test
    void anOutageIsRetriedForFiveMinutesWithAWarningEveryHalfMinute() {
        RetrySchedule schedule = new RetrySchedule(0);
        long elapsedMs = 0;
        int warnings = 0;
        while (schedule.onFailure(elapsedMs, true)) {
            warnings += schedule.takeWarning(elapsedMs) ? 1 : 0;
            elapsedMs += schedule.takePauseMs();
        }

        assertThat(elapsedMs).isBetween(300_000L, 310_000L);
        assertThat(warnings).isBetween(7, 10);
    }

    @Test
    void aServerThatNeverRespondedOrAChosenLimitEndsTheRetriesEarly() {
        assertThat(attempts(new RetrySchedule(0), false)).isEqualTo(6);
        assertThat(attempts(new RetrySchedule(3), true)).isEqualTo(3);
    }

    private static int attempts(RetrySchedule schedule, boolean responded) {
        int attempts = 1;
        while (schedule.onFailure(0, responded)) {
            attempts++;
        }
        return attempts;
    }
}
