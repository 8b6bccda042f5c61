// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.format.Layout;
import io.tidemark.backup.format.RepositoryConfig;
import io.tidemark.backup.store.DirectoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The backup commands against a node in this process. Each test has its own topic and repository. */
@Timeout(120)
class BackupCommandsTest {
    private static EmbeddedCluster cluster;

    private final Path repository;
    private final Path file;

    BackupCommandsTest(@TempDir Path directory) {
        repository = directory.resolve("repository");
        file = directory.resolve("file");
    }

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.of(1, Map.of("offsets.topic.num.partitions", "1"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void backsUpListsPrunesAndVerifies() throws IOException {
        Files.write(file, List.of("a", "b", "c"));
        run(0, "topic create orders CLUSTER");
        run(0, "produce orders -f FILE CLUSTER");
        assertThat(run(0, "backup run REPO --topic orders CLUSTER").out())
                .contains("3 new records", "Restorable up to");
        run(0, "produce orders -f FILE CLUSTER");
        run(0, "topic trim orders --before 5 --yes CLUSTER");

        assertThat(run(3, "backup run REPO --topic orders --compression lz4 CLUSTER")
                        .err())
                .contains("Offsets 3 to 4 of orders-0");
        assertThat(run(0, "backup list REPO").out()).contains("Gap: orders-0, offsets 3 to 4");
        assertThat(run(2, "backup prune REPO --keep 0").err()).contains("--yes");
        run(0, "backup prune REPO --keep 0 --grace 0 --yes");
        assertThat(run(0, "backup verify REPO -o json").out()).contains("\"intact\": true");

        ObjectStore store = new DirectoryStore(repository);
        store.forEach("packs/", pack -> store.delete(pack.key()));
        assertThat(run(3, "backup verify REPO").out()).contains("is missing", "Lost: orders-0, offsets 5 to 5");
    }

    @Test
    @Tag("ci")
    void aLostPackIsReportedByTheNextBackupTheListingAndTheDoctor() throws IOException {
        Files.write(file, List.of("a"));
        run(0, "topic create payments CLUSTER");
        run(0, "produce payments -f FILE CLUSTER");
        assertThat(run(1, "backup run REPO --no-create CLUSTER").err()).contains("There is no backup repository");
        assertThat(run(0, "backup run REPO --topic payments CLUSTER").err())
                .contains("new repository at " + repository);
        assertThat(run(0, "backup run REPO --topic payments --no-create CLUSTER")
                        .err())
                .isEmpty();

        ObjectStore store = new DirectoryStore(repository);
        store.forEach("packs/", pack -> store.delete(pack.key()));

        CommandRun failed = run(1, "backup run REPO --topic payments CLUSTER");
        assertThat(failed.err()).contains("packs/1/0/000", "is missing");
        assertThat(failed.out()).doesNotContain("Restorable");
        assertThat(run(3, "backup list REPO").err()).contains("packs/1/0/000");
        assertThat(CommandRun.of(new NetworkClients(), "doctor", "--bootstrap-server=" + cluster.bootstrapServers())
                        .out())
                .contains("has lost its backup");
    }

    @Test
    @Tag("ci")
    void commandsThatLeaveSomethingOutExitWith3AndALostRepositoryFailsItsDrill() {
        run(0, "topic create audit CLUSTER");
        String topics = " --topic audit --topic adit CLUSTER";

        assertThat(run(3, "backup run REPO" + topics).err()).contains("No topic matches 'adit'");
        assertThat(run(3, "drill restore REPO" + topics).out()).contains("Incomplete:", "adit");
        assertThat(run(3, "backup restore REPO --rename audit=audit2 --yes" + topics)
                        .out())
                .contains("Incomplete:", "adit");

        new DirectoryStore(repository).delete(Layout.CONFIG);
        run(1, "drill restore REPO CLUSTER");
        assertThat(CommandRun.of(new NetworkClients(), "doctor", "--bootstrap-server=" + cluster.bootstrapServers())
                        .out())
                .contains("topic audit: failed a restore drill");
    }

    @Test
    @Tag("ci")
    void onlyADrillOfTheCurrentRepositoryIsRecorded() throws IOException {
        run(0, "topic create invoices CLUSTER");
        run(0, "backup run REPO --topic invoices CLUSTER");
        Files.writeString(file, "unneeded");

        run(1, "drill restore REPO --passphrase-file FILE CLUSTER");
        CommandRun earlier = run(0, "drill restore REPO --at-commit 1000 CLUSTER");

        assertThat(CommandRun.of(new NetworkClients(), "doctor", "--bootstrap-server=" + cluster.bootstrapServers())
                        .out())
                .contains("topic invoices: failed a restore drill");
        assertThat(earlier.err()).contains("not recorded");
    }

    @Test
    @Tag("ci")
    void aReadOnlyTopicIsRestoredReadOnlyAfterItsConfigIsRepaired() throws IOException {
        Files.write(file, List.of("a"));
        run(0, "topic create ledger CLUSTER");
        run(0, "produce ledger -f FILE CLUSTER");
        run(0, "topic set-state ledger read-only CLUSTER");
        run(0, "backup run REPO --topic ledger CLUSTER");
        new DirectoryStore(repository).delete(Layout.CONFIG);

        assertThat(run(1, "backup list REPO").err()).contains("backup repair");
        assertThat(run(3, "backup repair REPO").out()).contains("config");
        run(0, "backup repair REPO --yes");
        assertThat(run(0, "backup verify REPO --sample 0%").out()).contains("The sample is intact");
        run(0, "backup restore REPO --rename ledger=ledger2 --yes CLUSTER");

        assertThat(run(0, "consume ledger2 --from earliest CLUSTER").out()).isEqualTo("a\n");
        assertThat(run(1, "produce ledger2 -f FILE CLUSTER").err()).contains("read-only");
        assertThat(run(2, "backup list REPO --as-of 2026-01-01").err()).contains("versioned bucket");
    }

    @Test
    @Tag("ci")
    void badArgumentsCreateNothing() {
        assertThat(run(1, "backup list REPO").err()).contains("There is no backup repository");
        assertThat(run(2, "backup run REPO --interval 0 CLUSTER").err()).contains("between 1ms and 1h");
        assertThat(run(2, "backup prune REPO --keep 30 --yes").err()).contains("unit");
        assertThat(run(2, "backup prune REPO --keep 6M --yes").err()).contains("unit");
        assertThat(repository).doesNotExist();
    }

    @Test
    @Tag("ci")
    void readsAPassphraseFileAsEditorsSaveIt() throws IOException {
        new DirectoryStore(repository)
                .createIfAbsent(
                        Layout.CONFIG,
                        RepositoryConfig.create("east", "two words", 10).encode());
        Files.writeString(file, "\uFEFFtwo words \r\n\r\n", StandardCharsets.UTF_16LE);
        run(0, "backup list REPO --passphrase-file FILE");
        Files.writeString(file, "# note\ntwo words");
        assertThat(run(2, "backup list REPO --passphrase-file FILE").err())
                .contains("several lines")
                .doesNotContain("two words");
        Files.writeString(file, "\n");
        assertThat(run(2, "backup list REPO --passphrase-file FILE").err()).contains("is empty");
    }

    @Test
    @Tag("ci")
    void changesThePassphrase() throws IOException {
        new DirectoryStore(repository)
                .createIfAbsent(
                        Layout.CONFIG,
                        RepositoryConfig.create("east", "old", 10).encode());
        Path next = Files.writeString(file.resolveSibling("next"), "new\r\n");
        Files.writeString(file, "old");

        run(0, "backup change-passphrase REPO --passphrase-file FILE --new-passphrase-file " + next);

        assertThat(run(1, "backup list REPO --passphrase-file FILE").err()).contains("Wrong passphrase");
        run(0, "backup list REPO --passphrase-file " + next);
    }

    private CommandRun run(int exitCode, String command) {
        Map<String, String> values = Map.of(
                "REPO",
                "--repo=" + repository,
                "FILE",
                file.toString(),
                "CLUSTER",
                "--bootstrap-server=" + cluster.bootstrapServers());
        CommandRun run = CommandRun.of(
                new NetworkClients(),
                Stream.of(command.split(" "))
                        .map(word -> values.getOrDefault(word, word))
                        .toArray(String[]::new));
        assertThat(run.exitCode()).as("%s: %s", command, run.err()).isEqualTo(exitCode);
        return run;
    }
}
