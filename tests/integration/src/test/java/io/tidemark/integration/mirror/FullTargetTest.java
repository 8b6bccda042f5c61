// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.integration.mirror.LinkSite.eventually;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_COPYING;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_RETRYING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.client.TopicPartition;
import io.tidemark.v1.MirrorPartitionStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A target on a real volume of 96 MiB. Skipped where the process may not mount one. */
@Tag("full")
@Timeout(300)
class FullTargetTest {
    /** Each record has this as its key and its value. */
    private static final String HALF = "x".repeat(250_000);

    @Test
    void aMirrorReportsAFullDiskAndResumesWhenThereIsSpace(@TempDir Path directory) throws Exception {
        try (LinkSite source = new LinkSite(1);
                LinkSite target = new LinkSite(1)) {
            Path volume = target.cluster.dataDirectory(1);
            target.cluster.stop(1);
            DiskCopy.take(volume, directory.resolve("copy"));
            assumeTrue(run("mount", "-t", "tmpfs", "-o", "size=96m", "tmpfs", volume.toString()));
            try {
                assertThat(run("cp", "-a", "--sparse=always", directory.resolve("copy") + "/.", volume.toString()))
                        .isTrue();
                target.startStoppedNodes();
                fillAndFree(source, target, volume);
            } finally {
                target.cluster.runningNodeIds().forEach(target.cluster::kill);
                assertThat(run("umount", "-l", volume.toString())).isTrue();
            }
        }
    }

    private static void fillAndFree(LinkSite source, LinkSite target, Path volume) throws IOException {
        source.admin.createTopic("dr", 1, 1, Map.of("segment.bytes", String.valueOf(4 << 20)));
        source.write("dr", "a");
        target.mirrors.create(source.spec("dr").build());
        target.awaitRecords("dr", "a");

        Path other = Files.write(volume.resolve("other"), new byte[50 << 20]);
        write(source, 60);
        awaitFull(target);
        assertThatThrownBy(() -> target.mirrors.switchover("dr")).hasMessageContaining("not started");
        Files.delete(other);
        awaitCopied(target, 61);

        write(source, 100);
        awaitFull(target);
        source.admin.deleteRecords(Map.of(new TopicPartition("dr", 0), 100L));
        awaitCopied(target, 161);
    }

    private static void write(LinkSite source, int count) {
        source.write("dr", Collections.nCopies(count, HALF).toArray(String[]::new));
    }

    private static void awaitFull(LinkSite target) {
        eventually(() -> assertThat(partitions(target)).singleElement().satisfies(partition -> {
            assertThat(partition.getState()).isEqualTo(MIRROR_PARTITION_STATE_RETRYING);
            assertThat(partition.getMessage())
                    .contains("cannot write to the mirror")
                    .containsIgnoringCase("disk");
            assertThat(partition.getLagRecords()).isPositive();
        }));
    }

    private static void awaitCopied(LinkSite target, long endOffset) {
        eventually(() -> assertThat(partitions(target)).singleElement().satisfies(partition -> {
            assertThat(partition.getState()).as("%s", partition).isEqualTo(MIRROR_PARTITION_STATE_COPYING);
            assertThat(partition.getEndOffset()).isEqualTo(endOffset);
            assertThat(partition.getGapsList()).isEmpty();
        }));
    }

    private static List<MirrorPartitionStatus> partitions(LinkSite target) {
        return target.mirrors.describe("dr").getPartitionsList();
    }

    private static boolean run(String... command) throws InterruptedException {
        try {
            return new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException noSuchCommand) {
            return false;
        }
    }
}
