// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.internal.share;

import io.tidemark.engine.group.internal.share.ShareSettings;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.internal.GroupConfigs;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * A node's settings for all share groups.
 *
 * @param deadLetterPrefix what the name of a dead-letter topic must start with
 * @param groups the configs in force for a group id
 */
public record ShareNodeSettings(
        int maxMembers,
        int maxSessions,
        String deadLetterPrefix,
        BiFunction<ClusterImage, String, ShareSettings> groups) {

    /** Reads a group's configs from the metadata. {@code defaults} are the node's explicit settings. */
    public static ShareSettings inForce(ClusterImage image, String groupId, Map<String, String> defaults) {
        GroupConfigs.InForce configs = GroupConfigs.inForce(image, groupId, defaults);
        String deadLetterTopic = configs.text(GroupConfigs.DEAD_LETTER_TOPIC);
        return new ShareSettings(
                start(configs.text(GroupConfigs.SHARE_AUTO_OFFSET_RESET)),
                configs.text(GroupConfigs.SHARE_ISOLATION_LEVEL).equals("read_committed"),
                configs.number(GroupConfigs.SHARE_RECORD_LOCK_DURATION_MS),
                configs.number(GroupConfigs.SHARE_DELIVERY_COUNT_LIMIT),
                configs.number(GroupConfigs.SHARE_PARTITION_MAX_RECORD_LOCKS),
                configs.flag(GroupConfigs.SHARE_RENEW_ACKNOWLEDGE_ENABLE),
                configs.heartbeatIntervalMs(
                        GroupConfigs.SHARE_HEARTBEAT_INTERVAL_MS, GroupConfigs.SHARE_SESSION_TIMEOUT_MS),
                deadLetterTopic.isEmpty()
                        ? null
                        : new ShareSettings.DeadLetterTopic(
                                deadLetterTopic,
                                configs.flag(GroupConfigs.DEAD_LETTER_COPY_RECORD),
                                GroupConfigs.authorsOf(image, configs.stored()),
                                !configs.stored().getMirror().isEmpty()));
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
