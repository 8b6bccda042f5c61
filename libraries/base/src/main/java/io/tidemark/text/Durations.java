// SPDX-License-Identifier: Apache-2.0
package io.tidemark.text;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses durations such as {@code 500ms}, {@code 7d}, {@code 1.5h} and {@code 1h30m}. */
public final class Durations {
    private static final Pattern PART = Pattern.compile("\\G(\\d{1,19}(?:\\.\\d{1,9})?)\\s*([a-zA-Z]+)\\s*");

    private Durations() {}

    /**
     * Returns milliseconds. A number without a unit is milliseconds and may be negative.
     *
     * @throws IllegalArgumentException with a message of the form "must be ...", to follow the name of the setting
     */
    public static long parseMillis(String text) {
        return parseMillis(text, 1);
    }

    /** Like {@link #parseMillis(String)}, but a number without a unit is multiplied by {@code defaultUnitMs}. */
    public static long parseMillis(String text, long defaultUnitMs) {
        String value = text.strip();
        try {
            Matcher part = PART.matcher(value);
            BigDecimal total = BigDecimal.ZERO;
            while (part.find()) {
                total = total.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unitMs(part.group(2)))));
                if (part.end() == value.length()) {
                    return total.longValueExact();
                }
            }
            return Math.multiplyExact(Long.parseLong(value), defaultUnitMs);
        } catch (NumberFormatException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    "must be a whole number or a duration such as 500ms, 30s, 5m, 12h or 7d, not \"" + text + "\"", e);
        }
    }

    private static long unitMs(String unit) {
        // "6M" may mean months. Read as minutes, such a retention would delete data.
        return switch (unit.equals("M") ? unit : unit.toLowerCase(Locale.ROOT)) {
            case "ms" -> 1;
            case "s", "sec", "second", "seconds" -> 1_000;
            case "m", "min", "minute", "minutes" -> 60_000;
            case "h", "hour", "hours" -> 3_600_000;
            case "d", "day", "days" -> 86_400_000;
            case "w", "week", "weeks" -> 604_800_000;
            default -> throw new NumberFormatException("unknown unit " + unit);
        };
    }
}
