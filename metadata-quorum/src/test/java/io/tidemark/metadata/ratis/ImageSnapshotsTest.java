// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.metadata.image.ClusterImage;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("root")
class ImageSnapshotsTest {
    @Test
    void aSnapshotWaitsInsteadOfTakingTheLastFreeSpace(@TempDir Path directory) throws Exception {
        assumeTrue(run("mount -t tmpfs -o size=4m tmpfs \"$0\"", directory), "this process may not mount");
        try {
            ImageSnapshots snapshots = ImageSnapshots.readOnly(directory);
            Path other = Files.write(directory.resolve("other"), new byte[3 << 20]);
            assertThatThrownBy(() -> snapshots.save(TermIndex.valueOf(1, 5), ClusterImage.EMPTY))
                    .hasMessageContaining("not enough disk space");

            Files.delete(other);
            assertThat(directory).isEmptyDirectory();
            snapshots.save(TermIndex.valueOf(1, 6), ClusterImage.EMPTY);
            assertThat(snapshots.getLatestSnapshot()).isNotNull();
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
