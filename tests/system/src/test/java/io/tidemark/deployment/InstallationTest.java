// SPDX-License-Identifier: Apache-2.0
package io.tidemark.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the installation page's own commands on several hosts. Only systemctl is a stand-in; see {@code hosts.sh}. */
class InstallationTest {
    private static final List<String> ADDRESSES =
            List.of("node1.example.net:9092", "node2.example.net:9092", "node3.example.net:9092");
    private static final String PROFILE = ".config/tidemark/profiles/prod/";

    /** The launcher spends no time on a class archive that it cannot store. */
    private static final String QUICK_INSTALL = """
            mkdir /opt/tidemark-0 && mount --bind -o ro "$DISTRIBUTION" /opt/tidemark-0
            /opt/tidemark-0/tidemark cluster install %sbundles/$(hostname).example.net.zip
            """.formatted(PROFILE);

    /** All nodes and commands share as few as two cores. */
    private static final String PATIENCE = " --set broker.session.timeout.ms=6000 --set broker.stall.timeout.ms=15000"
            + " --set quorum.election.timeout.min.ms=1500 --set quorum.election.timeout.max.ms=3000";

    @Test
    void theBundlesMakeASecuredClusterWhoseBackupPassesItsDrill(@TempDir Path directory) throws Exception {
        try (Sandbox sandbox = hosts("bundles", directory, 3)) {
            sandbox.run(step("--host ") + PATIENCE);
            IntStream.rangeClosed(1, 3)
                    .mapToObj(host -> sandbox.start(on(host, QUICK_INSTALL)))
                    .toList()
                    .forEach(job -> assertThat(job.output()).contains("Running: tidemark.service"));
            awaitInSync(sandbox, 3);

            assertThat(writer(sandbox, "kafka").verify()).containsExactlyInAnyOrderElementsOf(ADDRESSES);

            sandbox.await(on(1, "systemctl start tidemark-restore-drill"));
            assertThat(sandbox.run(step("doctor")))
                    .contains("passed a restore drill", "With a mirror at a second site")
                    .doesNotContainPattern("(?m)^(warning|error)");
        }
    }

    @Test
    @Tag("full")
    void theInstalledClusterSurvivesAHostAndGrowsWithoutARestart(@TempDir Path directory) throws Exception {
        try (Sandbox sandbox = hosts("installation", directory, 4)) {
            sandbox.run(
                    "tar -C \"$DISTRIBUTION\" --exclude ./cds --transform 's,^\\.,tidemark-0,' -cf - . | gzip -1 > tidemark-0.tar.gz");
            sandbox.run(step("--host ") + PATIENCE);
            String asInManual = on(1, "cp " + PROFILE + "bundles/node1.*.zip .\n" + step("cluster install node1"));
            sandbox.run(asInManual);
            sandbox.run(on(2, QUICK_INSTALL));
            sandbox.run(on(3, QUICK_INSTALL));
            awaitInSync(sandbox, 3);
            String processes = sandbox.run("cat /run/hosts/node[123]-*.pid");
            sandbox.run(
                    "echo secret-of-alice > password; tidemark user create alice --password-file password --profile prod");
            List<Workload> clients = List.of(writer(sandbox, "kafka"), writer(sandbox, "grpc"));

            sandbox.run("ip link set port2 nomaster");
            clients.forEach(client -> client.survived("the loss of a host"));
            sandbox.run("ip link set port2 master switch");
            awaitInSync(sandbox, 3);
            sandbox.run(Manual.example("brokers.md", "--add-host"));
            sandbox.run(on(4, QUICK_INSTALL));
            sandbox.run(asInManual);
            awaitInSync(sandbox, 4);

            for (Workload client : clients) {
                client.survived("the growth");
                assertThat(client.verify()).containsAll(ADDRESSES).contains("node4.example.net:9092");
            }
            assertThat(sandbox.run("cat /run/hosts/node[123]-*.pid")).isEqualTo(processes);
            sandbox.run(on(1, "systemctl start tidemark-prune\nsystemctl stop tidemark-backup"));
            String withoutRecentBackup = step("doctor") + " --backup-max-age 1ms";
            assertThat(sandbox.start(withoutRecentBackup).exitCode()).isEqualTo(3);
            sandbox.run(withoutRecentBackup + " --allow-no-backup");
            sandbox.run("tidemark user delete alice --yes --profile prod");
            assertThat(sandbox.run(on(
                            1, "/opt/tidemark/tidemark backup restore-users --repo /mnt/backup --profile prod --yes")))
                    .contains("alice");
        }
    }

    @Test
    @Tag("full")
    void aLostSiteReturnsFromItsBackupEvenIfTheOldBundleIsInstalledFirst(@TempDir Path directory) throws Exception {
        try (Sandbox sandbox = hosts("lost-site", directory, 1)) {
            String install = "/opt/tidemark-0/tidemark cluster install " + PROFILE + "bundles/node1.example.net.zip";
            sandbox.run("tidemark cluster init prod --repo /mnt/backup --host node1.example.net=a");
            sandbox.run(on(1, QUICK_INSTALL));
            sandbox.run("""
                    tidemark topic create orders --profile prod
                    echo first-order | tidemark produce orders --profile prod
                    echo secret-of-alice > password; tidemark user create alice --password-file password --profile prod
                    tidemark acl add --user alice --topic orders --operation read --profile prod
                    """);
            sandbox.run(on(1, """
                    systemctl stop tidemark-backup
                    setpriv --reuid tidemark --regid tidemark --clear-groups env $(tr -d '"' < /etc/tidemark/backup.env | grep ^TIDEMARK) \\
                        /opt/tidemark/tidemark backup run --include-users --repo /mnt/backup --bootstrap-server node1.example.net:9092
                    systemctl stop tidemark
                    rm -r /etc/tidemark /var/lib/tidemark
                    """));

            assertThat(sandbox.run(on(1, install + " 2>&1 || echo refused")))
                    .contains("tidemark-backup.service has stopped", "refused");
            sandbox.run(step("--repo /mnt/new"));
            assertThat(sandbox.run(on(1, install))).containsPattern("Running: .*tidemark-backup");
            sandbox.run(on(1, "PATH=$PATH:/opt/tidemark\n" + step("restore-users")));

            assertThat(sandbox.run("tidemark consume orders --profile prod")).contains("first-order");
            assertThat(sandbox.run("tidemark user list --profile prod")).contains("alice");
            assertThat(sandbox.run("tidemark acl list --profile prod")).contains("alice");
            sandbox.await(step("doctor") + " | grep 'backed up until'");
            sandbox.run(step("doctor"));
        }
    }

    @Test
    @Tag("full")
    void aNodeRunsInARootFolderThatIsNoMountPoint(@TempDir Path directory) throws Exception {
        try (Sandbox sandbox = Sandbox.forHosts("chroot", directory)) {
            sandbox.run("""
                    cd /run
                    for path in /usr /bin /lib /lib64 /etc /proc /dev "$JAVA_HOME" "$DISTRIBUTION"; do
                        [ ! -e "$path" ] || { mkdir -p "root$path" && mount --rbind "$path" "root$path"; }
                    done
                    mkdir -p root/tmp root/data
                    export TIDEMARK_JVM_OPTIONS=-XX:-UseContainerSupport
                    chroot root bash "$DISTRIBUTION/tidemark" cluster start --nodes 1 --dir /data
                    chroot root bash "$DISTRIBUTION/tidemark" topic create orders --cluster /data
                    echo one | chroot root bash "$DISTRIBUTION/tidemark" produce orders --cluster /data
                    """);
        }
    }

    @Test
    @Tag("full")
    void aMistypedVoterIsReplacedAfterTheOthersWereInstalled(@TempDir Path directory) throws Exception {
        try (Sandbox sandbox = hosts("mistyped", directory, 3)) {
            sandbox.run(step("--host ").replace("node3", "ndoe3") + PATIENCE);
            assertThat(sandbox.run(on(1, QUICK_INSTALL))).contains("has not begun");
            sandbox.run(on(2, QUICK_INSTALL));

            sandbox.run("tidemark cluster init prod --remove-host ndoe3.example.net --add-host node3.example.net=c");
            String again = "/opt/tidemark/tidemark cluster install " + PROFILE + "bundles/$(hostname).example.net.zip";
            sandbox.run(on(1, again + "\nsystemctl restart tidemark"));
            sandbox.run(on(2, again + "\nsystemctl restart tidemark"));
            sandbox.run(on(3, QUICK_INSTALL));

            awaitInSync(sandbox, 3);
        }
    }

    private static Sandbox hosts(String name, Path directory, int count) throws IOException, InterruptedException {
        // The service user starts commands in this directory.
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Sandbox sandbox = Sandbox.forHosts(name, directory);
        sandbox.run("bash \"$SCRIPTS/hosts.sh\" " + count);
        return sandbox;
    }

    private static Workload writer(Sandbox sandbox, String protocol) {
        String settings = protocol.equals("kafka") ? "kafka.properties" : "kcat.conf";
        return new Workload(
                sandbox, "java", protocol + " " + String.join(",", ADDRESSES), 3, "$(cat " + PROFILE + settings + ")");
    }

    private static void awaitInSync(Sandbox sandbox, int hosts) {
        sandbox.await("for n in $(seq " + hosts + "); do on $n bash /opt/tidemark/packaging/probe /in-sync; done");
    }

    private static String step(String text) throws IOException {
        return Manual.example("install.md", text);
    }

    private static String on(int host, String commands) {
        return "on " + host + " env -u JAVA_HOME TIDEMARK_JVM_OPTIONS=-XX:TieredStopAtLevel=1 bash -e <<'END'\n"
                + commands + "\nEND";
    }
}
