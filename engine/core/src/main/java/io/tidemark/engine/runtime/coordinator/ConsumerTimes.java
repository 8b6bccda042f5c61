// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import io.tidemark.engine.group.GroupSettings;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.GroupConfigKey;
import io.tidemark.metadata.image.GroupConfigs;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The session timeout and heartbeat interval of one consumer group, in milliseconds. */
public record ConsumerTimes(int sessionTimeoutMs, int heartbeatIntervalMs) {
    /** The group's configs on top of the node's settings. */
    public static ConsumerTimes of(ClusterImage image, String groupId, GroupSettings node) {
        if (!image.rows(GroupConfigs.TABLE).containsKey(groupId)) {
            return new ConsumerTimes(node.sessionTimeoutMs(), node.heartbeatIntervalMs());
        }
        GroupConfigKey timeout = GroupConfigs.CONSUMER_SESSION_TIMEOUT_MS;
        GroupConfigKey interval = GroupConfigs.CONSUMER_HEARTBEAT_INTERVAL_MS;
        Map<String, String> defaults = new TreeMap<>();
        defaults.put(Objects.requireNonNull(timeout.nodeDefault()), Integer.toString(node.sessionTimeoutMs()));
        defaults.put(Objects.requireNonNull(interval.nodeDefault()), Integer.toString(node.heartbeatIntervalMs()));
        GroupConfigs.InForce configs = GroupConfigs.inForce(image, groupId, defaults);
        return new ConsumerTimes(configs.number(timeout), configs.heartbeatIntervalMs(interval, timeout));
    }
}
