// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.ratis.DirectoryFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Other users of the machine cannot enter a data directory, whoever created it. */
class PrivateDataTest {
    @TempDir
    Path parent = Path.of("");

    @Test
    void formattingCreatesAPrivateDirectory() throws IOException {
        DirectoryFormat.format(parent.resolve("new/data"), "private", 1);

        assertThat(mode(parent.resolve("new/data"))).isEqualTo("700");
    }

    @ParameterizedTest
    @CsvSource({"755, 700", "777, 770", "2775, 2770", "750, 750"})
    void aStartClosesAnExistingDirectoryButKeepsAGroupThatWasGivenAccess(String before, String after) throws Exception {
        DirectoryFormat.format(parent, "private", 1);
        Files.setAttribute(parent, "unix:mode", Integer.parseInt(before, 8));

        open();

        assertThat(mode(parent)).isEqualTo(after);
    }

    @Test
    void inASharedVolumeTheContentsAreClosedInstead() throws Exception {
        Files.setAttribute(parent, "unix:mode", 01777);
        DirectoryFormat.format(parent, "private", 1);
        Files.setAttribute(Files.createDirectory(parent.resolve("topics")), "unix:mode", 0755);

        open();

        assertThat(mode(parent)).isEqualTo("1777");
        assertThat(mode(parent.resolve("topics"))).isEqualTo("700");
        assertThat(mode(parent.resolve("meta.properties"))).isEqualTo("600");
    }

    private void open() throws ConfigException, StartupException {
        DataDirectory.open(LoneNode.config(parent, List.of(9092, 9093), Map.of()));
    }

    private static String mode(Path path) throws IOException {
        return Integer.toOctalString((int) Files.getAttribute(path, "unix:mode") & 07777);
    }
}
