// SPDX-License-Identifier: Apache-2.0
package io.tidemark.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the upgrade page's own commands on three hosts that have the previous release in a plain directory, while a client writes. */
@Tag("full")
class HostUpgradeTest {
    private static final String SERVERS = "node1.example.net:9092,node2.example.net:9092,node3.example.net:9092";
    private static final String TOOL = "/opt/tidemark/tidemark %s --bootstrap-server " + SERVERS;

    @Test
    void theNodesRunEachVersionThatTheyAreSwitchedTo(@TempDir Path directory) throws Exception {
        assertThat(Tools.ROOT.resolve("target/release"))
                .as("the release; run build/install-release")
                .isDirectory();
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        try (Sandbox sandbox = Sandbox.forHosts("host-upgrade", directory)) {
            installRelease(sandbox);
            Workload client = new Workload(sandbox, "kafka " + SERVERS, 3);

            assertThat(sandbox.refused(
                            on(1, "version=next\n" + step("--keep-old-files") + "\n" + step("broker can-stop"))))
                    .contains("insecure=true");
            sandbox.run(on(1, "rm -r /opt/tidemark-next; bash /opt/tidemark/packaging/probe /in-sync"));

            // Even "bash -e" continues after a refused stop, because that is not the last command of its list.
            sandbox.refused(on(1, "version=next\n" + step("mv -T") + "\n" + step("ln -sfT")));
            sandbox.run(on(1, "test -d /opt/tidemark/lib; test ! -L /opt/tidemark"));

            switchTo(sandbox, 1, "next", "--keep-old-files", "broker can-stop", "mv -T", "ln -sfT");
            assertThat(sandbox.refused(on(1, "version=next\n" + step("--keep-old-files"))))
                    .contains("File exists");
            switchTo(sandbox, 1, "0.5.0", "broker can-stop", "ln -sfT");
            switchTo(sandbox, 1, "next", "broker can-stop", "mv -T", "ln -sfT");
            for (int host : List.of(2, 3)) {
                switchTo(sandbox, host, "next", "--keep-old-files", "broker can-stop", "mv -T", "ln -sfT");
            }

            assertThat(sandbox.run(on(1, TOOL.formatted("features upgrade"))))
                    .contains(Integer.toString(FeatureLevel.LATEST));
            client.survived("the upgrade");
            assertThat(client.verify()).hasSize(3);
        }
    }

    private static void installRelease(Sandbox sandbox) throws IOException {
        sandbox.run("""
                bash "$SCRIPTS/hosts.sh"
                tar -C "$DISTRIBUTION" --exclude ./cds --transform 's,^\\.,tidemark-next,' -cf - . | gzip -1 > tidemark-next.tar.gz
                """);
        for (int host = 1; host <= 3; host++) {
            sandbox.run(on(host, """
                    cp -r "$ROOT/target/release/cli/target/tidemark" /opt/tidemark
                    useradd --system --home-dir /var/lib/tidemark tidemark
                    install -d -m 700 -o tidemark -g tidemark /var/lib/tidemark
                    mkdir -p /etc/tidemark
                    sed -e 's/^node.id=.*/node.id=%1$d/' -e 's/^cluster.id=/&hosts/' -e '/^advertised.listeners=/s/node1/node%1$d/' \\
                        /opt/tidemark/conf/node.properties > /etc/tidemark/node.properties
                    # Three nodes, their commands and the client share as few as two cores.
                    printf '%%s\\n' broker.session.timeout.ms=6000 broker.stall.timeout.ms=15000 quorum.election.timeout.m{in.ms=1500,ax.ms=3000} \\
                        >> /etc/tidemark/node.properties
                    sed '/^User=/a Environment=TIDEMARK_JVM_OPTIONS=-XX:TieredStopAtLevel=1' /opt/tidemark/packaging/tidemark.service \\
                        > /etc/systemd/system/tidemark.service
                    sudo -u tidemark /opt/tidemark/tidemark format --config /etc/tidemark/node.properties
                    systemctl enable --now tidemark
                    """.formatted(host)));
        }
        sandbox.await("for n in 1 2 3; do on $n bash /opt/tidemark/packaging/probe /in-sync; done");
    }

    private static void switchTo(Sandbox sandbox, int host, String version, String... steps) throws IOException {
        // The release refuses the key that its successor asks for.
        String edit = version.equals("next") ? "$ a insecure=true" : "/^insecure=/d";
        sandbox.run(on(host, "sed -i '" + edit + "' /etc/tidemark/node.properties"));
        for (String text : steps) {
            sandbox.run(on(host, "version=%s id=%d servers=%s\n%s".formatted(version, host, SERVERS, step(text))));
        }
        assertThat(sandbox.run("pgrep --ns $(cat /run/hosts/" + host + ") --nslist net --list-full java"))
                .hasLineCount(1)
                .contains("-Dtidemark.home=/opt/tidemark-" + version + " ");
    }

    private static String step(String text) throws IOException {
        return Manual.example("upgrades.md", text);
    }

    private static String on(int host, String commands) {
        return "on " + host + " env -u JAVA_HOME bash -e <<'END'\n" + commands + "\nEND";
    }
}
