// SPDX-License-Identifier: Apache-2.0
package io.tidemark.text;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats points in time in the usual ISO 8601 and RFC 3339 forms. */
public final class Times {
    private static final Pattern FORM = Pattern.compile(
            "(\\d{4}-\\d\\d-\\d\\d)(?:[T ]([\\d:.,]+) ?(?:Z|UTC|GMT|([+-][\\d:]+))?)?", Pattern.CASE_INSENSITIVE);
    private static final Pattern BASIC = Pattern.compile("^(\\d{4})(\\d\\d)(\\d\\d)[Tt](\\d\\d)(\\d\\d)(\\d\\d)");

    private Times() {}

    /** Formats milliseconds since the epoch in ISO 8601, in UTC. */
    public static String format(long epochMs) {
        return Instant.ofEpochMilli(epochMs).toString();
    }

    /**
     * Returns milliseconds since the epoch. A time without an offset is UTC, and a date alone is midnight UTC.
     *
     * @throws IllegalArgumentException with a message of the form "must be ...", to follow the name of the setting
     */
    public static long parseEpochMillis(String text) {
        Matcher form = FORM.matcher(BASIC.matcher(text.strip()).replaceFirst("$1-$2-$3T$4:$5:$6"));
        try {
            if (!form.matches()) {
                return Instant.parse(text.strip()).toEpochMilli();
            }
            String time = form.group(2) == null ? "00:00" : form.group(2).replace(',', '.');
            String seconds = time.length() == "00:00".length() ? ":00" : "";
            ZoneOffset offset = form.group(3) == null ? ZoneOffset.UTC : ZoneOffset.of(form.group(3));
            return Instant.parse(form.group(1) + "T" + time + seconds + offset).toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    "must be a time such as 2026-01-31T12:00:00Z or a date such as 2026-01-31, not \"" + text + "\"",
                    e);
        }
    }
}
