// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import io.tidemark.backup.catalog.TopicSettings;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The cluster's rules for topic names, so that a plan fails before the first topic is created. */
public final class TopicNames {
    private static final int LENGTH_MAX = 249;
    private static final int TAG_LENGTH = 8;
    private static final Pattern VALID = Pattern.compile("(?!\\.{1,2}$)[a-zA-Z0-9._-]{1," + LENGTH_MAX + "}");
    private static final Pattern DIVERGED = Pattern.compile("(.+)\\.diverged\\.\\d+");

    private TopicNames() {}

    /** Whether a restore has put another topic in this one's place. */
    static boolean isReplaced(String name, UUID id) {
        return name.endsWith(replaced("", id));
    }

    /** The name under which a read-only topic's records were written, if a failback or a resync has set them aside. */
    static Optional<String> divergedFrom(TopicSettings settings) {
        Matcher name = DIVERGED.matcher(settings.name());
        return settings.readOnly() != null && name.matches() ? Optional.of(name.group(1)) : Optional.empty();
    }

    static boolean isValid(String name) {
        return VALID.matcher(name).matches();
    }

    /** Two topics cannot exist together if their keys are equal. */
    static String collisionKey(String name) {
        return name.replace('.', '_');
    }

    /** The name to which a restore renames the topic that it replaces. */
    public static String replaced(String name, UUID id) {
        return tagged(name, "replaced", id);
    }

    /** Such as {@code orders.replaced-1a2b3c4d}, shortening the name if necessary. */
    static String tagged(String name, String label, UUID id) {
        String suffix = "." + label + "-" + id.toString().substring(0, TAG_LENGTH);
        return name.substring(0, Math.min(name.length(), LENGTH_MAX - suffix.length())) + suffix;
    }

    /** A topic name or group id with a prefix, shortened if necessary. */
    static String prefixed(String prefix, String name) {
        String full = prefix + name;
        return prefix.isEmpty() || full.length() <= LENGTH_MAX ? full : tagged(full, "long", digest(name));
    }

    static UUID digest(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
    }
}
