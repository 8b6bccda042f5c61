// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.engine.broker.config.ConfigKey;
import io.tidemark.engine.broker.config.ConfigType;
import io.tidemark.metadata.image.BrokerListeners;
import io.tidemark.metadata.image.Endpoint;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The node settings that the Kafka listener needs.
 *
 * @param listener the address to bind
 * @param advertisedListener the address that Kafka clients connect to
 * @param autoCreateTopics whether a Metadata request may create the topics that it names
 * @param maxMessageBytes {@code message.max.bytes}
 * @param leaseMs {@code broker.session.timeout.ms}
 */
public record KafkaSettings(
        Endpoint listener, Endpoint advertisedListener, boolean autoCreateTopics, int maxMessageBytes, int leaseMs) {
    /** The settings of {@code kafka.listener}; null if it is not set. */
    public static @Nullable KafkaSettings of(NodeConfig config) {
        return config.get(ConfigKey.KAFKA_LISTENER)
                .map(listener -> at(
                        config,
                        listener,
                        config.get(ConfigKey.KAFKA_ADVERTISED_LISTENER).orElse(listener)))
                .orElse(null);
    }

    /** The settings of the client port; null if it serves only gRPC. */
    public static @Nullable KafkaSettings ofClientPort(NodeConfig config) {
        return config.hasBrokerRole() && config.get(ConfigKey.KAFKA_CLIENT_PORT_ENABLE)
                ? at(config, config.listener(), config.advertisedListener())
                : null;
    }

    /** The settings of the named listeners, by their names in {@link BrokerListeners}. */
    public static SortedMap<String, KafkaSettings> named(NodeConfig config) {
        SortedMap<String, KafkaSettings> named = new TreeMap<>();
        ConfigKey.LISTENER_ROLES
                .named(config.values())
                .forEach(each -> named.put(each.name(), at(config, each.bind(), each.advertised())));
        return named;
    }

    /** The settings of {@code kafka.listener}, the client port or a named listener, in that order; null if none serves Kafka clients. */
    public static @Nullable KafkaSettings preferred(NodeConfig config) {
        return Stream.concat(Stream.of(of(config), ofClientPort(config)), named(config).values().stream())
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private static KafkaSettings at(NodeConfig config, Endpoint listener, Endpoint advertised) {
        return new KafkaSettings(
                listener,
                advertised,
                config.get(ConfigKey.AUTO_CREATE_TOPICS_ENABLE),
                config.maxMessageBytes(),
                config.sessionTimeoutMs());
    }

    /**
     * The replication factor for a Kafka client that names none: {@code default.replication.factor} if it is set, which Kafka
     * does not lower while brokers have yet to register. Otherwise 0, which selects the default that fits the cluster.
     */
    public static int defaultReplicationFactor(NodeConfig config) {
        return config.isSet(ConfigKey.DEFAULT_REPLICATION_FACTOR.name())
                ? config.get(ConfigKey.DEFAULT_REPLICATION_FACTOR).intValue()
                : 0;
    }

    /** {@code fetch.max.bytes} */
    public static int fetchMaxBytes(NodeConfig config) {
        return config.get(ConfigKey.FETCH_MAX_BYTES).intValue();
    }

    /** The addresses that a broker advertises to Kafka clients, by their names in {@link BrokerListeners}. */
    public static SortedMap<String, Endpoint> advertised(NodeConfig config) {
        SortedMap<String, Endpoint> addresses = new TreeMap<>();
        KafkaSettings separate = of(config);
        if (separate != null) {
            addresses.put(BrokerListeners.KAFKA, separate.advertisedListener());
        }
        if (ofClientPort(config) != null) {
            addresses.put(BrokerListeners.CLIENT_PORT, config.advertisedListener());
        }
        named(config).forEach((name, named) -> addresses.put(name, named.advertisedListener()));
        return addresses;
    }

    static void check(NodeConfig config) throws ConfigException {
        KafkaSettings kafka = of(config);
        if (kafka == null) {
            if (config.get(ConfigKey.KAFKA_ADVERTISED_LISTENER).isPresent()) {
                throw new ConfigException("kafka.advertised.listener needs kafka.listener; set both or neither");
            }
        } else if (ConfigType.isWildcard(kafka.advertisedListener())) {
            throw new ConfigException("kafka.advertised.listener is needed when kafka.listener is a wildcard address");
        } else if (kafka.listener().equals(config.listener())) {
            throw new ConfigException("kafka.listener and listeners are both " + kafka.listener()
                    + " and each need their own port; remove kafka.listener, since listeners serves Kafka clients too");
        }
    }
}
