// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import static io.tidemark.config.ValueType.bytes;
import static io.tidemark.config.ValueType.millis;
import static io.tidemark.config.ValueType.number;
import static io.tidemark.config.ValueType.oneOf;

import io.tidemark.config.Setting;
import io.tidemark.config.Settings;
import io.tidemark.config.ValueType;
import io.tidemark.record.Compression;
import io.tidemark.v1.Acks;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Every setting of the client. Sizes are bytes and times are milliseconds unless the value has a unit. */
public final class ClientKeys {
    static final Settings SETTINGS = new Settings("unknown client setting %s");
    private static final List<ConfigKey<?>> ALL = new ArrayList<>();
    private static final ValueType<String> FILE = ValueType.TEXT.describedAs("a path");

    /** Nodes to contact first. */
    public static final ConfigKey<List<NodeAddress>> BOOTSTRAP_SERVERS = define(
            "bootstrap.servers",
            null,
            ValueType.of("a comma-separated list of HOST:PORT", NodeAddress::parseList),
            "Nodes to contact first. Producers and consumers discover the others. An admin client may use only these, so list several.");

    /** Name of this client for quotas, the audit log and thread names. */
    public static final ConfigKey<String> CLIENT_ID =
            define("client.id", "", ValueType.TEXT, "Name of this client for quotas, the audit log and thread names.");

    /** The only cluster that may serve the client; empty for any. */
    public static final ConfigKey<String> CLUSTER_ID = define(
            "cluster.id",
            "",
            ValueType.TEXT,
            "If set, the nodes of any other cluster refuse this client, also after a failover or a switchover.");

    /** Acknowledgement that a write waits for: none (0), the leader (1) or all in-sync replicas (all). */
    public static final ConfigKey<Acks> ACKS = define(
            "acks",
            "all",
            oneOf("0", "1", "all", "-1").map(ClientKeys::parseAcks).describedAs("0, 1 or all"),
            "Acknowledgement that a write waits for: none (0), the leader (1) or all in-sync replicas" + " (all).");

    /** Prevents retries from duplicating or reordering records. */
    public static final ConfigKey<Boolean> ENABLE_IDEMPOTENCE = define(
            "enable.idempotence",
            "true",
            ValueType.BOOLEAN,
            "Prevents retries from duplicating or reordering records. Requires acks=all; unless set"
                    + " explicitly, it is disabled with acks=0 or 1.");

    /** Batch size at which the producer sends without waiting for linger.ms. */
    public static final ConfigKey<Integer> BATCH_SIZE = define(
            "batch.size",
            "65536",
            bytes(0, Integer.MAX_VALUE).map(Long::intValue),
            "Batch size at which the producer sends without waiting for linger.ms; 0 disables batching.");

    /** How long a batch waits for more records. */
    public static final ConfigKey<Integer> LINGER_MS = define(
            "linger.ms",
            "5",
            millis(0, Integer.MAX_VALUE).map(Long::intValue),
            "How long a batch waits for more records.");

    /** Memory for unacknowledged records. */
    public static final ConfigKey<Integer> BUFFER_MEMORY = define(
            "buffer.memory",
            "33554432",
            bytes(1024, Integer.MAX_VALUE).map(Long::intValue),
            "Memory for unacknowledged records; send blocks when it is full.");

    /** Compression codec for record batches. */
    public static final ConfigKey<Compression> COMPRESSION_TYPE =
            define("compression.type", "none", oneOf(Compression.class), "Compression codec for record batches.");

    /** Maximum size of a batch before compression, and therefore of a record. */
    public static final ConfigKey<Integer> MAX_REQUEST_SIZE = define(
            "max.request.size",
            "1048576",
            bytes(1, Integer.MAX_VALUE).map(Long::intValue),
            "Maximum size of a batch before compression, and therefore of a record.");

    /** Maximum unacknowledged batches per partition. */
    public static final ConfigKey<Integer> MAX_IN_FLIGHT = define(
            "max.in.flight.requests.per.connection",
            "5",
            number(1, Integer.MAX_VALUE).map(Long::intValue),
            "Maximum unacknowledged batches per partition; at most 5 with idempotence. Without idempotence,"
                    + " a value above 1 lets retries reorder records.");

    /** Maximum time from send until the record is acknowledged or fails, including retries. */
    public static final ConfigKey<Integer> DELIVERY_TIMEOUT_MS = define(
            "delivery.timeout.ms",
            "120000",
            millis(1, Integer.MAX_VALUE).map(Long::intValue),
            "Maximum time from send until the record is acknowledged or fails, including retries.");

    /** How long to wait for a response before retrying the request. */
    public static final ConfigKey<Integer> REQUEST_TIMEOUT_MS = define(
            "request.timeout.ms",
            "30000",
            millis(1, Integer.MAX_VALUE).map(Long::intValue),
            "How long to wait for a response before retrying the request.");

    /** Initial delay before a retry. */
    public static final ConfigKey<Integer> RETRY_BACKOFF_MS = define(
            "retry.backoff.ms",
            "25",
            millis(1, Integer.MAX_VALUE).map(Long::intValue),
            "Initial delay before a retry; it doubles up to retry.backoff.max.ms.");

    /** Maximum delay before a retry. */
    public static final ConfigKey<Integer> RETRY_BACKOFF_MAX_MS = define(
            "retry.backoff.max.ms",
            "500",
            millis(1, Integer.MAX_VALUE).map(Long::intValue),
            "Maximum delay before a retry.");

    /** Maximum time that send blocks for metadata or buffer memory. */
    public static final ConfigKey<Integer> MAX_BLOCK_MS = define(
            "max.block.ms",
            "60000",
            millis(0, Integer.MAX_VALUE).map(Long::intValue),
            "Maximum time that send blocks for metadata or buffer memory, and that a transaction's other calls block.");

    /** Identifies a transactional producer across restarts. */
    public static final ConfigKey<String> TRANSACTIONAL_ID = define(
            "transactional.id",
            "",
            ValueType.TEXT,
            "Identifies a TransactionalProducer across restarts. A new producer with the same id replaces the old one.");

    /** Time from a transaction's first write until the cluster aborts it. */
    public static final ConfigKey<Integer> TRANSACTION_TIMEOUT_MS = define(
            "transaction.timeout.ms",
            "60000",
            millis(1, Integer.MAX_VALUE).map(Long::intValue),
            "Time from a transaction's first write until the cluster aborts it; at most the brokers'"
                    + " transaction.max.timeout.ms.");

    /** Age at which metadata is refreshed even if no request has failed. */
    public static final ConfigKey<Integer> METADATA_MAX_AGE_MS = define(
            "metadata.max.age.ms",
            "300000",
            millis(100, Integer.MAX_VALUE).map(Long::intValue),
            "Age at which metadata is refreshed even if no request has failed.");

    /** Whether producers and consumers follow a mirror's switch to another cluster. */
    public static final ConfigKey<Boolean> FOLLOW_REDIRECTS = define(
            "follow.redirects",
            "true",
            ValueType.BOOLEAN,
            "Whether a producer or consumer continues in another cluster when a mirror redirects all its topics there."
                    + " If so, the old cluster also refuses an admin client's requests about those topics and their groups.");

    /** Amount of data that a fetch waits for. */
    public static final ConfigKey<Integer> FETCH_MIN_BYTES = define(
            "fetch.min.bytes",
            "1",
            bytes(1, Integer.MAX_VALUE).map(Long::intValue),
            "Amount of data that a fetch waits for.");

    /** Maximum time that a fetch waits for fetch.min.bytes. */
    public static final ConfigKey<Integer> FETCH_MAX_WAIT_MS = define(
            "fetch.max.wait.ms",
            "500",
            millis(0, Integer.MAX_VALUE).map(Long::intValue),
            "Maximum time that a fetch waits for fetch.min.bytes; at most 60000.");

    /** Maximum amount of data in a fetch response. */
    public static final ConfigKey<Integer> FETCH_MAX_BYTES = define(
            "fetch.max.bytes",
            "8388608",
            bytes(1, Integer.MAX_VALUE).map(Long::intValue),
            "Maximum amount of data in a fetch response.");

    /** Maximum amount of data per partition in a fetch response. */
    public static final ConfigKey<Integer> MAX_PARTITION_FETCH_BYTES = define(
            "max.partition.fetch.bytes",
            "1048576",
            bytes(1, Integer.MAX_VALUE).map(Long::intValue),
            "Maximum amount of data per partition in a fetch response.");

    /** Maximum number of records that one poll returns. */
    public static final ConfigKey<Integer> MAX_POLL_RECORDS = define(
            "max.poll.records",
            "500",
            number(1, Integer.MAX_VALUE).map(Long::intValue),
            "Maximum number of records that one poll returns.");

    /** Where to start when the consumer has no position or its offset is out of range. */
    public static final ConfigKey<OffsetReset> AUTO_OFFSET_RESET = define(
            "auto.offset.reset",
            "earliest",
            oneOf(OffsetReset.class),
            "Where to start when the consumer has no position or its offset is out of range.");

    /** Whether a consumer also reads the records of open and aborted transactions. */
    public static final ConfigKey<IsolationLevel> ISOLATION_LEVEL = define(
            "isolation.level",
            "read_committed",
            oneOf(IsolationLevel.class),
            "Whether a consumer also reads the records of open and aborted transactions. End offsets follow it.");

    /** Timeout of blocking calls that take no timeout argument. */
    public static final ConfigKey<Integer> DEFAULT_API_TIMEOUT_MS = define(
            "default.api.timeout.ms",
            "60000",
            millis(1, Integer.MAX_VALUE).map(Long::intValue),
            "Timeout of blocking calls that take no timeout argument.");

    /** Rack of this client. */
    public static final ConfigKey<String> CLIENT_RACK = define(
            "client.rack",
            "",
            ValueType.TEXT,
            "Rack of this client. Consumers fetch from an in-sync replica in the same rack if there is one.");

    /** The consumer group to join and commit offsets for. */
    public static final ConfigKey<String> GROUP_ID = define(
            "group.id",
            "",
            ValueType.TEXT.describedAs("1 to 255 characters"),
            "The consumer group to join and commit offsets for.");

    /** Static member id. */
    public static final ConfigKey<String> GROUP_INSTANCE_ID = define(
            "group.instance.id",
            "",
            ValueType.TEXT.describedAs("at most 255 characters"),
            "Static member id. A member that restarts within the session timeout keeps its partitions.");

    /** Server-side partition assignor. */
    public static final ConfigKey<String> GROUP_REMOTE_ASSIGNOR = define(
            "group.remote.assignor",
            "",
            oneOf("", "uniform", "range").describedAs("uniform, range, or empty for no preference"),
            "Server-side partition assignor. The group uses the one that most members request.");

    /** Whether poll periodically commits the offsets of records returned by earlier polls. */
    public static final ConfigKey<Boolean> ENABLE_AUTO_COMMIT = define(
            "enable.auto.commit",
            "true",
            ValueType.BOOLEAN,
            "Whether poll periodically commits the offsets of records returned by earlier polls.");

    /** Interval between automatic commits. */
    public static final ConfigKey<Integer> AUTO_COMMIT_INTERVAL_MS = define(
            "auto.commit.interval.ms",
            "5000",
            millis(0, Integer.MAX_VALUE).map(Long::intValue),
            "Interval between automatic commits.");

    /** Maximum time between polls before the member leaves its group. */
    public static final ConfigKey<Integer> MAX_POLL_INTERVAL_MS = define(
            "max.poll.interval.ms",
            "300000",
            millis(1, Integer.MAX_VALUE).map(Long::intValue),
            "Maximum time between polls before the member leaves its group; also the time it has to revoke"
                    + " partitions.");

    /** Whether connections use TLS. */
    public static final ConfigKey<String> SECURITY_PROTOCOL = define(
            "security.protocol",
            "",
            oneOf("", "PLAINTEXT", "SSL", "SASL_SSL").describedAs("PLAINTEXT, SSL, SASL_SSL or empty"),
            "Whether connections use TLS. If empty, any ssl or sasl setting turns TLS on.");

    /** PEM file with the CA certificates that nodes must chain to. */
    public static final ConfigKey<String> SSL_CA = define(
            "ssl.ca.location",
            "",
            FILE,
            "PEM file or trust store with the CAs that nodes must chain to. If empty, the JVM's trust store is used.");

    /** PEM file with the client's certificate chain. */
    public static final ConfigKey<String> SSL_CERTIFICATE = define(
            "ssl.certificate.location",
            "",
            FILE,
            "PEM file or key store with the client's certificate chain. New connections use its current content.");

    /** PEM file with the client's private key. */
    public static final ConfigKey<String> SSL_KEY = define(
            "ssl.key.location",
            "",
            FILE,
            "PEM file with the client's private key. If empty, the key is in the certificate file.");

    /** Password of an encrypted private key. */
    public static final ConfigKey<String> SSL_KEY_PASSWORD =
            define("ssl.key.password", "", ValueType.TEXT, "Password of an encrypted private key.");

    static final ConfigKey<String> SSL_KEY_STORE_PASSWORD =
            define("ssl.keystore.password", "", ValueType.TEXT, "Password of a PKCS#12 or JKS key store.");

    static final ConfigKey<String> SSL_TRUST_STORE_PASSWORD =
            define("ssl.truststore.password", "", ValueType.TEXT, "Password of a PKCS#12 or JKS trust store.");

    static final ConfigKey<String> SSL_CRL = define(
            "ssl.crl.location",
            "",
            FILE,
            "Certificate revocation lists. A node with a revoked certificate is refused.");

    /** Whether a node's certificate must list the host that the client connects to. */
    public static final ConfigKey<Boolean> SSL_VERIFY_HOST = define(
            "ssl.endpoint.identification.algorithm",
            "https",
            oneOf("https", "none", "")
                    .describedAs("https to check; none or empty to skip the check")
                    .map("https"::equals),
            "Whether a node's certificate must list the host that the client connects to.");

    /** The kind of login. */
    public static final ConfigKey<String> SASL_MECHANISM = define(
            "sasl.mechanism",
            "",
            oneOf("", "PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER")
                    .describedAs("PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or empty"),
            "The kind of login. Optional: over gRPC, every password mechanism sends the password inside TLS.");

    /** User name for a password login. */
    public static final ConfigKey<String> SASL_USERNAME =
            define("sasl.username", "", ValueType.TEXT, "User name for a password login.");

    /** The user's password. */
    public static final ConfigKey<String> SASL_PASSWORD =
            define("sasl.password", "", ValueType.TEXT, "The user's password.");

    /** File with the user's password. */
    public static final ConfigKey<String> SASL_PASSWORD_FILE = define(
            "sasl.password.file",
            "",
            FILE,
            "File with the user's password. It is read again every second while in use.");

    /** An OIDC access token (JWT). */
    public static final ConfigKey<String> SASL_TOKEN =
            define("sasl.oauthbearer.token", "", ValueType.TEXT, "An OIDC access token (JWT).");

    /** File with an OIDC access token. */
    public static final ConfigKey<String> SASL_TOKEN_FILE = define(
            "sasl.oauthbearer.token.file",
            "",
            FILE,
            "File with an OIDC access token. It is read again every second while in use.");

    static {
        SETTINGS.hint("use delivery.timeout.ms, which bounds all retries", "retries");
        SETTINGS.hint(
                "serialization is chosen in code; remove it",
                "key.serializer",
                "value.serializer",
                "key.deserializer",
                "value.deserializer");
        SETTINGS.hint("set group.consumer.session.timeout.ms on the brokers", "session.timeout.ms");
        SETTINGS.hint("set group.consumer.heartbeat.interval.ms on the brokers", "heartbeat.interval.ms");
        SETTINGS.hint("use group.remote.assignor", "partition.assignment.strategy");
        SETTINGS.hint("partitions are always assigned by the broker; remove it", "group.protocol");
        SETTINGS.hint("topics are never created automatically; remove it", "allow.auto.create.topics");
        SETTINGS.hint("use ssl.ca.location, with a PEM file or a store", "ssl.truststore.");
        SETTINGS.hint("use ssl.certificate.location, with a PEM file or a store", "ssl.keystore.");
        SETTINGS.hint("use sasl.username and sasl.password", "sasl.jaas.config");
        SETTINGS.hint(
                "use sasl.oauthbearer.token.file or ClientConfig.withTokenSupplier",
                "sasl.login.",
                "sasl.oauthbearer.token.endpoint.url");
        SETTINGS.hint(
                "Kerberos works only over Kafka's protocol; use a certificate, a password or a token",
                "sasl.kerberos.");
    }

    private ClientKeys() {}

    /** All settings, in the order of their documentation. */
    public static List<ConfigKey<?>> all() {
        return List.copyOf(ALL);
    }

    private static <T> ConfigKey<T> define(
            String name, @Nullable String defaultText, ValueType<T> type, String documentation) {
        Setting<T> setting = SETTINGS.define(name, defaultText, type, documentation);
        ConfigKey<T> key = new ConfigKey<>(name, defaultText, type.description(), documentation, setting::parse);
        ALL.add(key);
        return key;
    }

    private static Acks parseAcks(String text) {
        return switch (text) {
            case "0" -> Acks.ACKS_NONE;
            case "1" -> Acks.ACKS_LEADER;
            case "all", "-1" -> Acks.ACKS_ALL;
            default -> throw new IllegalArgumentException(text);
        };
    }
}
