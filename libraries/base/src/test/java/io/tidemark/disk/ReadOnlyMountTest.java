// SPDX-License-Identifier: Apache-2.0
package io.tidemark.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("root")
class ReadOnlyMountTest {
    @Test
    void theHintFollowsTheMountInEveryLocale(@TempDir Path directory) throws Exception {
        String file = directory.resolve("topics/orders-0/mark").toString();
        Exception german = new FileSystemException(file, null, "Das Dateisystem ist nur lesbar");
        assertThat(FileFaults.refusal(german)).isEmpty();

        assumeTrue(run("mount -t tmpfs -o ro,size=1m tmpfs \"$0\"", directory), "this process may not mount");
        try {
            assertThat(FileFaults.describe(german)).contains(file, "ReadWritePaths");
            assertThat(FileFaults.refusal(new NoSuchFileException(file))).isEmpty();
        } finally {
            assertThat(run("umount -l \"$0\"", directory)).isTrue();
        }
    }

    private static boolean run(String script, Path directory) throws Exception {
        return new ProcessBuilder("sh", "-c", script, directory.toString())
                        .start()
                        .waitFor()
                == 0;
    }
}
