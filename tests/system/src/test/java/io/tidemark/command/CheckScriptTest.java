// SPDX-License-Identifier: Apache-2.0
package io.tidemark.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.process.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code build/check} in a small repository, with a script in place of Maven. */
@Timeout(60)
@Tag("ci")
class CheckScriptTest {
    private static final String MAVEN = """
            #!/bin/sh
            mkdir -p one/target/surefire-reports
            cat >one/target/surefire-reports/TEST-a.OneTest.xml <<END
              <testcase name="readsAll" classname="a.OneTest" time="0"/>
              <testcase name="writes(int)[1]" classname="a.OneTest" time="0"/>
              <testcase name="mounts" classname="a.OneTest" time="0">
                <skipped/>
              </testcase>
            END
            """;

    private static final String RUN = """
            cp ../../build/check "$0/check"; cd "$0"
            mkdir -p build one/src/test/java/a; mv check build; chmod +x mvn; touch one/src/test/java/a/OneTest.java
            git init -q; git add .; git -c user.name=a -c user.email=a@b -c commit.gpgsign=false commit -qmx
            CHECK_BASE=HEAD PATH=$PWD:$PATH build/check one "$1" >/dev/null 2>&1 && echo 0 || echo $?
            """;

    @ParameterizedTest
    @CsvSource({
        "OneTest, 0",
        "OneTest#reads*, 0",
        "OneTest#readsAll+writes, 0",
        "OneTest#reads, 2",
        "OneTest#readsAll+reads, 2",
        "OneTest#mounts, 2"
    })
    void succeedsOnlyIfEveryNamedTestRan(String name, String exitCode, @TempDir Path directory) throws Exception {
        Files.writeString(directory.resolve("mvn"), MAVEN);

        assertThat(Shell.run("sh", "-ec", RUN, directory.toString(), name)).isEqualToIgnoringWhitespace(exitCode);
    }
}
