// SPDX-License-Identifier: Apache-2.0
package io.tidemark.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.ratis.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the security guide on real nodes with the small memory profile, and then operates that cluster. */
@Tag("full")
class SecurityGuideTest {
    private static final String PROGRAMS = """
            PATH=$1/cli/target/tidemark:$PATH
            kafka-topics.sh() {
              java -XX:TieredStopAtLevel=1 -cp "${TEST_KAFKA_DIR:-$HOME/.cache/tidemark/kafka}/lib/*" org.apache.kafka.tools.TopicCommand "$@"
            }
            """;

    @TempDir
    static Path home = Path.of("");

    private static String output = "";

    @BeforeAll
    static void followTheGuide() throws Exception {
        Page guide = page("docs/guide/security.md");
        Files.writeString(home.resolve("whoami.py"), guide.code("python"));
        run("mkdir -p proto/src/main; cp -r \"$1\"/proto/src/main/proto proto/src/main");
        output = run(guide.commands().replace("cluster start", "cluster start --base-port 0"));
    }

    @AfterAll
    static void stopTheCluster() throws Exception {
        run("[ ! -f tidemark-cluster/cluster.json ] || tidemark cluster stop");
    }

    @Test
    void everyClientIsServedAsItsOwnUser() {
        assertThat(output)
                .containsSubsequence(
                        "User:admin",
                        "apple",
                        "bob may not write",
                        "\"principal\": \"User:bob\"",
                        "\"principal\": \"User:alice\"",
                        "logged in as User:bob",
                        "logged in as User:alice",
                        "offset 1: plum",
                        "Topic: orders");
    }

    @Test
    void noPasswordOrKeyReachesTheOutputOrTheNodesFiles() throws Exception {
        assertThat(output)
                .doesNotContain(Files.readString(home.resolve("alice.password")).strip(), "PRIVATE KEY");
        assertThat(run("grep -rlF -f alice.password -e 'PRIVATE KEY' tidemark-cluster/node-* || [ $? = 1 ]"))
                .isEmpty();
    }

    @Test
    void usersAndAclsSurviveARestartWithRenewedCertificates() throws Exception {
        assertThat(run("""
                tidemark cluster kill 2
                tidemark cluster restart 2
                tidemark cluster stop
                tidemark cluster start
                echo quince | tidemark produce orders --client-config sasl.username=alice --client-config sasl.password.file=alice.password
                tidemark consume orders --from earliest --client-config-file tidemark-cluster/certs/user-bob.properties
                """).lines()).containsSubsequence("apple", "plum", "quince");
    }

    @Test
    void aBrokerJoinsWithANewCertificate() throws Exception {
        String address = "127.0.0.1:" + FreePorts.take(1).get(0);

        assertThat(run("address=" + address + "\n" + """
                tidemark cert node 4 --host 127.0.0.1 --dir tidemark-cluster/certs
                sed -E 's,/node-1([./]),/node-4\\1,; /^(node.id|process.roles|listeners|[a-z]+.listener)=/d' tidemark-cluster/node-1/node.properties > node-4.properties
                printf '%s\\n' node.id=4 process.roles=broker "listeners=$address" >> node-4.properties
                tidemark format --config node-4.properties
                tidemark server --config node-4.properties &
                trap 'kill $!; wait $! || true' EXIT
                for attempt in $(seq 20); do
                  tidemark topic create everywhere --replication-factor 4 && break
                done
                """)).contains("Created topic everywhere");
    }

    @Test
    void theCertificatePageRuns() throws Exception {
        assertThat(run(page("docs/operations/certificates.md").commands())).contains("node3.example.net");
    }

    private static Page page(String path) throws IOException {
        return new Page(Files.readString(Shell.CHECKOUT.resolve(path)));
    }

    private static String run(String script) throws Exception {
        return new Shell(home).run(PROGRAMS + script, Shell.CHECKOUT);
    }
}
