// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import java.util.List;
import java.util.Optional;

/** Recognizes a limit that is written without a unit and is so small that it deletes records almost at once. */
public final class ForgottenUnits {
    private record Limit(
            TopicConfigKey<?> config, long least, long plausible, String effect, String unit, String likelyUnit) {}

    private static final List<Limit> LIMITS = List.of(
            new Limit(TopicConfigs.RETENTION_MS, 0, 60_000, "keep records for only ", "ms", "d"),
            new Limit(TopicConfigs.RETENTION_BYTES, 0, 10_000, "limit a partition to ", "B", "GB"),
            new Limit(TopicConfigs.DELETE_GRACE_MS, 1, 60_000, "keep a deleted topic for only ", "ms", "d"));

    private ForgottenUnits() {}

    /** What a topic config would do with the value as it was typed, worded to follow "this would"; empty if it is plausible. */
    public static Optional<String> effect(String config, String typed) {
        Limit limit = LIMITS.stream()
                .filter(each -> each.config.name().equals(config))
                .findAny()
                .orElse(null);
        if (limit == null || !typed.strip().matches("\\+?\\d{1,9}")) {
            return Optional.empty();
        }
        long value = Long.parseLong(typed.strip());
        if (value < limit.least || value >= limit.plausible) {
            return Optional.empty();
        }
        String advice = value == 0 ? "-1 for no limit" : "a unit, such as " + value + limit.likelyUnit;
        return Optional.of(limit.effect + value + " " + limit.unit + " (write " + advice + ", or " + value + limit.unit
                + " if you mean that)");
    }
}
