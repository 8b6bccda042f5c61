// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import io.tidemark.config.Setting;
import io.tidemark.config.Settings;
import io.tidemark.config.ValueType;
import io.tidemark.engine.request.share.ShareNodeSettings;
import java.util.Map;

/** The settings of share groups that no group can override, with Kafka's names where it has them. */
public final class ShareKeys {
    private final Setting<Long> maxMembers;
    private final Setting<Long> maxSessions;
    private final Setting<String> deadLetterPrefix;
    private final Setting<Boolean> createsDeadLetterTopics;
    private final Setting<Boolean> hasDefaultTopics;

    ShareKeys(Settings all) {
        maxMembers = all.define(
                "group.share.max.size",
                "200",
                ValueType.number(1, 1_000),
                "Maximum number of members of a share group.");
        maxSessions = all.define(
                "group.share.max.share.sessions",
                "2000",
                ValueType.number(1, Integer.MAX_VALUE),
                "Maximum number of share consumers that fetch from this broker.");
        deadLetterPrefix = all.define(
                "errors.deadletterqueue.topic.name.prefix",
                "dlq.",
                ValueType.TEXT,
                "What the dead-letter topic that a share group names must start with; empty allows any name.");
        createsDeadLetterTopics = all.define(
                "errors.deadletterqueue.auto.create.topics.enable",
                "false",
                ValueType.BOOLEAN,
                "Whether a missing dead-letter topic that a share group names is created, if the user who named it may create it.");
        hasDefaultTopics = all.define(
                "errors.deadletterqueue.default.topic.enable",
                "true",
                ValueType.BOOLEAN,
                "Whether a share group that names no dead-letter topic keeps rejected and exhausted records in TOPIC.share-dlq."
                        + " With false it drops them, as in Kafka.");
    }

    public ShareNodeSettings settings(NodeValues config) {
        Map<String, String> defaults = ConfigKey.GROUP_CONFIGS.values(config);
        boolean keepsLetters = config.get(hasDefaultTopics);
        return new ShareNodeSettings(
                (int) config.number(maxMembers),
                (int) config.number(maxSessions),
                config.get(deadLetterPrefix),
                config.get(createsDeadLetterTopics),
                keepsLetters,
                (image, groupId) -> ShareNodeSettings.inForce(image, groupId, defaults, keepsLetters));
    }
}
