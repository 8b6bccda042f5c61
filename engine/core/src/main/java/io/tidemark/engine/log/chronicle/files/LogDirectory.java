// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.files;

import io.tidemark.engine.log.LogStore.StoredLog;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The name of a log's directory: {@code topic-partition.topicId}, with the topic shortened to fit a file name. */
public final class LogDirectory {
    private static final Pattern TOPIC = Pattern.compile("[a-zA-Z0-9._-]{1,249}");
    private static final Pattern NAME =
            Pattern.compile("(.+)-([0-9]{1,10})\\.([0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12})");
    private static final int TOPIC_CHARS_MAX = 180;
    private static final String DELETED = ".deleted";
    private static final String STRAY = ".stray";

    private LogDirectory() {}

    /**
     * The name of a log's directory.
     *
     * @throws IllegalArgumentException if the topic name or partition number is invalid
     */
    public static String name(String topic, LogIdentity identity) {
        if (!TOPIC.matcher(topic).matches() || topic.equals(".") || topic.equals("..") || identity.partition() < 0) {
            throw new IllegalArgumentException(
                    "invalid topic name or partition number: " + topic + "-" + identity.partition());
        }
        String cut = topic.substring(0, Math.min(topic.length(), TOPIC_CHARS_MAX));
        return cut + "-" + identity.partition() + "." + identity.topicId();
    }

    public static String deletedName(String name) {
        return name + DELETED;
    }

    /** Name of a log that belongs to no topic; never removed by the node itself. */
    public static String strayName(String name) {
        return name + STRAY;
    }

    /** As the other method, for a partition that may have been quarantined before. The copies count from 1. */
    public static String strayName(String name, int copy) {
        return strayName(copy == 1 ? name : name + "." + copy);
    }

    public static boolean isDeleted(String name) {
        return name.endsWith(DELETED);
    }

    /** Like {@link #parse}, but also accepts a quarantined directory. */
    public static @Nullable StoredLog parseAlsoAside(String name) {
        return parse(name.replaceFirst("(\\.\\d+)?\\" + STRAY + "$", ""));
    }

    /** The log a directory holds; null for any other directory. */
    public static @Nullable StoredLog parse(String name) {
        Matcher matcher = NAME.matcher(name);
        if (!matcher.matches()) {
            return null;
        }
        long partition = Long.parseLong(matcher.group(2));
        return partition > Integer.MAX_VALUE
                ? null
                : new StoredLog(matcher.group(1), UUID.fromString(matcher.group(3)), (int) partition);
    }
}
