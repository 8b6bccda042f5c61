// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterAccessTest {
    private final Path directory;

    ClusterAccessTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        Files.writeString(ClusterDirectory.file(directory), "{\"bootstrap\": \"127.0.0.1:1,127.0.0.1:2\"}");
        Files.writeString(directory.resolve("client.properties"), "sasl.username=admin\nsasl.password=hunter2");
    }

    @Test
    void aDirectorysCredentialsGoOnlyToItsOwnNodes() {
        assertThat(settings(null, Map.of("linger.ms", "1"))).containsKey("sasl.password");
        assertThat(settings("127.0.0.1:2", Map.of())).containsKey("sasl.password");
        assertThat(settings("127.0.0.1:2,127.0.0.1:3", Map.of())).doesNotContainKey("sasl.password");
        assertThat(settings(null, Map.of("bootstrap.servers", "127.0.0.1:3")))
                .containsEntry("bootstrap.servers", "127.0.0.1:1,127.0.0.1:2");
    }

    @Test
    void ownSecuritySettingsReplaceTheAdministrators() {
        assertThat(settings(null, Map.of("security.protocol", "SSL")))
                .doesNotContainKeys("sasl.username", "sasl.password");
    }

    @Test
    void aSecretIsRefusedAsAnArgument() {
        assertThatThrownBy(() -> settings(null, Map.of("sasl.password", "hunter2")))
                .hasMessageContaining("must not be an argument")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void aSourceHasNoDefaultAddress() {
        assertThatThrownBy(() -> ClusterAccess.ofSource(null, null, directory.resolve("client.properties")))
                .hasMessageContaining("has no bootstrap.servers");
    }

    private Map<String, String> settings(@Nullable String servers, Map<String, String> overrides) {
        return ClusterAccess.of(servers, directory, null, overrides)
                .clientConfig(Map.of())
                .values();
    }
}
