// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import io.tidemark.config.Setting;
import io.tidemark.engine.group.ClassicSettings;
import io.tidemark.engine.group.GroupSettings;
import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.image.Endpoint;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Typed access to a node's settings.
 *
 * @param explicit the explicitly set values, in canonical form
 */
public record NodeValues(Map<String, String> explicit) {
    private static final int BATCH_SLACK_BYTES = 256;

    public <T> T get(Setting<T> key) {
        return key.parseCanonical(text(key));
    }

    public long number(Setting<Long> key) {
        return get(key);
    }

    public String text(Setting<?> key) {
        return explicit.getOrDefault(key.name(), Objects.requireNonNullElse(key.defaultText(), ""));
    }

    public boolean isSet(String key) {
        return explicit.containsKey(key);
    }

    public int nodeId() {
        return (int) number(ConfigKey.NODE_ID);
    }

    public Path dataDirectory() {
        return get(ConfigKey.LOG_DIRS);
    }

    public Endpoint listener() {
        return ConfigKey.LISTENER_ROLES.node(this).orElseThrow().address();
    }

    public Endpoint advertisedListener() {
        return ConfigKey.LISTENER_ROLES.advertised(
                this, ConfigKey.LISTENER_ROLES.node(this).orElseThrow());
    }

    public boolean hasBrokerRole() {
        return get(ConfigKey.PROCESS_ROLES).contains("broker");
    }

    public boolean hasQuorumRole() {
        return get(ConfigKey.PROCESS_ROLES).contains("quorum");
    }

    public List<VoterAddress> voters() {
        return get(ConfigKey.CONTROLLER_QUORUM_VOTERS);
    }

    /** This node among the voters; empty without the quorum role. */
    public Optional<VoterAddress> voter() {
        return voters().stream()
                .filter(voter -> hasQuorumRole() && voter.nodeId() == nodeId())
                .findFirst();
    }

    public GroupSettings groups() {
        String migration = get(ConfigKey.GROUP_CONSUMER_MIGRATION_POLICY);
        return new GroupSettings(
                (int) number(ConfigKey.GROUP_CONSUMER_SESSION_TIMEOUT_MS),
                (int) number(ConfigKey.GROUP_CONSUMER_HEARTBEAT_INTERVAL_MS),
                TimeUnit.MINUTES.toMillis(number(ConfigKey.OFFSETS_RETENTION_MINUTES)),
                (int) number(ConfigKey.GROUP_CONSUMER_MAX_SIZE),
                (int) number(ConfigKey.MESSAGE_MAX_BYTES) - BATCH_SLACK_BYTES,
                new ClassicSettings(
                        (int) number(ConfigKey.GROUP_MIN_SESSION_TIMEOUT_MS),
                        (int) number(ConfigKey.GROUP_MAX_SESSION_TIMEOUT_MS),
                        (int) number(ConfigKey.GROUP_INITIAL_REBALANCE_DELAY_MS),
                        migration.equals("bidirectional") || migration.equals("upgrade"),
                        migration.equals("bidirectional") || migration.equals("downgrade")));
    }

    public Set<String> listenersWithSettings() {
        return ListenerOverrides.names(explicit);
    }

    /** These settings with those of one listener on top. */
    NodeValues forListener(String name) {
        return new NodeValues(ListenerOverrides.apply(explicit, name));
    }
}
