// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.share;

import io.tidemark.engine.group.share.ShareSettings;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.GroupConfigs;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A node's settings for all share groups.
 *
 * @param deadLetterPrefix what the name of a dead-letter topic must start with
 * @param createsNamedTopics whether a missing dead-letter topic that a group names is created
 * @param hasDefaultTopics whether groups that name no dead-letter topic have the default ones
 * @param groups the configs in force for a group id
 */
public record ShareNodeSettings(
        int maxMembers,
        int maxSessions,
        String deadLetterPrefix,
        boolean createsNamedTopics,
        boolean hasDefaultTopics,
        BiFunction<ClusterImage, String, ShareSettings> groups) {

    /** Reads a group's configs from the metadata. {@code defaults} are the node's explicit settings. */
    public static ShareSettings inForce(
            ClusterImage image, String groupId, Map<String, String> defaults, boolean hasDefaultTopics) {
        GroupConfigs.InForce configs = GroupConfigs.inForce(image, groupId, defaults);
        return new ShareSettings(
                start(configs.text(GroupConfigs.SHARE_AUTO_OFFSET_RESET)),
                configs.text(GroupConfigs.SHARE_ISOLATION_LEVEL).equals("read_committed"),
                configs.number(GroupConfigs.SHARE_RECORD_LOCK_DURATION_MS),
                configs.number(GroupConfigs.SHARE_DELIVERY_COUNT_LIMIT),
                configs.number(GroupConfigs.SHARE_PARTITION_MAX_RECORD_LOCKS),
                configs.flag(GroupConfigs.SHARE_RENEW_ACKNOWLEDGE_ENABLE),
                configs.heartbeatIntervalMs(
                        GroupConfigs.SHARE_HEARTBEAT_INTERVAL_MS, GroupConfigs.SHARE_SESSION_TIMEOUT_MS),
                deadLetters(image, configs, hasDefaultTopics));
    }

    private static ShareSettings.@Nullable DeadLetterTopic deadLetters(
            ClusterImage image, GroupConfigs.InForce configs, boolean hasDefaultTopics) {
        String name = configs.text(GroupConfigs.DEAD_LETTER_TOPIC);
        boolean copies = configs.flag(GroupConfigs.DEAD_LETTER_COPY_RECORD);
        if (!name.isEmpty()) {
            return new ShareSettings.DeadLetterTopic(
                    name,
                    copies,
                    GroupConfigs.authorsOf(image, configs.stored()),
                    !configs.stored().getMirror().isEmpty());
        }
        // An older node would serve the letters to users who cannot read their source.
        boolean isDefault = hasDefaultTopics
                && image.featureLevel() >= FeatureLevel.SAFE_DEFAULTS
                && !configs.stored().containsConfigs(GroupConfigs.DEAD_LETTER_TOPIC.name());
        return isDefault
                ? ShareSettings.DeadLetterTopic.byDefault(
                        copies || !configs.stored().containsConfigs(GroupConfigs.DEAD_LETTER_COPY_RECORD.name()))
                : null;
    }

    private static ShareSettings.Start start(String reset) {
        return switch (reset) {
            case "latest" -> ShareSettings.Start.LATEST;
            case "earliest" -> ShareSettings.Start.EARLIEST;
            default ->
                new ShareSettings.Start(GroupConfigs.resetDurationMs(reset).orElseThrow());
        };
    }
}
