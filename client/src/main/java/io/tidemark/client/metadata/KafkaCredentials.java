// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Translates the security settings of a {@code client.properties} file for Kafka's Java tools into ours. */
final class KafkaCredentials {
    private static final String JAAS = "sasl.jaas.config";
    private static final Set<String> PASSWORD_MODULES = Set.of(
            "org.apache.kafka.common.security.plain.PlainLoginModule",
            "org.apache.kafka.common.security.scram.ScramLoginModule");

    /** The content of a store decides its type, and the newest TLS version of both sides is negotiated. */
    private static final List<String> IMPLIED = List.of("ssl.truststore.type", "ssl.keystore.type", "ssl.protocol");

    private KafkaCredentials() {}

    /** Throws {@link IllegalArgumentException} with a message that quotes no value. */
    static void translate(Map<String, String> settings) {
        put(settings, ClientKeys.SSL_CA, "ssl.truststore.location", settings.remove("ssl.truststore.location"));
        put(settings, ClientKeys.SSL_CERTIFICATE, "ssl.keystore.location", settings.remove("ssl.keystore.location"));
        IMPLIED.forEach(settings::remove);
        // A list without TLS 1.2 is a restriction that the client would not apply, so it remains and is refused.
        settings.computeIfPresent("ssl.enabled.protocols", (name, list) -> list.contains("TLSv1.2") ? null : list);
        String jaas = settings.remove(JAAS);
        if (jaas != null && !jaas.isBlank()) {
            Map<String, String> options = loginOptions(jaas);
            require(options.keySet().equals(Set.of("username", "password")));
            put(settings, ClientKeys.SASL_USERNAME, JAAS, options.get("username"));
            put(settings, ClientKeys.SASL_PASSWORD, JAAS, options.get("password"));
        }
    }

    private static void put(
            Map<String, String> settings, ConfigKey<String> key, String origin, @Nullable String value) {
        if (value == null || value.isEmpty()) {
            return;
        }
        String previous = settings.put(key.name(), value);
        if (previous != null && !previous.equals(value)) {
            throw new IllegalArgumentException(origin + " and " + key.name() + " contradict each other; keep one");
        }
    }

    /** Quotes and escapes follow {@link StreamTokenizer}, as in every JAAS configuration. */
    private static Map<String, String> loginOptions(String jaas) {
        StreamTokenizer tokens = new StreamTokenizer(new StringReader(jaas));
        tokens.wordChars('_', '_');
        tokens.wordChars('$', '$');
        require(PASSWORD_MODULES.contains(word(tokens, next(tokens))));
        word(tokens, next(tokens));
        Map<String, String> options = new HashMap<>();
        for (int type = next(tokens); type != ';'; type = next(tokens)) {
            String name = word(tokens, type);
            require(next(tokens) == '=');
            options.put(name, word(tokens, next(tokens)));
        }
        require(next(tokens) == StreamTokenizer.TT_EOF);
        return options;
    }

    private static int next(StreamTokenizer tokens) {
        try {
            return tokens.nextToken();
        } catch (IOException e) {
            throw new IllegalStateException("reading a string cannot fail", e);
        }
    }

    private static String word(StreamTokenizer tokens, int type) {
        require(type == StreamTokenizer.TT_WORD || type == '"' || type == '\'');
        return tokens.sval;
    }

    private static void require(boolean condition) {
        if (!condition) {
            throw new IllegalArgumentException(
                    JAAS + " must name Kafka's PlainLoginModule or ScramLoginModule, followed by"
                            + " required username=\"...\" password=\"...\"; for a token, use sasl.oauthbearer.token.file");
        }
    }
}
