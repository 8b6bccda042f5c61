// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientKeys;
import io.tidemark.client.metadata.ClientSecurity;
import io.tidemark.mirror.source.SourceAddress;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.security.authenticator.DefaultLogin;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslClientProvider;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/**
 * Applies Tidemark's client security settings to Kafka's clients, so that both kinds of source take the same settings
 * and pick up rotated files. An instance reaches {@link SourceEngines} and {@link SourceLogin} as a config value.
 */
record SourceSecurity(ClientConfig config, SSLContext tls) {
    private static final String KEY = "tidemark.security";

    /** Kafka's settings; none for plaintext. Throws {@link IllegalArgumentException} if a setting or file is invalid. */
    static Map<String, Object> kafkaSettings(SourceAddress address) {
        Map<String, String> values = new TreeMap<>(address.settings());
        values.keySet().removeIf(name -> !ClientSecurity.isSecuritySetting(name));
        values.put(ClientKeys.BOOTSTRAP_SERVERS.name(), address.servers());
        Map<String, Object> kerberos = SourceKerberos.extract(values);
        ClientConfig config = new ClientConfig(values);
        ClientSecurity security = new ClientSecurity(config);
        if (!security.usesTls()) {
            return kerberos;
        }
        try {
            Map<String, Object> settings = new TreeMap<>(Map.of(
                    "security.protocol",
                    "SSL",
                    "ssl.engine.factory.class",
                    SourceEngines.class,
                    KEY,
                    new SourceSecurity(config, security.tls().jdkContext())));
            if (security.hasPassword() || security.hasToken()) {
                // Reports a missing file now instead of at the first login.
                security.secret();
                settings.putAll(
                        loginSettings(security.hasToken() ? "OAUTHBEARER" : config.get(ClientKeys.SASL_MECHANISM)));
            }
            settings.putAll(kerberos);
            return settings;
        } catch (IOException e) {
            throw new IllegalArgumentException("invalid security settings: " + e.getMessage(), e);
        }
    }

    private static Map<String, Object> loginSettings(String mechanism) {
        if (mechanism.isEmpty()) {
            throw new IllegalArgumentException(
                    "a password for Kafka needs sasl.mechanism: PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512");
        }
        OAuthBearerSaslClientProvider.initialize();
        // Kafka requires a login module. This one only registers SCRAM; SourceLogin supplies the credentials.
        return Map.of(
                "security.protocol",
                "SASL_SSL",
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                ScramLoginModule.class.getName() + " required;",
                "sasl.login.class",
                DefaultLogin.class,
                "sasl.client.callback.handler.class",
                SourceLogin.class);
    }

    static SourceSecurity in(Map<String, ?> kafkaSettings) {
        return (SourceSecurity) Objects.requireNonNull(kafkaSettings.get(KEY));
    }
}
