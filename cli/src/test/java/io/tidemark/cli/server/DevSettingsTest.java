// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.metadata.ratis.DirectoryFormat;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DevSettingsTest {
    @TempDir
    private Path directory = Path.of("");

    private Map<String, String> effective(DevSettings settings) throws Exception {
        return settings.load(DevDirectory.at(directory)).effective();
    }

    @Test
    void listensOnLoopbackAndIgnoresTheIdentityOfARealNodeInTheEnvironment() throws Exception {
        Map<String, String> environment = Map.of(
                "TIDEMARK_LOG_DIRS", "/var/lib/tidemark",
                "TIDEMARK_PROCESS_ROLES", "broker",
                "TIDEMARK_MIN_INSYNC_REPLICAS", "3");

        assertThat(effective(new DevSettings(null, null, Map.of(), environment)))
                .containsEntry("listeners", "127.0.0.1:9092")
                .containsEntry("auto.create.topics.enable", "true")
                .containsEntry("log.dirs", directory.toString())
                .containsEntry("process.roles", "broker,quorum")
                .containsEntry("min.insync.replicas", "3");
    }

    @Test
    void aWildcardIsAdvertisedAsLocalhostUnlessTheUserSaysOtherwise() throws Exception {
        assertThat(effective(new DevSettings("0.0.0.0", 19_092, Map.of(), Map.of())))
                .containsEntry("advertised.listeners", "localhost:19092");
        assertThat(effective(
                        new DevSettings("::", null, Map.of(), Map.of("TIDEMARK_ADVERTISED_LISTENERS", "log:9092"))))
                .containsEntry("advertised.listeners", "log:9092");
    }

    @Test
    void refusesWhatWouldMakeItAnotherNode() {
        assertThatThrownBy(() -> new DevSettings(null, null, Map.of("log.dirs", "/data"), Map.of()))
                .hasMessageContaining("use --dir");
        assertThatThrownBy(() -> new DevSettings("a:1", null, Map.of(), Map.of()))
                .hasMessageContaining("--bind");
        assertThatThrownBy(() -> new DevSettings(null, 70_000, Map.of(), Map.of()))
                .hasMessageContaining("--port");
    }

    @Test
    void usesOnlyADirectoryThatItCreated() throws Exception {
        DevDirectory own = DevDirectory.at(directory.resolve("own"));
        own.claim();
        DirectoryFormat.format(directory.resolve("real"), "production", 1);
        Path documents = directory.resolve("documents");
        Files.createDirectories(documents.resolve("letters"));

        assertThat(DevDirectory.at(own.path())).isEqualTo(own);
        assertThatThrownBy(() -> DevDirectory.at(directory.resolve("real")))
                .hasMessageContaining("belongs to cluster production");
        assertThatThrownBy(() -> DevDirectory.at(documents).claim()).hasMessageContaining("contains other files");
        assertThat(documents.toFile().list()).containsExactly("letters");
    }
}
