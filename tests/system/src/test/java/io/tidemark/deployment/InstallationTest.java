// SPDX-License-Identifier: Apache-2.0
package io.tidemark.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the installation page's own commands on three hosts. Only sudo and systemctl are stand-ins; see {@code hosts.sh}. */
@Tag("full")
class InstallationTest {
    private static final List<String> ADDRESSES =
            List.of("node1.example.net:9092", "node2.example.net:9092", "node3.example.net:9092");

    @Test
    void theInstalledClusterServesBothProtocolsWhileAHostIsCutOff(@TempDir Path directory) throws Exception {
        // The service user starts commands in this directory.
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        try (Sandbox sandbox = Sandbox.forHosts("installation", directory)) {
            install(sandbox);
            assertThat(sandbox.run("for n in 1 2 3; do on $n pgrep --ns $(cat /run/hosts/$n) --nslist net"
                            + " --uid tidemark --count java; done"))
                    .isEqualTo("1\n1\n1");
            assertThat(on(sandbox, 2, step("topic create"))).contains("orders");

            String bootstrap = String.join(",", ADDRESSES);
            List<Workload> clients = List.of(
                    new Workload(sandbox, "kafka " + bootstrap, 3), new Workload(sandbox, "grpc " + bootstrap, 3));
            sandbox.run("ip link set port1 nomaster");
            clients.forEach(client -> client.survived("the loss of a host"));
            sandbox.run("ip link set port1 master switch");
            awaitInSync(sandbox);

            for (Workload client : clients) {
                client.survived("its return");
                assertThat(client.verify()).containsExactlyInAnyOrderElementsOf(ADDRESSES);
            }
        }
    }

    private static void install(Sandbox sandbox) throws IOException {
        sandbox.run("""
                bash "$SCRIPTS/hosts.sh"
                tar -C "$DISTRIBUTION" --exclude ./cds --transform 's,^\\.,tidemark-0,' -cf - . | gzip -1 > tidemark-0.tar.gz
                """);
        for (int host = 1; host <= 3; host++) {
            on(sandbox, host, step("useradd"));
        }
        String clusterId = on(sandbox, 1, step("cluster new-id"));
        for (int host = 1; host <= 3; host++) {
            on(sandbox, host, step("mkdir"));
            on(sandbox, host, """
                    sed -i -e 's/^node.id=.*/node.id=%1$d/' -e 's/^cluster.id=/&%2$s/' \\
                        -e '/^advertised.listeners=/s/node1/node%1$d/' -e 's/^#insecure=/insecure=/' /etc/tidemark/node.properties
                    """.formatted(host, clusterId));
            on(sandbox, host, step("tidemark format"));
            on(sandbox, host, step("systemctl"));
        }
        awaitInSync(sandbox);
    }

    private static void awaitInSync(Sandbox sandbox) {
        sandbox.await("for n in 1 2 3; do on $n bash /opt/tidemark/packaging/probe /in-sync; done");
    }

    private static String step(String text) throws IOException {
        return Manual.example("install.md", text);
    }

    private static String on(Sandbox sandbox, int host, String commands) {
        return sandbox.run("on " + host + " env -u JAVA_HOME bash -e <<'END'\n" + commands + "\nEND");
    }
}
