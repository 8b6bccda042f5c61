// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.chaos.process.Shell;
import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.ratis.DirectoryFormat;
import io.tidemark.metadata.ratis.FreePorts;
import io.tidemark.metadata.ratis.QuorumNode;
import io.tidemark.metadata.ratis.QuorumNodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Records the baseline of the last release from its built checkout, given as the argument. It runs on that release's
 * classes, so it uses released APIs only. {@code build/record-baseline} starts it.
 */
public final class BaselineWriter {
    private BaselineWriter() {}

    public static void main(String[] arguments) throws Exception {
        Path checkout = Path.of(arguments[0]).toAbsolutePath();
        Files.createDirectories(Release.LAST.file(""));
        JavaApi.promised().save("java-api");
        Declarations.proto(checkout).save("proto");
        Declarations.commands().save("commands");
        Declarations.settings().save("settings");
        Declarations.metrics().save("metrics");
        JsonKeys.printed(checkout).save("json-keys");
        Path directory = Files.createTempDirectory("baseline");
        try {
            var release = new NodeHost.Distribution(checkout.resolve("cli/target/tidemark"));
            writeData(release, directory);
            writeSecuredData(release, Files.createDirectory(directory.resolve("secured")));
            writeStretchedData(release, Files.createDirectory(directory.resolve("stretched")));
        } finally {
            Shell.run("rm", "-rf", directory.toString());
        }
    }

    /** The source's directory is archived after a graceful shutdown with a transaction open, and the target's after {@code kill -9}. */
    private static void writeData(NodeHost.Distribution release, Path directory) throws Exception {
        try (SampleSites sites = new SampleSites(release, directory)) {
            sites.create();
            SampleTransactions.append(sites.source(), 1);
            sites.append(1);
            sites.source().stopGracefully();
            sites.target().stopGracefully();
        }
        List<String> settings = List.of("cluster.id=source", SampleTransactions.SHORT_TIMEOUT);
        try (SingleNode source = new SingleNode(
                new NodeHost.Distribution(release.home(), SampleTransactions.SMALL_HEAP),
                directory.resolve("source"),
                settings)) {
            SampleTransactions.packIds(source);
            source.stopGracefully();
        }
        takeSnapshot(directory.resolve("source/data"));
        takeSnapshot(directory.resolve("target/data"));
        try (SampleSites sites = new SampleSites(release, directory)) {
            SampleTransactions.append(sites.source(), 2);
            sites.append(2);
            sites.awaitTransactions();
            Files.write(Release.LAST.file("committed.txt"), SampleTransactions.committed(sites.source()));
            Files.write(Release.LAST.file("records.txt"), SampleData.contents(sites.source()));
            Files.write(Release.LAST.file("groups-and-access.txt"), sites.groupsAndAccess());
            SampleTransactions.open(sites.source());
            Files.write(
                    Release.LAST.file("uncommitted.txt"),
                    SampleTransactions.records(sites.source(), "read_uncommitted"));
            sites.source().stopGracefully();
        }
        archive("sites", directory, List.of("source/data", "source/repository", "source/encrypted", "target/data"));
        try (SampleSites sites = new SampleSites(release, directory)) {
            SiteOutputs.of(release, sites, Release.LAST).save("outputs");
        }
    }

    /** East is archived after a graceful shutdown, and west after {@code kill -9}. Both have a snapshot. */
    private static void writeSecuredData(NodeHost release, Path directory) throws Exception {
        try (SecuredSites sites = new SecuredSites(release, directory)) {
            sites.create();
            Files.write(Release.LAST.file("tiered.txt"), SampleTier.records(sites.east()));
            Files.write(Release.LAST.file("secured-access.txt"), sites.access());
            sites.east().stopGracefully();
        }
        takeSnapshot(directory.resolve("east/data"));
        takeSnapshot(directory.resolve("west/data"));
        archive("secured-sites", directory, SecuredSites.ARCHIVED);
        try (SecuredSites sites = new SecuredSites(release, directory)) {
            Files.write(Release.LAST.file("queue.txt"), SampleQueue.contents(sites.east()));
            sites.outputs().save("secured-outputs");
        }
    }

    /** Brokers 2 and 4 are archived after a graceful shutdown, and the voters after {@code kill -9}. */
    private static void writeStretchedData(NodeHost release, Path directory) throws IOException {
        try (StretchedCluster cluster = new StretchedCluster(release, directory)) {
            SampleRetractions.create(cluster);
            cluster.awaitHealth();
            Files.write(Release.LAST.file("visible.txt"), SampleRetractions.visible(cluster.config()));
            Files.write(Release.LAST.file("stretched-metadata.txt"), SampleRetractions.metadata(cluster::run));
            cluster.stopGracefully(2);
            cluster.stopGracefully(4);
        }
        archive("stretched", directory, StretchedCluster.ARCHIVED);
    }

    /** A node takes a snapshot only every 20,000 entries, so the voter is run alone with a lower threshold. */
    private static void takeSnapshot(Path data) throws Exception {
        List<Integer> ports = FreePorts.take(2);
        List<VoterAddress> voters = VoterAddress.parse("1@127.0.0.1:" + ports.get(0) + ":" + ports.get(1));
        QuorumNodeConfig config = QuorumNodeConfig.of(DirectoryFormat.open(data), voters);
        try (QuorumNode voter = QuorumNode.start(config.withSnapshotEvery(5))) {
            ProcessCluster.await("the voter has applied its log", SingleNode.LIMIT, voter::isController);
        }
    }

    private static void archive(String name, Path directory, List<String> members) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "tar", "--sparse", "-czf", Release.LAST.file(name + ".tar.gz").toString(), "-C", directory.toString()));
        command.addAll(members);
        Shell.run(command.toArray(String[]::new));
    }
}
