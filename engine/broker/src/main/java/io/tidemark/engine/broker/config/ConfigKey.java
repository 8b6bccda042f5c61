// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import static io.tidemark.config.ValueType.bytes;
import static io.tidemark.config.ValueType.millis;
import static io.tidemark.config.ValueType.number;

import io.tidemark.config.Setting;
import io.tidemark.config.Settings;
import io.tidemark.config.ValueType;
import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.image.Endpoint;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Every node setting. Names are Kafka's where the meaning is the same. */
public final class ConfigKey {
    public static final Settings ALL = new Settings("unknown config key \"%s\"");

    static final Setting<Long> NODE_ID = ALL.define(
            "node.id",
            null,
            number(0, 1_000_000),
            "Unique id of this node in the cluster, or hostname for the number that ends the host name. Required.");
    static final Setting<Set<String>> PROCESS_ROLES = ALL.define(
            "process.roles",
            "broker,quorum",
            ConfigType.ROLES,
            "Roles of this node: broker serves partitions, quorum votes on metadata. Kafka's controller"
                    + " means quorum.");
    public static final Setting<String> CLUSTER_ID = ALL.define(
            "cluster.id",
            "",
            ValueType.TEXT,
            "Cluster id from 'tidemark cluster new-id'. If set, the data directory must have been formatted"
                    + " with it.");
    public static final Setting<List<ListenerAddress>> LISTENERS = ALL.define(
            "listeners",
            "127.0.0.1:9092",
            ListenerAddress.LIST,
            "Address to bind for clients and other nodes, and any named listeners for clients only.");
    static final Setting<Optional<List<ListenerAddress>>> ADVERTISED_LISTENERS = ALL.define(
            "advertised.listeners",
            "",
            ListenerAddress.LIST.map(ConfigType::requireAllReachable).optional(),
            "Address that the clients of each listener connect to. Defaults to its entry in listeners.");
    public static final ListenerKeys LISTENER_ROLES = new ListenerKeys(ALL);
    public static final Setting<Boolean> KAFKA_CLIENT_PORT_ENABLE = ALL.define(
            "kafka.client.port.enable",
            "true",
            ValueType.BOOLEAN,
            "Whether a broker serves Kafka's protocol as well as gRPC at the address of listeners.");
    public static final Setting<Boolean> KAFKA_OFFSETS_FORMAT_ENABLE = ALL.define(
            "kafka.offsets.format.enable",
            "false",
            ValueType.BOOLEAN,
            "Whether Kafka clients fetch __consumer_offsets in Kafka's record format, as Burrow needs. The stored records do not change.");
    public static final Setting<Optional<Endpoint>> KAFKA_LISTENER = ALL.define(
            "kafka.listener",
            "",
            ConfigType.LISTENER.optional(),
            "Additional address that a broker binds for Kafka clients only. Empty disables it. Set it on all brokers or on none.");
    public static final Setting<Optional<Endpoint>> KAFKA_ADVERTISED_LISTENER = ALL.define(
            "kafka.advertised.listener",
            "",
            ConfigType.ADVERTISED.optional(),
            "Address that the clients of kafka.listener connect to. Defaults to kafka.listener.");
    public static final Setting<Boolean> AUTO_CREATE_TOPICS_ENABLE = ALL.define(
            "auto.create.topics.enable",
            "false",
            ValueType.BOOLEAN,
            "Whether a missing topic is created when a Kafka client asks for it. Does not apply to gRPC clients.");
    public static final Setting<Boolean> DELETE_TOPIC_ENABLE = ALL.define(
            "delete.topic.enable",
            "true",
            ValueType.BOOLEAN,
            "Whether this broker accepts requests to delete a topic, in either protocol. Set it on every broker.");
    public static final Setting<Long> DELETE_GRACE_MS = ALL.define(
            "delete.grace.ms",
            "86400000",
            millis(0, Long.MAX_VALUE / 4),
            "How long a topic that is deleted through this broker can be restored. Default of the topic config of that name.");
    public static final Setting<Optional<Endpoint>> CONTROLLER_LISTENER = ALL.define(
            "controller.listener",
            "",
            ConfigType.LISTENER.optional(),
            "Address that a voter binds for Raft traffic. Defaults to its address in" + " controller.quorum.voters.");
    static final Setting<List<VoterAddress>> CONTROLLER_QUORUM_VOTERS = ALL.define(
            "controller.quorum.voters",
            null,
            ConfigType.VOTERS,
            "Initial voters of the metadata quorum, each with its Raft port and its client port. Required.");
    public static final Setting<Optional<Endpoint>> METRICS_LISTENER = ALL.define(
            "metrics.listener",
            "",
            ConfigType.LISTENER.optional(),
            "Address of the HTTP endpoint for metrics, readiness and state. Empty disables it.");
    public static final Setting<Long> METRICS_DETAIL_LIMIT = ALL.define(
            "metrics.detail.limit",
            "2000",
            number(0, 100_000),
            "Most mirror partitions, backed-up topics, topics with Kafka's traffic metrics and pairs of group and topic that get their own metric series on a node. Totals cover everything.");
    public static final Setting<Long> METRICS_REPLICA_LIMIT = ALL.define(
            "metrics.replica.limit",
            "-1",
            number(-1, 100_000),
            "Most replicas that get their own metric series on a node; -1 for all. Totals cover everything.");
    public static final Setting<Boolean> METRICS_KAFKA_NAMES_ENABLE = ALL.define(
            "metrics.kafka.names.enable",
            "false",
            ValueType.BOOLEAN,
            "Whether /metrics also has Kafka's broker metrics, under the names that Strimzi's dashboards and alerts use.");
    static final Setting<Path> LOG_DIRS = ALL.define(
            "log.dirs",
            null,
            ConfigType.DIRECTORY,
            "Data directory of this node, prepared by 'tidemark format'. Required.");
    public static final Setting<Boolean> FORMAT_IF_EMPTY = ALL.define(
            "format.if.empty",
            "false",
            ValueType.BOOLEAN,
            "Whether a starting node formats an empty or missing data directory. Needs cluster.id.");
    public static final Setting<Boolean> FORMAT_ANY_FILE_SYSTEM = ALL.define(
            "format.any.file.system",
            "false",
            ValueType.BOOLEAN,
            "Whether a data directory may be formatted on btrfs, ZFS or a network file system, for a trial.");
    public static final Setting<String> BROKER_RACK = ALL.define(
            "broker.rack", "", ValueType.TEXT, "Rack of this broker or voter. Replicas are spread across racks.");
    public static final Setting<Long> BROKER_SESSION_TIMEOUT_MS = ALL.define(
            "broker.session.timeout.ms",
            "1500",
            millis(200, 600_000),
            "Time without a heartbeat after which the controller fences a broker. A slow cluster waits up to six times as long.");
    public static final Setting<Long> BROKER_HEARTBEAT_INTERVAL_MS = ALL.define(
            "broker.heartbeat.interval.ms",
            "300",
            millis(20, 60_000),
            "Interval between a broker's heartbeats to the controller.");
    public static final Setting<Long> BROKER_STALL_TIMEOUT_MS = ALL.define(
            "broker.stall.timeout.ms",
            "2000",
            millis(0, 600_000),
            "How long a broker's storage may make no progress, or its listener may not respond to other brokers,"
                    + " before it is demoted. 0 disables the checks.");
    public static final Setting<Long> REPLICA_LAG_TIME_MAX_MS = ALL.define(
            "replica.lag.time.max.ms",
            "10000",
            millis(100, 600_000),
            "Time after which a follower that has not caught up is removed from the ISR.");
    public static final Setting<Optional<Long>> NUM_SHARDS = ALL.define(
            "num.shards",
            "",
            number(1, 256).optional(),
            "Number of threads that own partitions. Defaults to half of the processors, at most one for each 512 MiB of heap, and from 2 to 32.");
    public static final Setting<Long> NUM_PARTITIONS =
            ALL.define("num.partitions", "1", number(1, 10_000), "Default partition count of new topics.");
    public static final Setting<Long> MAX_BROKER_PARTITIONS = ALL.define(
            "max.broker.partitions",
            "0",
            number(0, Integer.MAX_VALUE),
            "Most partitions that can be created on this broker; each user gets its fair share of them. 0 means one for every 32 KiB of heap.");
    public static final Setting<Long> DEFAULT_REPLICATION_FACTOR = ALL.define(
            "default.replication.factor",
            "3",
            number(1, 32_767),
            "Default replication factor of new topics, capped at the size of the cluster. For Kafka clients, a value"
                    + " that is set is not capped.");
    public static final Setting<Long> MIN_INSYNC_REPLICAS =
            ALL.define("min.insync.replicas", "2", number(1, 32_767), "Default min.insync.replicas of new topics.");
    public static final Setting<Long> MESSAGE_MAX_BYTES = ALL.define(
            "message.max.bytes",
            "1048588",
            bytes(1_024, 64L << 20),
            "Maximum size of a record batch after compression. Default of the topic config" + " max.message.bytes.");
    public static final Setting<Long> FETCH_MAX_BYTES = ALL.define(
            "fetch.max.bytes",
            "8388608",
            bytes(1_024, Integer.MAX_VALUE),
            "Maximum size of the records in a response to a Kafka consumer. The first batch is returned even if it is"
                    + " larger. A value above the default has no effect.");
    public static final Setting<Long> LOG_SEGMENT_BYTES = ALL.define(
            "log.segment.bytes",
            "1073741824",
            bytes(1L << 20, 1L << 34),
            "Size at which a log rolls to a new segment. Default of the topic config segment.bytes.");
    public static final Setting<Long> LOG_ROLL_MS = ALL.define(
            "log.roll.ms",
            "604800000",
            millis(1_000, Long.MAX_VALUE),
            "Age at which a log rolls to a new segment. Default of the topic config segment.ms.");
    public static final Setting<Long> LOG_RETENTION_MS = ALL.define(
            "log.retention.ms",
            "604800000",
            millis(-1, Long.MAX_VALUE),
            "How long records are retained; -1 for no limit. Default of the topic config retention.ms.");
    public static final Setting<Long> LOG_RETENTION_BYTES = ALL.define(
            "log.retention.bytes",
            "-1",
            bytes(-1, Long.MAX_VALUE),
            "Size retained per partition; -1 for no limit. Default of the topic config retention.bytes.");
    public static final Setting<Long> LOG_RETENTION_CHECK_INTERVAL_MS = ALL.define(
            "log.retention.check.interval.ms",
            "60000",
            millis(100, 86_400_000),
            "Interval between checks for segments to delete, and the least time between a tiered partition's small uploads.");
    public static final Setting<Long> LOG_SCRUB_INTERVAL_MS = ALL.define(
            "log.scrub.interval.ms",
            "3600000",
            millis(100, Long.MAX_VALUE),
            "Delay between passes that verify the checksums of all segments.");
    public static final Setting<Long> PRODUCER_ID_EXPIRATION_MS = ALL.define(
            "producer.id.expiration.ms",
            "86400000",
            millis(1_000, Long.MAX_VALUE),
            "How long the sequence numbers of an idle producer are retained.");
    public static final Setting<Long> OFFSETS_TOPIC_NUM_PARTITIONS = ALL.define(
            "offsets.topic.num.partitions",
            "16",
            number(1, 1_000),
            "Partition count of __consumer_offsets. Applies only when that topic is created.");
    public static final Setting<Long> OFFSETS_TOPIC_REPLICATION_FACTOR = ALL.define(
            "offsets.topic.replication.factor",
            "3",
            number(1, 32_767),
            "Replication factor of __consumer_offsets. With fewer brokers it starts smaller and grows as"
                    + " brokers join.");
    static final Setting<Long> OFFSETS_RETENTION_MINUTES = ALL.define(
            "offsets.retention.minutes",
            "10080",
            number(1, Integer.MAX_VALUE),
            "How long the committed offsets of an empty group are retained, in minutes.");
    public static final Setting<Boolean> OFFSETS_RETENTION_KEEP_UNREAD = ALL.define(
            "offsets.retention.keep.unread",
            "true",
            ValueType.BOOLEAN,
            "Whether an offset outlives offsets.retention.minutes while its partition has unread records, as far as the"
                    + " memory for groups allows. With false it expires, as in Kafka.");
    public static final Setting<Long> GROUP_CONSUMER_SESSION_TIMEOUT_MS = ALL.define(
            "group.consumer.session.timeout.ms",
            "45000",
            millis(200, 3_600_000),
            "Time without a heartbeat after which a member is removed from its group.");
    public static final Setting<Long> GROUP_CONSUMER_HEARTBEAT_INTERVAL_MS = ALL.define(
            "group.consumer.heartbeat.interval.ms",
            "5000",
            millis(50, 600_000),
            "Interval between a group member's heartbeats. Assignment changes are delivered immediately.");
    static final Setting<Long> GROUP_CONSUMER_MAX_SIZE = ALL.define(
            "group.consumer.max.size", "2000", number(1, 1_000_000), "Maximum number of members in a group.");
    static final Setting<String> GROUP_CONSUMER_MIGRATION_POLICY = ALL.define(
            "group.consumer.migration.policy",
            "bidirectional",
            ValueType.oneOf("bidirectional", "upgrade", "downgrade", "disabled"),
            "Whether a Kafka group with members may change from the classic protocol to KIP-848 (upgrade), or back"
                    + " (downgrade). An empty group always may. Set it on every broker.");
    static final Setting<Long> GROUP_MIN_SESSION_TIMEOUT_MS = ALL.define(
            "group.min.session.timeout.ms",
            "6000",
            millis(0, Integer.MAX_VALUE),
            "Shortest session.timeout.ms that a Kafka client may use with the classic group protocol.");
    static final Setting<Long> GROUP_MAX_SESSION_TIMEOUT_MS = ALL.define(
            "group.max.session.timeout.ms",
            "1800000",
            millis(1, Integer.MAX_VALUE),
            "Longest session.timeout.ms that a Kafka client may use with the classic group protocol.");
    static final Setting<Long> GROUP_INITIAL_REBALANCE_DELAY_MS = ALL.define(
            "group.initial.rebalance.delay.ms",
            "3000",
            millis(0, 3_600_000),
            "How long the first rebalance of an empty classic Kafka group waits for another member.");
    public static final Setting<Optional<Path>> MIRROR_CREDENTIALS_DIR = ALL.define(
            "mirror.credentials.dir",
            "",
            ConfigType.DIRECTORY.optional(),
            "Directory with one client .properties file for each mirror source. If it is set, this broker mirrors only from the clusters that those files list.");
    public static final Setting<Long> QUORUM_ELECTION_TIMEOUT_MIN_MS = ALL.define(
            "quorum.election.timeout.min.ms",
            "600",
            millis(50, 60_000),
            "Minimum time without contact from the quorum leader before a voter starts an election.");
    public static final Setting<Long> QUORUM_ELECTION_TIMEOUT_MAX_MS = ALL.define(
            "quorum.election.timeout.max.ms",
            "1200",
            millis(75, 120_000),
            "Upper bound of the randomized election timeout; at least 1.5 times the minimum.");
    public static final Setting<Long> QUORUM_SNAPSHOT_INTERVAL_ENTRIES = ALL.define(
            "quorum.snapshot.interval.entries",
            "20000",
            number(100, 1_000_000),
            "Metadata log entries between snapshots. With fewer, a voter keeps less history, and sends the whole metadata to a lagging node sooner. A voter with less than 1 GiB of heap may take snapshots more often.");
    public static final Setting<Long> CONTROLLED_SHUTDOWN_TIMEOUT_MS = ALL.define(
            "controlled.shutdown.timeout.ms",
            "10000",
            millis(0, 600_000),
            "How long a graceful shutdown waits for other brokers to take over leadership.");
    public static final Setting<Long> CONTROLLED_SHUTDOWN_SAFE_WAIT_MS = ALL.define(
            "controlled.shutdown.safe.wait.ms",
            "0",
            millis(0, 86_400_000),
            "How long a node that is asked to stop keeps serving while its stop would take a partition below its"
                    + " minimum ISR or cost the quorum its majority. 0 stops without asking the controller.");
    public static final Setting<Boolean> QUORUM_AUTO_REPLACE = ALL.define(
            "quorum.auto.replace",
            "false",
            ValueType.BOOLEAN,
            "Whether the controller runs 'tidemark quorum add' for a voter that returns with a new disk. Read by voters.");

    public static final Setting<Long> ELECTION_LOG_COMPARISON_WAIT_MS = ALL.define(
            "election.log.comparison.wait.ms",
            "30000",
            millis(0, Integer.MAX_VALUE),
            "After unclean shutdowns, how long the controller waits for all eligible leader replicas to"
                    + " report their logs before it elects the most complete one. Read by voters.");

    public static final Setting<Long> FEATURE_UPGRADE_DELAY_MS = ALL.define(
            "feature.upgrade.delay.ms",
            "3600000",
            ValueType.unlimitedOr(millis(0, Long.MAX_VALUE / 4)),
            "How long after the last node was upgraded the feature level rises, which ends the way back to the older release;"
                    + " -1 waits for 'tidemark features upgrade'. Read by voters.");

    public static final TransactionKeys TRANSACTIONS = new TransactionKeys(ALL);
    public static final BalancerKeys BALANCER = new BalancerKeys(ALL);
    public static final TierKeys TIER = new TierKeys(ALL);
    public static final GroupConfigKeys GROUP_CONFIGS = new GroupConfigKeys(ALL);
    public static final ShareKeys SHARES = new ShareKeys(ALL);
    public static final TlsKeys TLS = new TlsKeys(ALL);
    public static final LoginKeys LOGIN = new LoginKeys(ALL);
    public static final AccessKeys ACCESS = new AccessKeys(ALL);
    public static final ConnectionKeys CONNECTIONS = new ConnectionKeys(ALL);

    static {
        KafkaProperties.addHints(ALL);
    }

    private ConfigKey() {}

    /** The environment variable that overrides a setting. */
    public static String variable(Setting<?> setting) {
        return "TIDEMARK_" + setting.name().toUpperCase(Locale.ROOT).replace('.', '_');
    }
}
