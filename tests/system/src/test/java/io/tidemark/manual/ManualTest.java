// SPDX-License-Identifier: Apache-2.0
package io.tidemark.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Unpacks the distribution archive outside the checkout and follows its manual. Only the ports are changed. */
@Tag("full")
class ManualTest {
    @TempDir
    static Path home = Path.of("");

    private static String address = "";

    @BeforeAll
    static void unpackAndFollowTheReadme() throws Exception {
        run("tar -xzf \"$1\"/cli/target/tidemark-*.tar.gz --strip-components 1", Shell.CHECKOUT);
        String commands = page("README.md").commands().replace("cluster start", "cluster start --base-port 0");

        assertThat(run(commands).lines()).contains("one", "two");
        address = run("sed -n 's/^listeners=//p' tidemark-cluster/node-1/node.properties")
                .strip();
    }

    @AfterAll
    static void stopTheCluster() throws Exception {
        run("[ ! -d tidemark-cluster ] || ./tidemark cluster stop");
    }

    @Test
    void theDemoRuns() throws Exception {
        assertThat(run("mkdir elsewhere; cd elsewhere; ../tidemark demo")).contains("42,050");
    }

    @Test
    void everyLinkResolvesInsideTheArchive() throws Exception {
        List<Path> pages = run("tar -tzf \"$1\"/cli/target/tidemark-*.tar.gz | cut -d/ -f2-", Shell.CHECKOUT)
                .lines()
                .filter(name -> name.endsWith(".md"))
                .map(home::resolve)
                .toList();
        assertThat(pages).contains(home.resolve("README.md"), home.resolve("docs/reference/cli.md"));
        for (Path page : pages) {
            assertThat(Pattern.compile("]\\(([^)#:]+)[)#]")
                            .matcher(Files.readString(page))
                            .results())
                    .allSatisfy(link -> assertThat(page.resolveSibling(link.group(1)))
                            .as("a link in %s", page)
                            .exists());
        }
    }

    @Test
    void theCommandLineGuideRuns() throws Exception {
        assertThat(run("PATH=$PWD:$PATH\n" + page("docs/guide/command-line.md").commands()))
                .contains("apple", "plum");
    }

    @Test
    void theJavaSnippetsRun() throws Exception {
        assertThat(runJava(page("docs/guide/java-client.md"), ""))
                .contains("written at offset 0", "alice paid 1250", "read 8 bytes at offset 0");
    }

    @Test
    void theTransactionsGuideRuns() throws Exception {
        Page page = page("docs/guide/transactions.md");
        run(
                "./tidemark topic create quotes; ./tidemark topic create shouts; printf 'to be\\nor not\\n' | ./tidemark produce quotes");

        runJava(page, "");

        assertThat(run("PATH=$PWD:$PATH\n" + page.commands())).contains("shouter-1", "TO BE", "OR NOT");
    }

    @Test
    void theQueuesGuideRuns() throws Exception {
        Page page = page("docs/guide/queues.md");

        assertThat(run("PATH=$PWD:$PATH\n" + page.commands())).contains("resize", "upload", "Share group printers");
        assertThat(runJava(page, "")).contains("resize done in attempt 1", "upload done in attempt 2");
    }

    @Test
    void theTestkitSnippetRunsQuietlyWithTheDocumentedOptions() throws Exception {
        Page page = page("docs/guide/testkit.md");

        assertThat(runJava(page, page.code("text")).lines())
                .contains("stored on 2 replicas", "alice sees 0 topics")
                .hasSizeLessThan(50);
    }

    @Test
    void theGrpcurlAndPythonExamplesRun() throws Exception {
        run(
                "hash grpcurl jq && python3 -c 'import grpc_tools' || { echo 'Run build/install-test-tools first'; false; }");
        Page page = page("docs/guide/grpc-clients.md");
        Files.writeString(home.resolve("example.py"), page.code("python"));

        assertThat(run(page.commands())).contains("\"value\": \"aGVsbG8=\"", "0 b'k' b'hello'");
    }

    /** Runs without Logback, which the libraries do not bring, and without the CLI jar, whose manifest adds it. */
    private static String runJava(Page page, String options) throws Exception {
        Files.writeString(home.resolve("Guide.java"), page.javaProgram());
        return run(
                "java -XX:TieredStopAtLevel=1 $1 -cp \"$(ls lib/*.jar | grep -v -e logback -e tidemark-cli- | tr '\\n' :)$2\" Guide.java",
                options,
                Shell.CHECKOUT.resolve("testkit/target/classes"));
    }

    private static Page page(String path) throws IOException {
        return new Page(Files.readString(home.resolve(path)).replace("127.0.0.1:9092", address));
    }

    private static String run(String script, Object... arguments) throws Exception {
        return new Shell(home).run(script, arguments);
    }
}
