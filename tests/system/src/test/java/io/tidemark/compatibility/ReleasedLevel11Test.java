// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.chaos.process.Shell;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The tiered topic, the share group, the carried users and the version 3 backup of feature level 11 open intact. */
@Timeout(300)
class ReleasedLevel11Test {
    private static final Release RELEASE = Release.V0_4_0;

    @TempDir
    Path directory;

    @BeforeEach
    void unpack() throws IOException {
        RELEASE.unpack("secured-sites", directory);
    }

    @Test
    void tieredRecordsJobsAndCarriedUsersOpen() throws IOException {
        try (SecuredSites sites = new SecuredSites(NodeHost.THIS_JVM, directory)) {
            assertThat(SampleTier.records(sites.east())).isEqualTo(RELEASE.lines("tiered"));
            assertThat(SampleTier.committed(sites.west(), SampleTier.TOPIC)).isEqualTo(committed());
            assertThat(SampleQueue.contents(sites.east())).isEqualTo(RELEASE.lines("queue"));
            assertThat(sites.access()).containsSubsequence(RELEASE.lines("secured-access"));

            // The link cannot learn of these again, so it deletes them only if it still knows that it has copied them.
            sites.east().run("user delete bob --yes");
            sites.east().run("acl remove --user alice --topic jobs --yes");
            sites.east().run("quota delete --user alice");
            sites.resumeLink();
            ProcessCluster.await(
                    "the deletions follow",
                    SingleNode.LIMIT,
                    () -> !sites.west().run("user list").contains("bob")
                            && !sites.west().run("quota list").contains("alice")
                            && sites.west().run("acl list").lines().noneMatch(acl -> acl.matches(".*alice.* jobs .*")));
            assertThat(sites.west().run("user list")).contains("alice", "carol");
        }
    }

    @Test
    @Tag("ci")
    void theBackupRestoresAndTheObjectsMountInANewCluster() throws IOException {
        assertThat(versionsOfCommits(directory)).contains(3);
        Shell.run(
                "rm",
                "-r",
                directory.resolve("east").toString(),
                directory.resolve("west").toString());

        try (SingleNode node = SecuredSites.start(NodeHost.THIS_JVM, directory, "new")) {
            node.run("tier mount " + idOfEastsTopic(node) + " --as mounted");
            node.run("backup restore --yes " + SecuredSites.REPOSITORY);
            node.run("backup restore-users --yes " + SecuredSites.REPOSITORY);

            assertThat(SampleTier.committed(node, "mounted")).isEqualTo(committed());
            assertThat(SampleTier.committed(node, SampleTier.TOPIC)).isEqualTo(committed());
            assertThat(SampleQueue.contents(node)).isEqualTo(RELEASE.lines("queue"));
            assertThat(node.run("user list")).contains("alice", "bob");
        }
    }

    private static List<String> committed() throws IOException {
        return RELEASE.lines("tiered").stream()
                .filter(line -> line.startsWith("read_committed"))
                .toList();
    }

    /** West has a topic of the same name in the store. */
    private static String idOfEastsTopic(SingleNode node) {
        return node.run("tier list")
                .lines()
                .map(line -> line.split(" +", -1))
                .filter(columns -> columns[2].equals("east"))
                .findFirst()
                .orElseThrow()[1];
    }

    static List<Integer> versionsOfCommits(Path directory) throws IOException {
        List<Integer> versions = new ArrayList<>();
        try (Stream<Path> commits = Files.list(directory.resolve("repository/commits"))) {
            for (Path commit : commits.toList()) {
                versions.add(ByteBuffer.wrap(Files.readAllBytes(commit)).getInt(4));
            }
        }
        return versions;
    }
}
