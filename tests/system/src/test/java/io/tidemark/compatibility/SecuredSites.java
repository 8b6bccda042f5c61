// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import com.google.gson.JsonParser;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.cli.InProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Two secured one-node clusters with the state of feature level 11. East has a {@link SampleTier tiered topic}, a
 * {@link SampleQueue queue}, users and a backup of version 3. West mirrors it and carries its users, and has one user of
 * its own. Certificates expire, so each directory gets new ones.
 */
final class SecuredSites implements AutoCloseable {
    static final String REPOSITORY = "--repo DIR/../repository --passphrase-file DIR/../password";
    static final List<String> ARCHIVED = List.of("east/data", "west/data", "store", "repository");

    private static final String BACKUP = "backup run --take-over --include-users --include-quotas " + REPOSITORY;

    private final SingleNode east;
    private final SingleNode west;

    SecuredSites(NodeHost host, Path directory) throws IOException {
        east = start(host, directory, "east");
        try {
            Files.write(
                    directory.resolve("sources/east.properties"),
                    Stream.concat(
                                    Stream.of("bootstrap.servers=" + east.address()),
                                    login(directory).entrySet().stream().map(Object::toString))
                            .toList());
            west = start(host, directory, "west");
        } catch (IOException | RuntimeException | AssertionError e) {
            east.close();
            throw e;
        }
    }

    /** Starts the cluster of this name, or a new one, on the sites' store. */
    static SingleNode start(NodeHost host, Path directory, String name) throws IOException {
        Path certificates = directory.resolve("certs");
        if (!Files.exists(certificates)) {
            for (String command : List.of("init", "node 1 --host 127.0.0.1", "user admin")) {
                InProcess.run(List.of(("cert " + command + " --dir " + certificates).split(" ")));
            }
            Files.writeString(directory.resolve("password"), SampleSites.PASSWORD);
        }
        List<String> settings = List.of(
                "cluster.id=" + name,
                "ssl.certificate.location=" + certificates.resolve("node-1.pem"),
                "ssl.ca.location=" + certificates.resolve("node-ca.crt"),
                "ssl.client.ca.location=" + certificates.resolve("client-ca.crt"),
                "ssl.principal.mapping.rules=RULE:^CN=([^,]+)$/$1/",
                "metrics.anonymous=true",
                "authorizer.mode=enforce",
                "super.users=User:admin",
                "mirror.credentials.dir=" + Files.createDirectories(directory.resolve("sources")),
                "remote.log.storage.url=" + Files.createDirectories(directory.resolve("store")));
        return new SingleNode(host, Files.createDirectories(directory.resolve(name)), settings, login(directory));
    }

    private static Map<String, String> login(Path directory) {
        return Map.of(
                "ssl.ca.location", directory.resolve("certs/node-ca.crt").toString(),
                "ssl.certificate.location",
                        directory.resolve("certs/user-admin.pem").toString());
    }

    SingleNode east() {
        return east;
    }

    SingleNode west() {
        return west;
    }

    /** Leaves the link paused, because east gets another port at each start. */
    void create() {
        SampleTier.create(east);
        SampleQueue.create(east);
        for (String user : List.of("alice", "bob")) {
            east.run("user create " + user + " --password-file DIR/../password");
            east.run("acl add --user " + user + " --consumer --topic jobs --group workers");
            east.run("quota set --user " + user + " --produce 10MB/s");
        }
        west.run("user create carol --password-file DIR/../password");
        east.run(BACKUP);
        // A topic that no backup has seen makes the next commit one of version 3.
        east.run("topic create missed --partitions 1 --replication-factor 1 --config delete.grace.ms=0");
        east.run("topic delete missed");
        east.run(BACKUP);
        west.run("mirror create dr --sync-users --sync-quotas --sync-all-acls --sync-interval 200ms --source "
                + east.address());
        ProcessCluster.await(
                "west has the users, the topics and the queue's state",
                SingleNode.LIMIT,
                () -> west.run("user list").contains("bob")
                        && west.run("acl list").contains("bob")
                        && west.run("quota list").contains("bob")
                        && west.run("topic list").contains(SampleTier.TOPIC)
                        && west.run("group list").contains(SampleQueue.GROUP)
                        && west.run("group configs").contains(SampleQueue.GROUP)
                        && SampleTier.committed(west, SampleTier.TOPIC)
                                .equals(SampleTier.committed(east, SampleTier.TOPIC)));
        SampleTier.awaitOnlyInStore(west);
        west.run("mirror pause dr");
    }

    void resumeLink() {
        west.run("mirror alter dr --source " + east.address());
        west.run("mirror resume dr");
    }

    /** The users, ACLs, quotas and group configs of both clusters. */
    List<String> access() {
        return Stream.concat(access(east, "east"), access(west, "west")).toList();
    }

    private static Stream<String> access(SingleNode node, String site) {
        return Stream.of("user list", "acl list", "quota list", "group configs")
                .flatMap(command -> Outputs.values(JsonParser.parseString(node.run(command + " -o json")))
                        .map(value -> site + " " + command + " " + value));
    }

    /** The outputs of the commands and metrics that came with level 11. Changes both clusters. */
    Surface outputs() {
        Surface surface = new Surface();
        resumeLink();
        Outputs.addCommands(
                surface,
                east,
                List.of(
                        "topic describe " + SampleTier.TOPIC,
                        "tier verify",
                        "group describe " + SampleQueue.GROUP,
                        "group configs " + SampleQueue.GROUP,
                        "group alter " + SampleQueue.GROUP + " --set share.delivery.count.limit=6",
                        "consume jobs --share " + SampleQueue.GROUP + " --max 1",
                        "backup list " + REPOSITORY,
                        "backup restore-users --yes " + REPOSITORY));
        Outputs.addCommands(surface, west, List.of("tier list"));
        Outputs.addMetrics(surface, east.get("/metrics").orElseThrow());
        return surface;
    }

    @Override
    public void close() {
        west.close();
        east.close();
    }
}
