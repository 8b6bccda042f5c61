// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.workload;

import io.tidemark.client.metadata.ClientConfig;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/** Translates the settings of a workload's Java clients for kafka-clients. */
public final class KafkaConfigs {
    private KafkaConfigs() {}

    /** The same timeouts and credentials, with these bootstrap addresses. */
    public static Map<String, Object> of(ClientConfig client, String bootstrap) {
        Map<String, Object> config = new HashMap<>(client.values());
        config.put("bootstrap.servers", bootstrap);
        if (config.containsKey("sasl.username")) {
            config.put("security.protocol", "SASL_SSL");
            config.put("ssl.truststore.type", "PEM");
            config.put("ssl.truststore.location", config.remove("ssl.ca.location"));
            config.put("sasl.mechanism", "SCRAM-SHA-256");
            config.put(
                    "sasl.jaas.config",
                    ScramLoginModule.class.getName() + " required username=\"" + config.remove("sasl.username")
                            + "\" password=\"" + config.remove("sasl.password") + "\";");
        } else {
            // The setup includes the handshake and the login, so secured clients keep the longer defaults.
            config.put("socket.connection.setup.timeout.ms", "2000");
            config.put("socket.connection.setup.timeout.max.ms", "3000");
        }
        return config;
    }
}
