// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cluster;

import io.tidemark.cli.terminal.PropertiesText;
import io.tidemark.pki.CertificateDirectory;
import io.tidemark.pki.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The certificates of a secured cluster, and the administrator's settings for each kind of client.
 *
 * @param directory where they are stored
 */
public record AdminFiles(Path directory) {
    private static final String SERVERS = "bootstrap.servers";

    /** The CAs, and the certificates that they have issued. */
    public CertificateDirectory certificates() {
        return new CertificateDirectory(directory.resolve("certs"));
    }

    Path client() {
        return directory.resolve("client.properties");
    }

    /** The settings for Kafka's Java clients and tools. */
    public Path kafka() {
        return directory.resolve("kafka.properties");
    }

    /** The settings for kcat and other librdkafka clients. */
    public Path kcat() {
        return directory.resolve("kcat.conf");
    }

    /**
     * Writes the settings files that are missing.
     *
     * @param isMovable whether Tidemark's own file gets relative paths, which other clients would resolve elsewhere
     */
    public void write(String bootstrap, @Nullable String kafkaBootstrap, boolean isMovable) throws IOException {
        Map<String, String> client = certificates().clientSettings(CertificateDirectory.ADMIN);
        Map<String, String> kafka = certificates().kafkaSettings(CertificateDirectory.ADMIN);
        Map<String, String> kcat = certificates().clientSettings(CertificateDirectory.ADMIN);
        if (isMovable) {
            client.replaceAll((key, value) ->
                    key.endsWith(".location") ? "certs/" + Path.of(value).getFileName() : value);
        }
        client.put(SERVERS, bootstrap);
        if (kafkaBootstrap != null) {
            kafka.put(SERVERS, kafkaBootstrap);
            kcat.put(SERVERS, kafkaBootstrap);
        }
        writeIfMissing(client(), PropertiesText.of(client));
        writeIfMissing(kafka(), PropertiesText.of(kafka));
        // kcat's format has no escapes.
        writeIfMissing(
                kcat(),
                kcat.entrySet().stream()
                        .map(each -> each.getKey() + "=" + each.getValue() + "\n")
                        .collect(Collectors.joining()));
    }

    private static void writeIfMissing(Path file, String text) throws IOException {
        if (Files.notExists(file)) {
            PrivateFiles.write(file, text);
        }
    }
}
