// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import io.tidemark.text.JaasEntry;
import io.tidemark.text.KeytabEntry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Translates the address and security settings of a {@code client.properties} file for Kafka's Java tools or librdkafka into ours. */
final class KafkaCredentials {
    static final String KEYTAB = "sasl.kerberos.keytab";

    private static final String JAAS = "sasl.jaas.config";
    private static final Set<String> PASSWORD_MODULES = Set.of(
            "org.apache.kafka.common.security.plain.PlainLoginModule",
            "org.apache.kafka.common.security.scram.ScramLoginModule");

    /**
     * The content of a store decides its type, and the newest TLS version of both sides is negotiated. Only a broker reads {@code
     * ssl.client.auth}, but Kafka's examples for clients have it.
     */
    private static final List<String> IMPLIED =
            List.of("ssl.truststore.type", "ssl.keystore.type", "ssl.protocol", "ssl.client.auth");

    /** Kafka's and librdkafka's settings whose value is PEM text, each with ours for a file. */
    private static final Map<String, String> INLINE = new TreeMap<>(Map.of(
            "ssl.truststore.certificates", ClientKeys.SSL_CA.name(),
            "ssl.ca.pem", ClientKeys.SSL_CA.name(),
            "ssl.keystore.certificate.chain", ClientKeys.SSL_CERTIFICATE.name(),
            "ssl.certificate.pem", ClientKeys.SSL_CERTIFICATE.name(),
            "ssl.keystore.key", ClientKeys.SSL_KEY.name(),
            "ssl.key.pem", ClientKeys.SSL_KEY.name()));

    private KafkaCredentials() {}

    /** Throws {@link IllegalArgumentException} with a message that quotes no value. */
    static void translate(Map<String, String> settings) {
        INLINE.forEach((name, instead) -> {
            String text = settings.remove(name);
            if (text != null && !text.isEmpty()) {
                throw new IllegalArgumentException(name + " is not supported, because certificates and keys are read"
                        + " from files; save its text as a PEM file, and name it in " + instead);
            }
        });
        put(settings, ClientKeys.SSL_CA.name(), "ssl.truststore.location", settings.remove("ssl.truststore.location"));
        put(
                settings,
                ClientKeys.SSL_CERTIFICATE.name(),
                "ssl.keystore.location",
                settings.remove("ssl.keystore.location"));
        put(settings, ClientKeys.SASL_MECHANISM.name(), "sasl.mechanisms", settings.remove("sasl.mechanisms"));
        put(
                settings,
                ClientKeys.BOOTSTRAP_SERVERS.name(),
                "metadata.broker.list",
                settings.remove("metadata.broker.list"));
        IMPLIED.forEach(settings::remove);
        // A list without TLS 1.2 is a restriction that the client would not apply, so it remains and is refused.
        settings.computeIfPresent("ssl.enabled.protocols", (name, list) -> list.contains("TLSv1.2") ? null : list);
        String jaas = settings.remove(JAAS);
        if (jaas != null && jaas.strip().startsWith(KeytabEntry.MODULE)) {
            translateKeytab(settings, jaas);
        } else if (jaas != null && !jaas.isBlank()) {
            Map<String, String> options = JaasEntry.parse(jaas)
                    .filter(entry -> PASSWORD_MODULES.contains(entry.module()))
                    .map(JaasEntry::options)
                    .orElse(Map.of());
            require(options.keySet().equals(Set.of("username", "password")));
            put(settings, ClientKeys.SASL_USERNAME.name(), JAAS, options.get("username"));
            put(settings, ClientKeys.SASL_PASSWORD.name(), JAAS, options.get("password"));
        }
    }

    private static void put(Map<String, String> settings, String key, String origin, @Nullable String value) {
        if (value == null || value.isEmpty()) {
            return;
        }
        String previous = settings.put(key, value);
        if (previous != null && !previous.equals(value)) {
            throw new IllegalArgumentException(origin + " and " + key + " contradict each other; keep one");
        }
    }

    /** Only a mirror's Kafka source accepts the result. The names are librdkafka's. */
    private static void translateKeytab(Map<String, String> settings, String jaas) {
        KeytabEntry entry;
        try {
            entry = KeytabEntry.parse(jaas);
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(JAAS + " " + invalid.getMessage(), invalid);
        }
        put(settings, "sasl.kerberos.principal", JAAS, entry.principal());
        put(settings, KEYTAB, JAAS, entry.keytab());
        put(settings, "sasl.kerberos.service.name", JAAS, entry.serviceName());
    }

    private static void require(boolean condition) {
        if (!condition) {
            throw new IllegalArgumentException(
                    JAAS + " must name Kafka's PlainLoginModule or ScramLoginModule, followed by"
                            + " required username=\"...\" password=\"...\"; for a token, use sasl.oauthbearer.token.file");
        }
    }
}
