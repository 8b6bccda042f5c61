// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.peer;

import io.tidemark.pki.CertificateDirectory;
import io.tidemark.pki.ClusterAuthorities;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The settings that put every connection of a benchmark cluster on mutual TLS. All are empty for a plaintext cluster. */
record Encryption(@Nullable CertificateDirectory files) {
    static Encryption of(boolean isEnabled, Path directory, int nodeCount) throws IOException {
        if (!isEnabled) {
            return new Encryption(null);
        }
        CertificateDirectory files = ClusterAuthorities.createLocal(directory.resolve("certs"), nodeCount)
                .files();
        Files.writeString(bothCas(files), Files.readString(files.nodeCa()) + Files.readString(files.clientCa()));
        return new Encryption(files);
    }

    private static Path bothCas(CertificateDirectory files) {
        return files.path().resolve("both-cas.crt");
    }

    boolean isEnabled() {
        return files != null;
    }

    Map<String, String> tidemarkNode(int nodeId) {
        return files == null ? Map.of() : files.nodeSettings(nodeId);
    }

    Map<String, String> tidemarkClient() {
        return files == null ? Map.of() : files.clientSettings(CertificateDirectory.ADMIN);
    }

    Map<String, String> kafkaClient() {
        return files == null ? Map.of() : files.kafkaSettings(CertificateDirectory.ADMIN);
    }

    Map<String, String> kafkaBroker(int nodeId) {
        return files == null
                ? Map.of()
                : Map.of(
                        "listener.security.protocol.map", "CONTROLLER:SSL,SSL:SSL",
                        "inter.broker.listener.name", "SSL",
                        "ssl.client.auth", "required",
                        "ssl.keystore.type", "PEM",
                        "ssl.keystore.location", files.node(nodeId).toString(),
                        "ssl.truststore.type", "PEM",
                        "ssl.truststore.location", bothCas(files).toString());
    }
}
