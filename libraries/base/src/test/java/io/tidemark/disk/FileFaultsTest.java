// SPDX-License-Identifier: Apache-2.0
package io.tidemark.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import org.junit.jupiter.api.Test;

class FileFaultsTest {
    @Test
    void aForbiddenFileIsNamedWithTheRemedyHoweverItIsWrapped() {
        Exception denied = new AccessDeniedException("/data/a (1)");

        assertThat(FileFaults.describe(new IOException("no log", new IllegalStateException(denied))))
                .startsWith("permission denied: /data/a (1);")
                .contains("chown");
    }

    @Test
    void aReadOnlyMountPointsAtTheServicesSandbox() {
        assertThat(FileFaults.describe(new FileSystemException("/data/.lock", null, "Read-only file system")))
                .contains("/data/.lock", "ReadWritePaths");
    }

    @Test
    void otherFailuresAreNoRefusalsAndNeverOnlyAPath() {
        assertThat(FileFaults.refusal(new FileNotFoundException("/data/a (Input/output error)")))
                .isEmpty();
        assertThat(FileFaults.describe(new IOException("bad checksum"))).isEqualTo("bad checksum");
        assertThat(FileFaults.describe(new NoSuchFileException("/data/a"))).isEqualTo("NoSuchFileException: /data/a");
    }
}
