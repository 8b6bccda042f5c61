// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A secured cluster with a settings file for each user. In commands, {@code DIR} stands for its directory. */
final class SecuredSite implements AutoCloseable {
    static final String PASSWORD = "pä:ss\\ #1";

    final EmbeddedCluster cluster;
    private final Path directory;

    SecuredSite(Path directory, int nodes) throws IOException {
        this(directory, nodes, "");
    }

    /** With a value for {@code credential.export.users}. */
    SecuredSite(Path directory, int nodes, String exporters) throws IOException {
        this.directory = directory;
        cluster = EmbeddedCluster.secure(
                nodes,
                Map.of(
                        "credential.export.users",
                        exporters,
                        "offsets.topic.num.partitions",
                        "1",
                        "mirror.credentials.dir",
                        Files.createDirectories(directory.resolve("sources")).toString()));
        Files.writeString(directory.resolve("password"), PASSWORD + "\r\n");
        Files.writeString(directory.resolve("lines"), "a\nb\n");
        store("admin", cluster.clientConfig());
    }

    /** Creates a user, with one {@code acl add} for each grant. */
    void addUser(String user, String... grants) throws IOException {
        admin("user create " + user + " --password-file DIR/password");
        store(
                user,
                cluster.security()
                        .anonymousConfig()
                        .with("sasl.username", user)
                        .with(
                                "sasl.password.file",
                                directory.resolve("password").toString()));
        Stream.of(grants).forEach(grant -> admin("acl add --user " + user + " " + grant));
    }

    /** Lets this cluster's brokers log in at a source. */
    void addSource(SecuredSite source, String user) throws IOException {
        Files.write(directory.resolve("sources/source.properties"), Files.readAllBytes(source.settings(user)));
    }

    Path settings(String user) {
        return directory.resolve(user + ".properties");
    }

    String admin(String command) {
        return run("admin", 0, command);
    }

    /** Returns standard output and standard error. */
    String run(String user, int exitCode, String command) {
        CommandRun run = execute(user, command);
        String output = run.out() + run.err();
        assertThat(run.exitCode()).as("%s: %s", command, output).isEqualTo(exitCode);
        assertThat(output).doesNotContain(PASSWORD);
        return output;
    }

    void await(String command, Predicate<String> condition) {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(45);
        String output;
        do {
            output = execute("admin", command).out();
        } while (!condition.test(output) && System.nanoTime() - deadlineNanos < 0);
        assertThat(output).as(command).matches(condition);
    }

    private CommandRun execute(String user, String command) {
        return CommandRun.of(
                new NetworkClients(),
                (command.replace("DIR", directory.toString()) + " --client-config-file " + settings(user)).split(" "));
    }

    private void store(String user, ClientConfig config) throws IOException {
        Files.write(
                settings(user),
                config.values().entrySet().stream().map(Object::toString).toList());
    }

    @Override
    public void close() {
        cluster.close();
    }
}
