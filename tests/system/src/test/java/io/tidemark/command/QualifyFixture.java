// SPDX-License-Identifier: Apache-2.0
package io.tidemark.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.chaos.process.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code build/qualify} in a small repository, with scripts in place of Maven and the chaos runner. */
abstract class QualifyFixture {
    static final String TWO_PARTS = "first - no tests one/*\nrest - no tests *\n";

    /** Builds, and runs $BUILD. Or reports one test for each selected class, with $RESULT inside, runs $AFTER, and ends without a newline as Maven does. */
    private static final String MAVEN = """
            #!/usr/bin/env bash
            echo "mvn $*"
            if [[ $* == *-DskipTests* ]]; then
                echo built >>../builds
                mkdir -p cli/target/tidemark one/target && touch cli/target/tidemark/tidemark && eval "$BUILD"
                exit
            fi
            mkdir -p one/target/surefire-reports
            [[ $* =~ -Dtest=([^ ]+) ]] && for class in ${BASH_REMATCH[1]//,/ }; do
                printf '  <testcase name="a">\\n    %s\\n' "$RESULT" >"one/target/surefire-reports/TEST-$class.xml"
            done
            eval "$AFTER" && printf '\\e[0m'
            """;

    static final String FULL = "@Tag(\"full\")";
    static final String FAILURE = "RESULT=<failure message=\"lost\"/>";

    @TempDir
    Path directory = Path.of("");

    String output = "";

    void commit(String parts) throws IOException {
        String script = Files.readString(Path.of("../../build/qualify"));
        write("repo/build/qualify", script.replace("limit_seconds=1800", "limit_seconds=${LIMIT:-1800}"));
        write("repo/build/qualify-parts", parts);
        write("repo/.gitignore", "target/\n");
        write("repo/one/src/test/java/a/OneTest.java", FULL);
        write("repo/two/src/test/java/a/TwoTest.java", FULL);
        write("repo/two/src/test/java/a/ThreeTest.java", FULL);
        write("repo/chaos-tests/chaos", "#!/usr/bin/env bash\necho \"chaos $*\"\neval \"$CHAOS\"\n");
        write("bin/mvn", MAVEN);
        commit();
    }

    void change(String file) throws IOException {
        write("repo/" + file, FULL + "changed");
        commit();
    }

    void commit() throws IOException {
        shell("git init -q; git add .; git -c user.name=a -c user.email=a@b -c commit.gpgsign=false commit -qmx");
    }

    void shell(String script) throws IOException {
        Shell.run("sh", "-ec", "cd \"$0\"; " + script, directory + "/repo");
    }

    void write(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        assertThat(Files.writeString(file, text).toFile().setExecutable(true)).isTrue();
    }

    /** Words that contain '=' are environment variables. */
    Process start(String... words) throws IOException {
        List<String> command = new ArrayList<>(List.of("bash", directory + "/repo/build/qualify"));
        ProcessBuilder builder = new ProcessBuilder();
        builder.environment().put("PATH", directory + "/bin:" + System.getenv("PATH"));
        builder.environment().put("QUALIFY_DIR", directory + "/kept");
        for (String word : words) {
            String[] variable = word.split("=", 2);
            if (variable.length == 2) {
                builder.environment().put(variable[0], variable[1]);
            } else {
                command.add(word);
            }
        }
        return builder.command(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
    }

    int finish(Process process) throws Exception {
        int exitCode = process.waitFor();
        output = Files.readString(directory.resolve("output")).replaceAll(" +", " ");
        return exitCode;
    }

    int qualify(String... words) throws Exception {
        return finish(start(words));
    }

    String kept(String file) throws IOException {
        return Shell.run("sh", "-c", "cat \"$0\"/kept/*/" + file, directory.toString());
    }

    /** Starts the first part, which waits until it is ended. */
    Process startWaiting(String result) throws IOException {
        Path pid = directory.resolve("pid");
        Files.deleteIfExists(pid);
        Process process = start("first", result, "AFTER=echo $$ >../new; mv ../new ../pid; exec tail -f /dev/null");
        ProcessCluster.await("the part runs", Duration.ofSeconds(60), () -> Files.exists(pid));
        return process;
    }
}
