// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.terminal;

import io.tidemark.text.Durations;
import io.tidemark.text.Times;

/** Reads the value of every option that takes a point in time. */
public final class TimeArgument {
    private TimeArgument() {}

    /**
     * Returns milliseconds since the epoch for an ISO 8601 time, such milliseconds, {@code now}, or a time ago such as {@code -1h}.
     *
     * @throws IllegalArgumentException with a message of the form "must be ..."
     */
    public static long parse(String text, long nowMs) {
        String value = text.strip();
        try {
            if (value.equalsIgnoreCase("now")) {
                return nowMs;
            } else if (value.matches("-\\d.*[A-Za-z]")) {
                return Math.max(0, nowMs - Durations.parseMillis(value.substring(1)));
            }
            return value.matches("\\d{12,13}") ? Long.parseLong(value) : Times.parseEpochMillis(value);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "must be a time such as 2026-01-31T12:00:00Z, a time ago such as -1h, or now, not \"" + text + "\"",
                    e);
        }
    }
}
