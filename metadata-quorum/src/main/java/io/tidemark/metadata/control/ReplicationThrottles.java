// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.config.Setting;
import io.tidemark.config.ValueType;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Kafka's replication throttles (KIP-73). A topic lists its throttled replicas. The rates are cluster configs, under Kafka's name
 * for all brokers and under {@link #configName} for one.
 */
public final class ReplicationThrottles {
    /** The topic config that lists throttled leaders. */
    public static final String LEADER_REPLICAS = "leader.replication.throttled.replicas";

    /** The topic config that lists throttled followers. */
    public static final String FOLLOWER_REPLICAS = "follower.replication.throttled.replicas";

    /** Bytes per second that a broker sends for its throttled leaders. */
    public static final String LEADER_RATE = "leader.replication.throttled.rate";

    /** Bytes per second that a broker receives for its throttled followers. */
    public static final String FOLLOWER_RATE = "follower.replication.throttled.rate";

    /** All rates. The last is for moves between a broker's directories, which never happen. */
    public static final List<String> RATES =
            List.of(LEADER_RATE, FOLLOWER_RATE, "replica.alter.log.dirs.io.max.bytes.per.second");

    private static final Pattern REPLICA = Pattern.compile("([0-9]+:[0-9]+)?");
    private static final Pattern OF_BROKER = Pattern.compile("broker\\.(0|[1-9][0-9]{0,8})\\.(.*)");

    static final ValueType<String> REPLICAS = new ValueType<String>(
                    "", KafkaConfigKeys::list, text -> KafkaConfigKeys.require(isReplicaList(text), text))
            .describedAs("* or a list of PARTITION:BROKER, of at most " + Short.MAX_VALUE + " characters");

    private ReplicationThrottles() {}

    private static boolean isReplicaList(String text) {
        return text.equals("*")
                || (text.length() <= Short.MAX_VALUE
                        && Stream.of(text.split(",", -1)).allMatch(REPLICA.asMatchPredicate()));
    }

    /** The cluster config that holds one broker's rate. */
    public static String configName(int brokerId, String rate) {
        return StoredLimits.configName(brokerId, rate);
    }

    /** Whether a cluster config is a rate, of one broker or of all. */
    public static boolean isRate(String configName) {
        Matcher ofBroker = OF_BROKER.matcher(configName);
        return RATES.contains(ofBroker.matches() ? ofBroker.group(2) : configName);
    }

    /** A broker's rate in bytes per second, at least 1; {@link Long#MAX_VALUE} if it has none. */
    public static long rate(ClusterImage image, int brokerId, String rate) {
        String value = image.clusterConfigs()
                .getOrDefault(configName(brokerId, rate), image.clusterConfigs().get(rate));
        return value == null ? Long.MAX_VALUE : Math.max(1, Long.parseLong(value));
    }

    /** One line that says why a rate cannot be set, or with null removed; null if it can. */
    public static @Nullable String problem(ClusterImage image, String configName, @Nullable String value) {
        if (image.featureLevel() < FeatureLevel.KAFKA_CONFIGS) {
            return KafkaTopicConfigs.needsLevel("a replication throttle");
        }
        if (value == null) {
            return null;
        }
        Matcher ofBroker = OF_BROKER.matcher(configName);
        if (ofBroker.matches() && !image.brokers().containsKey(Integer.valueOf(ofBroker.group(1)))) {
            return "cannot throttle broker " + ofBroker.group(1) + ": it is not registered";
        }
        try {
            Long unused =
                    new Setting<>(configName, null, ValueType.number(0, Long.MAX_VALUE), "").parseCanonical(value);
            return null;
        } catch (IllegalArgumentException invalid) {
            return invalid.getMessage();
        }
    }
}
