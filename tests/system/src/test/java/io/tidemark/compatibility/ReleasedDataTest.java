// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.EnumSource.Mode.EXCLUDE;

import io.tidemark.chaos.process.Shell;
import io.tidemark.cli.InProcess;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Data directories written by the releases open intact, and a node on them produces the released outputs. */
@Timeout(300)
class ReleasedDataTest {
    static final NodeHost.Distribution CURRENT =
            new NodeHost.Distribution(Path.of(System.getProperty("tidemark.home")));

    /** The last release, and with the profiles "ci" and "full" every one that has sites. */
    static Set<Release> sampled() {
        return EnumSet.range(Boolean.getBoolean("tidemark.ci") ? Release.V0_2_0 : Release.LAST, Release.LAST);
    }

    @ParameterizedTest
    @ValueSource(strings = {"clean", "killed"})
    @Tag("ci")
    void servesEveryRecordAndAcceptsMore(String name, @TempDir Path directory) throws IOException {
        Release.V0_1_0.unpack(name, directory);
        List<String> expected = Release.V0_1_0.lines(name);

        try (SingleNode node = new SingleNode(NodeHost.THIS_JVM, directory, List.of("cluster.id=released"));
                Producer producer = Producer.create(node.config())) {
            assertThat(SampleData.contents(node)).containsExactlyElementsOf(expected);
            assertThat(producer.send(ProducerRecord.of("plain", null, new byte[1]))
                            .join()
                            .offset())
                    .isEqualTo(expected.stream()
                            .filter(line -> line.startsWith("plain "))
                            .count());
        }
    }

    @ParameterizedTest
    @MethodSource("sampled")
    void groupsAccessRulesTransactionsAndMirrorTopicsOpen(Release release, @TempDir Path directory) throws IOException {
        release.unpack("sites", directory);

        try (SampleSites sites = new SampleSites(NodeHost.THIS_JVM, directory)) {
            assertThat(SampleData.contents(sites.source())).isEqualTo(release.lines("records"));
            assertThat(SampleData.contents(sites.target())).isEqualTo(release.lines("records"));
            assertThat(sites.groupsAndAccess()).containsSubsequence(release.lines("groups-and-access"));
            if (release.hasTransactions()) {
                assertThat(SampleTransactions.records(sites.source(), "read_uncommitted"))
                        .isEqualTo(release.lines("uncommitted"));
                SampleTransactions.fenceOpen(sites.source());
                assertThat(SampleTransactions.committed(sites.source())).isEqualTo(release.lines("committed"));
                assertThat(SampleTransactions.committed(sites.target())).isEqualTo(release.lines("committed"));
                assertThat(sites.source().run("topic describe " + SampleSites.FAILED_OVER))
                        .contains("read-only");
            }
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "V0_1_0")
    @Tag("full")
    void backupsAndTheMirrorLinkContinueWithTheReleasedOutputs(Release release, @TempDir Path directory)
            throws IOException {
        release.unpack("sites", directory);

        try (SampleSites sites = new SampleSites(CURRENT, directory)) {
            Surface outputs = SiteOutputs.of(CURRENT, sites, release);

            if (release == Release.LAST) {
                assertThat(release.surface("outputs").breaksIn(outputs)).isEmpty();
            }
        }
    }

    @Test
    @Tag("full")
    void securedSitesOpenWithTheReleasedOutputs(@TempDir Path directory) throws IOException {
        Release.LAST.unpack("secured-sites", directory);

        try (SecuredSites sites = new SecuredSites(CURRENT, directory)) {
            assertThat(SampleTier.records(sites.east())).isEqualTo(Release.LAST.lines("tiered"));
            assertThat(SampleQueue.contents(sites.east())).isEqualTo(Release.LAST.lines("queue"));
            assertThat(sites.access()).containsSubsequence(Release.LAST.lines("secured-access"));
            assertThat(Release.LAST.surface("secured-outputs").breaksIn(sites.outputs()))
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "V0_1_0")
    @Tag("ci")
    void repositoriesRestoreIntoANewCluster(Release release, @TempDir Path directory) throws IOException {
        release.unpack("sites", directory);
        Path site = directory.resolve("source");
        Shell.run("rm", "-r", site.resolve("data").toString());
        Files.writeString(site.resolve("password"), SampleSites.PASSWORD);

        try (SingleNode node = new SingleNode(NodeHost.THIS_JVM, site, List.of("cluster.id=new"))) {
            for (String repository : SampleSites.REPOSITORIES) {
                node.run("backup restore --replace --yes " + repository);

                assertThat(SampleData.contents(node)).isEqualTo(release.lines("records"));
                if (release.hasTransactions()) {
                    assertThat(SampleTransactions.committed(node)).isEqualTo(release.lines("committed"));
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "V0_1_0")
    @Tag("full")
    void passwordsAndAclsApplyOnceTheNodeIsSecured(Release release, @TempDir Path directory) throws IOException {
        release.unpack("sites", directory);
        Path site = directory.resolve("source");
        Files.writeString(site.resolve("password"), SampleSites.PASSWORD);
        InProcess.run(List.of("cert", "init", "--dir", site.toString()));
        InProcess.run(List.of("cert", "node", "1", "--host", "127.0.0.1", "--dir", site.toString()));
        List<String> settings = List.of(
                "cluster.id=source",
                "ssl.certificate.location=" + site.resolve("node-1.pem"),
                "ssl.ca.location=" + site.resolve("node-ca.crt"),
                "authorizer.mode=enforce",
                "super.users=User:admin");

        try (SingleNode node = new SingleNode(CURRENT, site, settings)) {
            String topics = node.run("topic list --client-config ssl.ca.location=DIR/node-ca.crt"
                    + " --client-config sasl.username=alice --client-config sasl.password.file=DIR/password");

            assertThat(topics).contains("plain").doesNotContain("compacted", "trimmed");
        }
    }
}
