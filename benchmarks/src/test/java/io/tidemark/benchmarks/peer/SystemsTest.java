// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemsTest {
    @Test
    void anotherBuildSuppliesItsClientButNotItsLauncher(@TempDir Path home) throws IOException {
        Path lib = Files.createDirectory(home.resolve("lib"));
        Files.createFile(lib.resolve("tidemark-cli-0.1.0-SNAPSHOT.jar"));
        Path client = Files.createFile(lib.resolve("tidemark-client-0.1.0-SNAPSHOT.jar"));

        assertThat(Systems.clientLibraries(home)).isEqualTo(client + File.pathSeparator);
    }
}
