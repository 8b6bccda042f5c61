// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.install;

import static io.tidemark.cli.install.Administrator.THREE_HOSTS;
import static io.tidemark.cli.install.Administrator.contents;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.CommandRun;
import io.tidemark.cli.terminal.TemporaryDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterInstallTest {
    private Administrator admin = new Administrator(Path.of(""));
    private FolderMachine host = new FolderMachine(Path.of(""));
    private Path distribution = Path.of("");

    @BeforeEach
    void hasAnUnpackedArchive(@TempDir Path home, @TempDir Path root) throws IOException {
        admin = new Administrator(home);
        admin.init(THREE_HOSTS);
        host = new FolderMachine(root);
        distribution = Files.createDirectories(host.path("/opt/tidemark-1"));
        Files.createDirectories(host.path("/run/systemd/system"));
        Files.createDirectories(host.path("/mnt"));
    }

    @Test
    void aRepeatChangesNoFileAndRestartsNothing() throws IOException {
        assertThat(install("").err()).contains("same file system as the node's data");
        Map<Path, String> before = contents(host.path("/"));
        host.commands.clear();

        assertThat(install("").out()).doesNotContain("Wrote", "Formatted");

        assertThat(contents(host.path("/"))).isEqualTo(before);
        assertThat(host.commands).noneMatch(command -> command.contains("restart"));
        assertThat(host.active).hasSize(4);
    }

    @Test
    void onlyTheirOwnersCanReadTheSecrets() throws IOException {
        install("");

        for (String file : List.of("backup.env", "certs/node-1.pem", "certs/user-tidemark-backup.pem")) {
            assertThat(Files.getPosixFilePermissions(host.path(HostFiles.ETC + file)))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
        assertThat(host.commands)
                .contains("chown tidemark: /etc/tidemark/certs/node-1.pem")
                .noneMatch(command -> command.contains("backup.env"));
    }

    @Test
    void anEditIsKeptUntilTheBundleChangesThatFileToo() throws IOException {
        install("");
        Path config = Files.writeString(host.path(HostFiles.CONFIG), "num.shards=3 \r\n", StandardOpenOption.APPEND);
        assertThat(install("").out()).contains("Kept the edited");

        admin.init("--set num.partitions=6");
        assertRefused(admin.bundle("one"), "add --replace");

        assertThat(install("--replace").err()).contains("still runs with its old settings");
        assertThat(config).content().contains("num.partitions=6").doesNotContain("num.shards");
        assertThat(contents(host.path(HostFiles.ETC)).values()).anyMatch(text -> text.contains("num.shards=3"));
        assertThat(host.commands).doesNotContain("systemctl restart tidemark.service");
    }

    @Test
    void aKeyThatWasNotInstalledByABundleIsNotOverwritten() throws IOException {
        Files.writeString(
                Files.createDirectories(host.path("/etc/tidemark/certs")).resolve("node-1.pem"), "mine");

        assertRefused(admin.bundle("one"), "node-1.pem");
    }

    @Test
    void theBackupIsRestartedForAChangeAndRemovedWhenItMoves() {
        install("");
        host.commands.clear();
        admin.init("--keep 7d");
        install("");
        assertThat(host.commands).contains("systemctl restart tidemark-backup.service");

        admin.init("--backup-host two");
        install("");

        assertThat(host.active).containsExactly("tidemark.service");
        assertThat(host.path(HostFiles.BACKUP_ENVIRONMENT)).doesNotExist();
    }

    @Test
    void aBundleOfAnotherHostOrClusterIsRefused(@TempDir Path otherHome) throws IOException {
        assertRefused(admin.bundle("two"), "the bundle is for two");
        install("");
        Administrator other = new Administrator(otherHome);
        other.init(THREE_HOSTS);

        assertRefused(admin.bundle("two"), "this host has node 1");
        assertRefused(other.bundle("one"), "this host has node 1");
        TemporaryDirectory.delete(host.path(HostFiles.ETC));
        assertRefused(other.bundle("one"), "belongs to node 1 of cluster");
    }

    @Test
    void aRepeatDoesNotFormatTheMountPointOfAMissingVolume() throws IOException {
        install("");
        TemporaryDirectory.delete(host.path(HostFiles.DATA));

        assertRefused(admin.bundle("one"), "mount its volume");
    }

    @Test
    void anUnfitHostIsLeftUnchanged() throws IOException {
        Files.writeString(Files.createDirectories(host.path(HostFiles.DATA)).resolve("other"), "data");
        assertRefused(admin.bundle("one"), "contains other files");
        host.hasOtherServer = true;
        assertRefused(admin.bundle("one"), "another program listens on port 9092");
        Files.delete(host.path("/mnt"));
        assertRefused(admin.bundle("one"), "mount its volume first");
        distribution = admin.home();
        assertRefused(admin.bundle("one"), "-C /opt");
        Files.createDirectory(host.path("/opt/tidemark"));
        assertRefused(admin.bundle("one"), "is another installation");
        host.userId = "1000";
        assertRefused(admin.bundle("one"), "run it as root");
    }

    @Test
    void aTruncatedOrForeignFileIsRefused() throws IOException {
        byte[] intact = Files.readAllBytes(admin.bundle("two"));
        Path file = admin.home().resolve("copy.zip");
        for (int length = 0; length < intact.length / 2; length += 97) {
            assertRefused(Files.write(file, Arrays.copyOf(intact, length)), "not an intact bundle");
        }
        Bundle bundle = Bundle.read(admin.bundle("one"));
        bundle.files().put("/etc/tidemark/../motd", "");
        bundle.write(file);
        assertRefused(file, "not an intact bundle");
    }

    @Test
    void aServiceThatStopsFailsTheInstallation() {
        host.crashing = "tidemark-backup.service";

        CommandRun run = tryInstall(admin.bundle("one"), "");

        assertThat(run.exitCode()).isOne();
        assertThat(run.err()).contains("journalctl -u tidemark-backup.service");
    }

    @ParameterizedTest
    @CsvSource({"true, the backup has not committed yet", "false, the backup cannot use its repository"})
    void aBackupThatListensButFailsIsNotReportedAsRunning(boolean exits, String problem) {
        host.exiting = exits;
        host.hasPeers = exits;
        host.backupProblem = problem;

        CommandRun run = tryInstall(admin.bundle("one"), "");

        assertThat(run.exitCode()).isOne();
        assertThat(run.out()).doesNotContain("Running");
        assertThat(run.err()).contains("journalctl -u tidemark-backup.service");
    }

    @Test
    void theArchiveAndTheSettingsAreOnDiskBeforeTheNodeStarts() {
        install("");

        assertThat(host.commands)
                .containsSubsequence(
                        "systemctl enable tidemark.service",
                        "sync -f /opt/tidemark/ /opt /etc/tidemark/ /etc/systemd/system/ /var/lib/tidemark",
                        "systemctl start tidemark.service");
    }

    @Test
    void aBackupThatAwaitsTheOtherHostsIsNotReportedAsRunning() {
        host.hasPeers = false;
        host.backupProblem = "the backup has not committed yet";

        assertThat(install("").out()).contains("has not begun").doesNotContainPattern("Running.*tidemark-backup");
    }

    @Test
    void withoutARunningSystemdNothingIsReportedAsRunning() throws IOException {
        Files.delete(host.path("/run/systemd/system"));

        CommandRun run = install("");

        assertThat(run.err()).contains("nothing was started");
        assertThat(run.out()).doesNotContain("Running");
        assertThat(host.commands).contains("systemctl enable tidemark.service");
    }

    private void assertRefused(Path bundle, String cause) throws IOException {
        Map<Path, String> before = contents(host.path("/"));
        host.commands.clear();

        CommandRun run = tryInstall(bundle, "");

        assertThat(run.err()).contains(cause);
        assertThat(run.exitCode()).isNotZero();
        assertThat(contents(host.path("/"))).isEqualTo(before);
        assertThat(host.commands).allMatch(command -> command.matches("id .*|systemctl is-active .*"));
    }

    private CommandRun install(String options) {
        CommandRun run = tryInstall(admin.bundle("one"), options);
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }

    private CommandRun tryInstall(Path bundle, String options) {
        return Administrator.run(distribution, session -> new ClusterInstall(session, host), bundle + " " + options);
    }
}
