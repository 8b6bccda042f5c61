// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TlsSettingsTest {
    private static NodeConfig config(Map<String, String> settings) throws ConfigException {
        return LoneNode.config(Path.of("data"), List.of(9092, 9093), settings);
    }

    @Test
    void incompleteSettingsAreRefusedInsteadOfFallingBackToPlaintext() {
        assertThatThrownBy(() -> config(Map.of("ssl.node.mode", "require"))).hasMessageContaining("TLS is off");
        assertThatThrownBy(() -> config(Map.of("ssl.ca.location", "ca.crt")))
                .hasMessageContaining("needs ssl.certificate.location");
        assertThatThrownBy(() -> config(Map.of("ssl.certificate.location", "node.pem")))
                .hasMessageContaining("needs ssl.ca.location");
        assertThatThrownBy(() -> config(Map.of("ssl.keystore.location", "node.jks")))
                .hasMessageContaining("PEM files");
        assertThatThrownBy(() -> config(Map.of(
                        "ssl.certificate.location",
                        "node.pem",
                        "ssl.ca.location",
                        "ca.crt",
                        "ssl.node.mode",
                        "accept")))
                .hasMessageContaining("ssl.allow.plaintext.clients=true");
        assertThatThrownBy(() ->
                        Node.start(config(Map.of("ssl.certificate.location", "node.pem", "ssl.ca.location", "ca.crt"))))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("node.pem does not exist");
    }
}
