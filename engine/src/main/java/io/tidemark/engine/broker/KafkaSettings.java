// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.metadata.image.Endpoint;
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
    /** Null if the listener is off. */
    public static @Nullable KafkaSettings of(NodeConfig config) {
        return config.get(ConfigKey.KAFKA_LISTENER)
                .map(listener -> new KafkaSettings(
                        listener,
                        config.get(ConfigKey.KAFKA_ADVERTISED_LISTENER).orElse(listener),
                        config.get(ConfigKey.AUTO_CREATE_TOPICS_ENABLE),
                        config.maxMessageBytes(),
                        config.sessionTimeoutMs()))
                .orElse(null);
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
                    + "; Kafka's protocol and gRPC each need their own port");
        }
    }
}
