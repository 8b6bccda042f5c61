// SPDX-License-Identifier: Apache-2.0
package io.tidemark.config;

import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One setting of a node, a topic or a client.
 *
 * @param <T> the parsed value
 * @param name Kafka's name where the meaning is the same
 * @param defaultText the default in canonical form; null if the setting is required
 * @param documentation what it does, in one or two sentences
 */
public record Setting<T>(String name, @Nullable String defaultText, ValueType<T> type, String documentation) {
    private static final int SHOWN_CHARS_MAX = 200;
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Z}&&[^ ]]");

    /**
     * Parses user input in any accepted spelling.
     *
     * @throws IllegalArgumentException with one line that names the setting, the value and the reason
     */
    public T parse(String input) {
        return parse(type.canonical(input), input);
    }

    /** Like {@link #parse}, but accepts only the canonical form. */
    public T parseCanonical(String text) {
        return parse(text, text);
    }

    private T parse(String canonical, String input) {
        try {
            return type.parser().apply(canonical);
        } catch (IllegalArgumentException e) {
            String reason = String.valueOf(e.getMessage()).replace(", not \"" + canonical + "\"", "");
            if (mayHoldPassword()) {
                throw new IllegalArgumentException(name + " is invalid: " + reason, e);
            }
            throw new IllegalArgumentException(
                    name + "=" + shown(withoutLogin(input)) + " is invalid: " + shown(withoutLogin(reason))
                            + syntaxHint(input),
                    e);
        }
    }

    private boolean mayHoldPassword() {
        return name.endsWith(".jaas.config");
    }

    /** A URL may hold a password. */
    private static String withoutLogin(String text) {
        int start = text.indexOf("://");
        int end = text.lastIndexOf('@');
        return start < 0 || end < start ? text : text.substring(0, start) + "://[hidden]" + text.substring(end);
    }

    private static String syntaxHint(String input) {
        if (input.startsWith("\"") || input.startsWith("'")) {
            return "; remove the quotes";
        }
        return input.contains(" #") ? "; put the comment on its own line" : "";
    }

    /** Shortens user input for a message, and escapes the characters that a reader could not see. */
    static String shown(String input) {
        String start = input.length() > SHOWN_CHARS_MAX ? input.substring(0, SHOWN_CHARS_MAX) + "..." : input;
        return INVISIBLE
                .matcher(start)
                .replaceAll(match ->
                        String.format(Locale.ROOT, "<U+%04X>", match.group().codePointAt(0)));
    }
}
