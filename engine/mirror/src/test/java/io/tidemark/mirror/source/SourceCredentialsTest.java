// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SourceCredentialsTest {
    private final Path directory;

    SourceCredentialsTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        Files.writeString(
                directory.resolve("east.properties"), "bootstrap.servers=east-1:1,east-2:1\nsasl.password=hunter2");
        Files.writeString(directory.resolve("broken.properties"), "hunter2");
    }

    @Test
    void credentialsGoOnlyToTheServersOfTheirFile() {
        SourceAddress resolved = resolve("other:1,EAST-2:1");
        assertThat(resolved.servers()).isEqualTo("east-1:1,east-2:1");
        assertThat(resolved.settings()).containsOnlyKeys("sasl.password");
        assertThat(resolved.toString()).doesNotContain("hunter2");
    }

    @Test
    void aSourceNeedsExactlyOneFile() throws IOException {
        assertThatThrownBy(() -> resolve("other:1"))
                .hasMessageContainingAll("no .properties file", "broken.properties")
                .hasMessageNotContaining("hunter2");
        Files.copy(directory.resolve("east.properties"), directory.resolve("old.properties"));
        assertThatThrownBy(() -> resolve("east-1:1")).hasMessageContaining("keep one");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sasl.password",
                "sasl.oauthbearer.token.file",
                "ssl.key.location",
                "ssl.endpoint.identification.algorithm",
                "security.protocol"
            })
    void aLinkCannotCarrySecuritySettings(String name) {
        for (Optional<Path> configured : List.of(Optional.of(directory), Optional.<Path>empty())) {
            assertThatThrownBy(() -> new SourceCredentials(configured)
                            .resolve(SourceAddress.parse("east-1:1", Map.of(name, "hunter2"))))
                    .hasMessageContaining("cannot store the setting " + name)
                    .hasMessageNotContaining("hunter2");
        }
    }

    private SourceAddress resolve(String source) {
        return new SourceCredentials(Optional.of(directory)).resolve(SourceAddress.parse(source, Map.of()));
    }
}
