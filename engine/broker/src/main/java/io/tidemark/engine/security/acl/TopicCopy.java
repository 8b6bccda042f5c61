// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.acl;

import io.tidemark.wire.ReservedNames;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A topic whose name shows that it holds another topic's records. Restores, restore drills, failbacks, undeletions and dead
 * letters create them.
 *
 * @param original the other topic's name, or only its start if {@code shortened}
 * @param scratch whether it is the temporary copy of a drill, which never affects the original
 */
record TopicCopy(String original, boolean shortened, boolean scratch) {
    private static final int NAME_MAX_CHARS = 249;
    private static final String DRILL_PREFIX = "restore-drill.";
    private static final Pattern SUFFIX =
            Pattern.compile("\\.(?:(?:replaced|restoring|undeleted)-\\p{XDigit}{8}|diverged\\.\\d+)$");
    private static final Pattern SHORTENED_DRILL = Pattern.compile("\\.long-\\p{XDigit}{8}$");

    /** The topic whose dead letters go to this one by default; null if there is none. */
    static @Nullable String deadLetterSource(String name) {
        int length = name.length() - ReservedNames.DEAD_LETTER_SUFFIX.length();
        return length > 0 && name.endsWith(ReservedNames.DEAD_LETTER_SUFFIX) ? name.substring(0, length) : null;
    }

    /** Null for the name of an ordinary topic. */
    static @Nullable TopicCopy of(String name) {
        if (name.length() > NAME_MAX_CHARS || name.indexOf('.') < 0) {
            return null;
        }
        boolean longest = name.length() == NAME_MAX_CHARS;
        if (name.startsWith(DRILL_PREFIX) && name.length() > DRILL_PREFIX.length()) {
            String rest = name.substring(DRILL_PREFIX.length());
            String start = longest ? SHORTENED_DRILL.matcher(rest).replaceFirst("") : rest;
            return new TopicCopy(start, !start.equals(rest), true);
        }
        String source = deadLetterSource(name);
        if (source != null) {
            return new TopicCopy(source, false, false);
        }
        Matcher suffix = SUFFIX.matcher(name);
        return suffix.find() && suffix.start() > 0
                ? new TopicCopy(name.substring(0, suffix.start()), longest, false)
                : null;
    }
}
