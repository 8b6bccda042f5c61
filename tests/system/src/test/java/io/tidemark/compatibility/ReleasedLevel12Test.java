// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The two sites, three voters, retractions, offset gap and version 4 backup of feature level 12 open intact. */
@Timeout(300)
class ReleasedLevel12Test {
    private static final Release RELEASE = Release.V0_5_0;

    @TempDir
    Path directory;

    @BeforeEach
    void unpack() throws IOException {
        RELEASE.unpack("stretched", directory);
    }

    @Test
    void theClusterServesItsRecordsAndContinuesAfterTheGap() throws IOException {
        try (StretchedCluster cluster = new StretchedCluster(NodeHost.THIS_JVM, directory)) {
            assertThat(SampleRetractions.visible(cluster.config())).isEqualTo(RELEASE.lines("visible"));
            assertThat(SampleRetractions.metadata(cluster::run))
                    .containsSubsequence(RELEASE.lines("stretched-metadata"));

            assertThat(SampleRetractions.append(cluster.config(), SampleRetractions.RESTORED, "third"))
                    .isEqualTo(lastVisibleOffset() + 10);
            cluster.run(SampleRetractions.BACKUP);
        }
    }

    @Test
    @Tag("ci")
    void theBackupRestoresItsRetractionsAndItsGapInANewCluster() throws IOException {
        assertThat(ReleasedLevel11Test.versionsOfCommits(directory)).contains(4);

        Path site = Files.createDirectory(directory.resolve("new"));
        try (SingleNode node = new SingleNode(NodeHost.THIS_JVM, site, List.of("cluster.id=new"))) {
            node.run("backup restore --yes --replication-factor 1 --repo DIR/../repository");

            assertThat(SampleRetractions.visible(node.config())).isEqualTo(RELEASE.lines("visible"));
        }
    }

    private static long lastVisibleOffset() throws IOException {
        List<String> lines = RELEASE.lines("visible");
        return Long.parseLong(lines.get(lines.size() - 1).split(" ", -1)[1]);
    }
}
