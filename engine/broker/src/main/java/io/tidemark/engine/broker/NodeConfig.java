// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.config.Setting;
import io.tidemark.engine.broker.config.ConfigKey;
import io.tidemark.engine.broker.config.ConfigSources;
import io.tidemark.engine.broker.config.ConfigType;
import io.tidemark.engine.broker.config.InvalidConfig;
import io.tidemark.engine.broker.config.ListenerAddress;
import io.tidemark.engine.broker.config.ListenerOverrides;
import io.tidemark.engine.broker.config.NodeValues;
import io.tidemark.engine.broker.config.Variables;
import io.tidemark.engine.group.GroupSettings;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.memory.ThreadCounts;
import io.tidemark.engine.replication.ReplicationConfig;
import io.tidemark.engine.runtime.TopicDefaults;
import io.tidemark.engine.runtime.coordinator.GroupHost;
import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.control.TopicConfigKey;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.Endpoint;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A node's configuration: from a file, overridden by the environment ({@code node.id} by {@code TIDEMARK_NODE_ID}),
 * overridden by what the caller sets. Checked whole when it is loaded. Immutable.
 */
public final class NodeConfig {
    private static final long FETCH_RETRY_MS = 50;
    private static final long PROPOSAL_RETRY_MS = 500;
    private static final int REPLICA_FETCH_MAX_BYTES = 1 << 20;
    private static final Map<TopicConfigKey<?>, Setting<Long>> TOPIC_DEFAULTS = Map.of(
            TopicConfigs.SEGMENT_BYTES, ConfigKey.LOG_SEGMENT_BYTES,
            TopicConfigs.SEGMENT_MS, ConfigKey.LOG_ROLL_MS,
            TopicConfigs.RETENTION_MS, ConfigKey.LOG_RETENTION_MS,
            TopicConfigs.RETENTION_BYTES, ConfigKey.LOG_RETENTION_BYTES,
            TopicConfigs.DELETE_GRACE_MS, ConfigKey.DELETE_GRACE_MS,
            TopicConfigs.MAX_MESSAGE_BYTES, ConfigKey.MESSAGE_MAX_BYTES,
            TopicConfigs.MIN_IN_SYNC_REPLICAS, ConfigKey.MIN_INSYNC_REPLICAS);

    private final NodeValues values;
    private final List<String> sourceWarnings;

    private NodeConfig(Map<String, String> values, ConfigSources sources) {
        this.values = new NodeValues(values);
        this.sourceWarnings = sources.warnings();
    }

    /** One line for each of Kafka's keys that has no effect on this node, and for each value that was assumed. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>(sourceWarnings);
        if (!hasBrokerRole() && !get(ConfigKey.DELETE_TOPIC_ENABLE)) {
            warnings.add("delete.topic.enable has no effect without the broker role: set it on every broker");
        }
        return warnings;
    }

    NodeValues values() {
        return values;
    }

    /**
     * A setting of a node.
     *
     * @param name its key, Kafka's where the meaning is Kafka's
     * @param variable environment variable that sets it
     * @param defaultText value when it is not set; empty for none
     * @param legalValues the legal values in words
     * @param documentation what it does
     */
    public record Key(String name, String variable, String defaultText, String legalValues, String documentation) {}

    /** All settings there are. */
    public static List<Key> keys() {
        return ConfigKey.ALL.all().stream()
                .map(key -> new Key(
                        key.name(),
                        ConfigKey.variable(key),
                        Objects.requireNonNullElse(key.defaultText(), ""),
                        key.type().description(),
                        key.documentation()))
                .toList();
    }

    /**
     * Loads and checks.
     *
     * @param file a properties file; null for none
     * @param environment environment variables; those that name no key are not looked at
     * @param overrides values that take precedence over both
     * @throws ConfigException if keys are unknown, values are invalid, or values contradict each other
     */
    public static NodeConfig load(@Nullable Path file, Map<String, String> environment, Map<String, String> overrides)
            throws ConfigException {
        try {
            ConfigSources sources = ConfigSources.of(file, environment, overrides);
            NodeConfig config = new NodeConfig(sources.complete(Map.of()), sources);
            config.check();
            return config;
        } catch (InvalidConfig invalid) {
            throw new ConfigException(invalid);
        }
    }

    /**
     * Like {@link #load} without a file, for a node whose voter entry is not known in advance.
     *
     * @param derive given the node's {@link #listener}, returns valid settings that override all others
     */
    public static NodeConfig loadDeriving(
            Map<String, String> environment,
            Map<String, String> overrides,
            Function<Endpoint, Map<String, String>> derive)
            throws ConfigException {
        try {
            ConfigSources sources = ConfigSources.of(null, environment, overrides);
            NodeConfig partial = new NodeConfig(sources.values(), sources);
            ConfigKey.LISTENER_ROLES.checkRoles(partial.values);
            NodeConfig config = new NodeConfig(sources.complete(derive.apply(partial.listener())), sources);
            config.check();
            return config;
        } catch (InvalidConfig invalid) {
            throw new ConfigException(invalid);
        }
    }

    /** Warnings about variables that resemble a setting but are none. */
    public static List<String> ignoredVariables(Map<String, String> environment) {
        return Variables.misspelled(environment);
    }

    /** The key that an environment variable sets, if any. */
    public static Optional<String> keyOf(String variable) {
        return Variables.keyOf(variable);
    }

    private void check() throws ConfigException, InvalidConfig {
        require(
                !get(ConfigKey.FORMAT_IF_EMPTY) || !clusterId().isEmpty(),
                "format.if.empty needs cluster.id, the same on every node; 'tidemark cluster new-id' makes one");
        ConfigKey.LISTENER_ROLES.checkRoles(values);
        KafkaSettings.check(this);
        ConfigKey.TLS.check(values);
        ConfigKey.LOGIN.check(values, ConfigKey.TLS);
        ConfigKey.ACCESS.check(values);
        ConfigKey.CONNECTIONS.check(values);
        for (String listener : listenersWithSettings()) {
            ListenerOverrides.check(values.explicit(), listener);
        }
        ConfigKey.LISTENER_ROLES.check(values);
        ConfigKey.LOGIN.kerberos.check(values);
        require(
                2 * heartbeatIntervalMs() <= sessionTimeoutMs(),
                "broker.heartbeat.interval.ms must be at most half of broker.session.timeout.ms");
        require(
                number(ConfigKey.GROUP_CONSUMER_HEARTBEAT_INTERVAL_MS)
                        < number(ConfigKey.GROUP_CONSUMER_SESSION_TIMEOUT_MS),
                "group.consumer.heartbeat.interval.ms must be less than group.consumer.session.timeout.ms");
        require(
                number(ConfigKey.QUORUM_ELECTION_TIMEOUT_MAX_MS) * 2
                        >= number(ConfigKey.QUORUM_ELECTION_TIMEOUT_MIN_MS) * 3,
                "quorum.election.timeout.max.ms must be at least 1.5 times quorum.election.timeout.min.ms");
        require(
                !ConfigType.isWildcard(advertisedListener()),
                "advertised.listeners is needed when listeners is a wildcard address");
        require(
                !hasQuorumRole() || voters().stream().anyMatch(voter -> voter.nodeId() == nodeId()),
                "node.id " + nodeId() + " is not among controller.quorum.voters; "
                        + "add it there or set process.roles=broker");
    }

    /**
     * Refuses to listen beyond loopback without TLS, logins and ACLs, unless {@code insecure} is set. Loading does not check
     * this, because it resolves host names, and tools that only open the data directory listen nowhere.
     */
    public void checkExposure() throws ConfigException {
        Optional<String> refusal = new Exposure(this).refusal();
        if (refusal.isPresent()) {
            throw new ConfigException(refusal.get());
        }
    }

    private static void require(boolean condition, String fault) throws ConfigException {
        if (!condition) {
            throw new ConfigException(fault);
        }
    }

    /** Every key with the value in force, defaults included. */
    public SortedMap<String, String> effective() {
        SortedMap<String, String> effective = new TreeMap<>(values.explicit());
        ConfigKey.ALL.all().forEach(key -> effective.put(key.name(), text(key)));
        effective.put(ConfigKey.NUM_SHARDS.name(), String.valueOf(shardCount()));
        return Collections.unmodifiableSortedMap(effective);
    }

    /** Whether the setting has its default, which may be derived from the machine. */
    public boolean isDefault(Key key) {
        return values.explicit().getOrDefault(key.name(), key.defaultText()).equals(key.defaultText());
    }

    int shardCount() {
        return get(ConfigKey.NUM_SHARDS).map(Long::intValue).orElseGet(ThreadCounts.ofJvm()::shards);
    }

    /** Node id; also the broker id. */
    public int nodeId() {
        return values.nodeId();
    }

    /** Cluster id; empty for the one that the data directory is formatted for. */
    public String clusterId() {
        return text(ConfigKey.CLUSTER_ID);
    }

    /** The data directory. */
    public Path dataDirectory() {
        return values.dataDirectory();
    }

    /** The directory with the client settings of mirror sources. */
    public Optional<Path> mirrorCredentialsDirectory() {
        return get(ConfigKey.MIRROR_CREDENTIALS_DIR);
    }

    /** Where the gRPC listener binds. */
    public Endpoint listener() {
        return values.listener();
    }

    /** Where clients and brokers reach the gRPC listener. */
    public Endpoint advertisedListener() {
        return values.advertisedListener();
    }

    Set<String> listenersWithSettings() {
        return values.listenersWithSettings();
    }

    boolean isSet(String key) {
        return values.isSet(key);
    }

    int metricsReplicaLimit() {
        long limit = number(ConfigKey.METRICS_REPLICA_LIMIT);
        return limit < 0 ? Integer.MAX_VALUE : (int) limit;
    }

    /** The value of {@code metrics.detail.limit}. */
    public int metricsDetailLimit() {
        return (int) number(ConfigKey.METRICS_DETAIL_LIMIT);
    }

    /** Where the HTTP endpoint binds; null when it is off. */
    public @Nullable Endpoint metricsListener() {
        return get(ConfigKey.METRICS_LISTENER).orElse(null);
    }

    boolean hasBrokerRole() {
        return values.hasBrokerRole();
    }

    boolean hasQuorumRole() {
        return values.hasQuorumRole();
    }

    /** The configured voters of the metadata quorum. */
    public List<VoterAddress> voters() {
        return values.voters();
    }

    /** This node among the voters; empty without the quorum role. */
    Optional<VoterAddress> voter() {
        return values.voter();
    }

    /** Where the Raft listener binds; null for the address among the voters. */
    @Nullable
    Endpoint raftListener() {
        return get(ConfigKey.CONTROLLER_LISTENER)
                .or(() -> ConfigKey.LISTENER_ROLES.raft(values).map(ListenerAddress::address))
                .orElse(null);
    }

    GroupSettings groups() {
        return values.groups();
    }

    GroupHost.Settings groupHost() {
        return new GroupHost.Settings(
                groups(),
                (int) number(ConfigKey.OFFSETS_TOPIC_NUM_PARTITIONS),
                (int) number(ConfigKey.OFFSETS_TOPIC_REPLICATION_FACTOR),
                (int) number(ConfigKey.MIN_INSYNC_REPLICAS));
    }

    int sessionTimeoutMs() {
        return (int) number(ConfigKey.BROKER_SESSION_TIMEOUT_MS);
    }

    int heartbeatIntervalMs() {
        return (int) number(ConfigKey.BROKER_HEARTBEAT_INTERVAL_MS);
    }

    /** What a topic gets that says nothing itself. */
    TopicDefaults topicDefaults() {
        return new TopicDefaults(
                number(ConfigKey.LOG_SEGMENT_BYTES),
                number(ConfigKey.LOG_ROLL_MS),
                number(ConfigKey.LOG_RETENTION_MS),
                number(ConfigKey.LOG_RETENTION_BYTES),
                maxMessageBytes());
    }

    /** The topic configs whose default this configuration sets, by topic config name. */
    Map<String, String> explicitTopicDefaults() {
        return TOPIC_DEFAULTS.entrySet().stream()
                .filter(pair -> isSet(pair.getValue().name()))
                .collect(Collectors.toUnmodifiableMap(pair -> pair.getKey().name(), pair -> text(pair.getValue())));
    }

    /** The most partitions of this broker. */
    int partitionLimit(MemoryLimits memory) {
        int configured = (int) number(ConfigKey.MAX_BROKER_PARTITIONS);
        return configured > 0 ? configured : memory.partitions();
    }

    /** The value of {@code message.max.bytes}. */
    public int maxMessageBytes() {
        return (int) number(ConfigKey.MESSAGE_MAX_BYTES);
    }

    /** Settings of the protocol for topics with default durability. */
    ReplicationConfig replication() {
        return new ReplicationConfig(
                nodeId(),
                number(ConfigKey.REPLICA_LAG_TIME_MAX_MS),
                FETCH_RETRY_MS,
                PROPOSAL_RETRY_MS,
                REPLICA_FETCH_MAX_BYTES,
                number(ConfigKey.PRODUCER_ID_EXPIRATION_MS),
                number(ConfigKey.BROKER_SESSION_TIMEOUT_MS),
                false);
    }

    <T> T get(Setting<T> key) {
        return values.get(key);
    }

    long number(Setting<Long> key) {
        return values.number(key);
    }

    String text(Setting<?> key) {
        return values.text(key);
    }
}
