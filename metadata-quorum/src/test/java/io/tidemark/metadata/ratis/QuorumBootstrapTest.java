// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuorumBootstrapTest {
    @Test
    void aNewOrExistingQuorumDirectoryIsPrivate(@TempDir Path directory) throws Exception {
        DirectoryFormat.format(directory, "test-cluster", 1);
        QuorumBootstrap bootstrap = new QuorumBootstrap(DirectoryFormat.open(directory), 0);
        bootstrap.startupOption();
        assertPrivate(bootstrap.quorumDirectory());

        bootstrap.create(1, null);
        assertPrivate(bootstrap.quorumDirectory());

        Files.setPosixFilePermissions(bootstrap.quorumDirectory(), PosixFilePermissions.fromString("rwxr-xr-x"));
        bootstrap.startupOption();
        assertPrivate(bootstrap.quorumDirectory());
    }

    private static void assertPrivate(Path directory) throws IOException {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
                .isEqualTo("rwx------");
    }
}
