// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import io.tidemark.text.TextFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** Reads client settings from a {@code .properties} file, which may spell credentials as Kafka's Java clients do. */
public final class ClientProperties {
    private static final List<String> PATHS = List.of(
            ClientKeys.SSL_CA.name(),
            ClientKeys.SSL_CERTIFICATE.name(),
            ClientKeys.SSL_KEY.name(),
            ClientKeys.SSL_CRL.name(),
            ClientKeys.SASL_PASSWORD_FILE.name(),
            ClientKeys.SASL_TOKEN_FILE.name(),
            KafkaCredentials.KEYTAB);

    private static final List<String> KAFKA_STORES = List.of("ssl.truststore.location", "ssl.keystore.location");

    /** Kafka's settings that have the looks of a stray secret: no dot, or often no value. */
    private static final List<String> NO_SECRETS =
            List.of("retries", "interceptor.classes", "metric.reporters", "partitioner.class");

    private ClientProperties() {}

    /**
     * Returns the settings for a {@link ClientConfig}. Relative paths start at the file's directory, and {@code ~/} at the home directory.
     *
     * @throws IOException with a message that names the file and the cause
     */
    public static SortedMap<String, String> read(Path file) throws IOException {
        SortedMap<String, String> settings = TextFiles.readProperties(file);
        try {
            KAFKA_STORES.forEach(key -> settings.computeIfPresent(key, (name, value) -> locateStore(file, value)));
            KafkaCredentials.translate(settings);
        } catch (IllegalArgumentException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
        if (mayHaveStraySecret(settings)) {
            throw new IOException(
                    file + " has a line that is not a known SETTING=VALUE; keep each value on the line of its setting");
        }
        for (String key : PATHS) {
            try {
                settings.computeIfPresent(key, (name, value) -> resolve(file, value));
            } catch (InvalidPathException e) {
                throw new IOException(file + ": " + key + " is not a valid path", e);
            }
        }
        return settings;
    }

    /** A password file given by mistake, or a secret on a line of its own, must not be quoted as an unknown setting. */
    private static boolean mayHaveStraySecret(Map<String, String> settings) {
        boolean isSuspect = settings.size() == 1 || settings.containsValue("");
        return settings.entrySet().stream()
                .filter(entry ->
                        ClientKeys.SETTINGS.named(entry.getKey()) == null && !NO_SECRETS.contains(entry.getKey()))
                .anyMatch(entry -> entry.getValue().matches("=?")
                        || (isSuspect && !entry.getKey().contains(".")));
    }

    /** Kafka's tools start a relative path at the working directory. A store beside the file takes precedence. */
    private static String locateStore(Path file, String value) {
        File asInKafka = new File(value);
        return asInKafka.isFile() && !Files.exists(Path.of(resolve(file, value))) ? asInKafka.getAbsolutePath() : value;
    }

    private static String resolve(Path file, String value) {
        if (value.startsWith("~/")) {
            return System.getProperty("user.home") + value.substring(1);
        }
        // A pipe has no directory.
        return value.isEmpty() || !Files.isRegularFile(file)
                ? value
                : file.toAbsolutePath().resolveSibling(value).toString();
    }
}
