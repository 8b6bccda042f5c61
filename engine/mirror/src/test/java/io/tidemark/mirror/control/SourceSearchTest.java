// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.mirror.source.SourceAddress;
import io.tidemark.mirror.source.SourceCredentials;
import io.tidemark.mirror.source.SourceServers;
import io.tidemark.v1.MirrorLink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The choice among a link's servers. Nothing connects to them. */
class SourceSearchTest {
    private static final List<String> BROKERS = List.of("one:1", "two:1");
    private static final SourceAddress SERVERS = SourceAddress.parse("name:1,one:1,two:1", Map.of());

    @Test
    void theNameIsUsedOnlyWhileNoBrokerResponds() {
        assertThat(search(Map.of("name:1", "east", "two:1", "east")).address().servers())
                .isEqualTo("two:1,one:1");
        assertThat(search(Map.of("name:1", "east")).address().servers()).isEqualTo("name:1,one:1,two:1");
    }

    @Test
    void aServerOfAnotherClusterIsNeverUsed() {
        assertThat(search(Map.of("name:1", "west")).address().servers()).isEqualTo("one:1,two:1");
        assertThat(search(Map.of("one:1", "north", "two:1", "east")).address().servers())
                .isEqualTo("two:1");
        assertThatThrownBy(() -> search(Map.of("name:1", "west", "one:1", "west", "two:1", "west")))
                .hasMessageContaining("has id west, but the mirror follows east");
    }

    @Test
    void anOutageKeepsTheClientsAndAMovedNameReplacesThem() {
        assertThat(search(Map.of()).outdates(search(Map.of("one:1", "east")))).isFalse();
        assertThat(search(Map.of("name:1", "west")).outdates(search(Map.of()))).isTrue();
    }

    @Test
    void brokersGetCredentialsOnlyIfTheConfiguredAddressSelectsTheFile(@TempDir Path directory) throws IOException {
        SourceCredentials credentials = new SourceCredentials(Optional.of(directory));
        Path file = directory.resolve("east.properties");

        Files.writeString(file, "bootstrap.servers=name:1");
        assertThat(SourceServers.resolve(credentials, SERVERS, BROKERS).servers())
                .isEqualTo("name:1,one:1,two:1");
        Files.writeString(file, "bootstrap.servers=one:1");
        assertThat(SourceServers.resolve(credentials, SERVERS, BROKERS).servers())
                .isEqualTo("one:1");
    }

    private static SourceSearch search(Map<String, String> ids) {
        return SourceSearch.of(
                MirrorLink.newBuilder()
                        .setSourceClusterId("east")
                        .addAllSourceBrokers(BROKERS)
                        .build(),
                SERVERS,
                ids);
    }
}
