// SPDX-License-Identifier: Apache-2.0
package io.tidemark.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cloud libraries as the distribution ships them. */
class CloudStoresTest {
    private static final Map<String, String> STATIC_CREDENTIALS = Map.of(
            "AWS_ACCESS_KEY_ID", "test",
            "AWS_SECRET_ACCESS_KEY", "test",
            "AWS_EC2_METADATA_DISABLED", "true",
            "AZURE_STORAGE_ACCOUNT", "test",
            "AZURE_STORAGE_KEY", "dGVzdA==",
            "AZURE_TELEMETRY_DISABLED", "true",
            "GOOGLE_OAUTH_ACCESS_TOKEN", "test",
            "NO_GCE_CHECK", "true");

    private final Distribution distribution = Distribution.built();

    @Test
    void theyAreSeparateFromTheBrokersLibraries() throws IOException {
        assertThat(artifacts("lib/stores"))
                .contains("tidemark-backup-stores", "s3", "azure-storage-blob", "google-api-services-storage")
                .doesNotContain("s3proxy")
                .doesNotContainAnyElementsOf(artifacts("lib"));
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(strings = {"s3", "azure", "gs"})
    void theBackupCommandReportsADenialInOneLine(String scheme, @TempDir Path directory) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(403, -1);
            exchange.close();
        });
        server.start();
        try {
            String uri = scheme + "://bucket?endpoint=http://127.0.0.1:"
                    + server.getAddress().getPort() + "/test";
            Distribution.Ended ended =
                    distribution.run(directory, STATIC_CREDENTIALS, List.of("backup", "list", "--repo", uri));

            assertThat(ended.err())
                    .contains(scheme + "://bucket", "HTTP 403", "credentials")
                    .doesNotContain("internal error")
                    .hasLineCount(1);
            assertThat(ended.exitCode()).isEqualTo(1);
        } finally {
            server.stop(0);
        }
    }

    private List<String> artifacts(String directory) throws IOException {
        try (Stream<Path> files = Files.list(distribution.home().resolve(directory))) {
            return files.map(file -> String.valueOf(file.getFileName()).replaceFirst("-v?\\d.*", ""))
                    // AWS and Android each have an artifact with this name.
                    .filter(name -> !name.equals("annotations"))
                    .toList();
        }
    }
}
