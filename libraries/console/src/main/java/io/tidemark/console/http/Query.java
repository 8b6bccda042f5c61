// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.http;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** The parameters of a request. An empty parameter counts as absent, and an invalid one throws {@link ApiException}. */
public final class Query {
    private static final int CHARS_MAX = 4_096;

    private final Map<String, String> values = new HashMap<>();

    /** Parses a percent-encoded query string. */
    public Query(String raw) {
        if (raw.length() > CHARS_MAX) {
            throw invalid("the query is longer than " + CHARS_MAX + " characters");
        }
        for (String pair : raw.split("&", -1)) {
            String[] parts = pair.split("=", 2);
            if (parts.length == 2) {
                values.put(parts[0], URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
            }
        }
    }

    /** Empty if absent. */
    public String text(String name) {
        return values.getOrDefault(name, "");
    }

    public boolean has(String name) {
        return !text(name).isEmpty();
    }

    public String required(String name) {
        if (!has(name)) {
            throw invalid("the parameter '" + name + "' is missing");
        }
        return text(name);
    }

    /** A number from 0 to {@code max}; 0 if absent. */
    public long number(String name, long max) {
        long value;
        try {
            value = has(name) ? Long.parseLong(ungrouped(text(name).strip())) : 0;
        } catch (NumberFormatException e) {
            value = -1;
        }
        if (value < 0 || value > max) {
            throw invalid(name + " must be a whole number from 0 to " + max + ", not '" + text(name) + "'");
        }
        return value;
    }

    /** The console prints numbers with commas between thousands. */
    private static String ungrouped(String number) {
        return number.matches("\\d{1,3}(,\\d{3}){1,6}") ? number.replace(",", "") : number;
    }

    /** The constant that the parameter names, ignoring case. */
    public <E extends Enum<E>> E choice(String name, E fallback) {
        Class<E> type = fallback.getDeclaringClass();
        try {
            return has(name) ? Enum.valueOf(type, text(name).toUpperCase(Locale.ROOT)) : fallback;
        } catch (IllegalArgumentException e) {
            throw invalid(name + " must be one of " + Arrays.toString(type.getEnumConstants()));
        }
    }

    /** Whether a name contains the search text {@code q}, ignoring case. */
    public boolean matches(String name) {
        return name.toLowerCase(Locale.ROOT).contains(text("q").toLowerCase(Locale.ROOT));
    }

    private static ApiException invalid(String message) {
        return new ApiException(ApiException.Kind.INVALID, message);
    }
}
