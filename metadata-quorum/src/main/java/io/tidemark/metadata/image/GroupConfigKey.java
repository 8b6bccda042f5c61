// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import io.tidemark.config.Setting;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One config of a group. Every voter checks a value against {@code setting}, so a change to that needs a feature level.
 *
 * @param nodeDefault the node setting that replaces the built-in default; null if there is none
 * @param bounds the narrower range that a node allows; null if there is none
 */
public record GroupConfigKey(
        Setting<?> setting,
        Type type,
        Use use,
        @Nullable String nodeDefault,
        @Nullable Bounds bounds) {
    /** Kafka's type of a config. */
    public enum Type {
        INT,
        LONG,
        BOOLEAN,
        STRING,
        LIST
    }

    /** Whether a config changes anything here. */
    public enum Use {
        EFFECTIVE,
        /** Stored for Kafka's tools. */
        IGNORED,
        /** Like {@link #IGNORED}, and Kafka lists it only when it is set. */
        UNLISTED
    }

    /** The node settings that limit a config, with their defaults. */
    public record Bounds(String minName, long min, String maxName, long max) {}

    public String name() {
        return setting.name();
    }

    /** The value for a group that does not set it. */
    public String defaultOn(Map<String, String> nodeSettings) {
        String builtIn = Objects.requireNonNullElse(setting.defaultText(), "");
        return nodeDefault == null ? builtIn : nodeSettings.getOrDefault(nodeDefault, builtIn);
    }

    /** Why no node accepts a canonical value; null if it is valid. */
    public @Nullable String problem(String value) {
        try {
            setting.parseCanonical(value);
            return null;
        } catch (IllegalArgumentException invalid) {
            return invalid.getMessage();
        }
    }

    /** Why a node with these settings refuses a canonical value; null if it accepts it. Its own default is always accepted. */
    public @Nullable String problem(String value, Map<String, String> nodeSettings) {
        String problem = problem(value);
        if (problem != null || bounds == null) {
            return problem;
        }
        long usual = Long.parseLong(defaultOn(nodeSettings));
        long min = Math.min(usual, number(nodeSettings.get(bounds.minName), bounds.min));
        long max = Math.max(usual, number(nodeSettings.get(bounds.maxName), bounds.max));
        long number = Long.parseLong(value);
        return number >= min && number <= max
                ? null
                : name() + " must be in the range " + min + " to " + max + " inclusive; the broker settings "
                        + bounds.minName + " and " + bounds.maxName + " set that range";
    }

    private static long number(@Nullable String text, long otherwise) {
        return text == null ? otherwise : Long.parseLong(text);
    }
}
