// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.text.Times;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeArgumentTest {
    private static final long NOW_MS = Times.parseEpochMillis("2026-01-31T12:00Z");

    @ParameterizedTest
    @CsvSource({
        "now, 2026-01-31T12:00:00Z",
        "-1h30m, 2026-01-31T10:30:00Z",
        "-9999w, 1970-01-01T00:00:00Z",
        "2026-01-30, 2026-01-30T00:00:00Z",
        "1769860800001, 2026-01-31T12:00:00.001Z"
    })
    void readsAbsoluteAndRelativeTimes(String text, String time) {
        assertThat(Times.format(TimeArgument.parse(text, NOW_MS))).isEqualTo(time);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "1h", "+1h", "-6M", "--1h", "1769860800", ""})
    void refusesWhatHasNoClearUnitOrDirection(String text) {
        assertThatThrownBy(() -> TimeArgument.parse(text, NOW_MS)).hasMessageContaining("such as -1h");
    }
}
