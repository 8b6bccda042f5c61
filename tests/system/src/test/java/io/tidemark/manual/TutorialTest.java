// SPDX-License-Identifier: Apache-2.0
package io.tidemark.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Types the tutorial's commands, and expects the output that it prints. Only the ports are changed. */
@Tag("full")
class TutorialTest {
    @TempDir
    Path directory = Path.of("");

    @AfterEach
    void stopTheCluster() throws Exception {
        run("[ ! -d tidemark-cluster ] || tidemark cluster stop");
    }

    @Test
    void everyCommandPrintsWhatTheTutorialShows() throws Exception {
        run("hash kcat || { echo 'Run build/install-kafka-clients first'; false; }");
        String session = new Page(Files.readString(Shell.CHECKOUT.resolve("docs/guide/tutorial.md"))).code("console");
        List<String> steps = List.of(session.substring("$ ".length()).split("(?m)^\\$ ", -1));
        assertThat(steps).hasSizeGreaterThan(10);

        for (String step : steps) {
            List<String> lines = step.lines().toList();
            List<String> printed =
                    run(adapted(lines.get(0))).lines().map(TutorialTest::stable).toList();

            List<String> shown = lines.stream()
                    .skip(1)
                    .filter(line -> !line.equals("..."))
                    .map(TutorialTest::stable)
                    .toList();
            if (step.contains("\n...\n")) {
                assertThat(printed).as(lines.get(0)).containsSubsequence(shown);
            } else {
                assertThat(printed).as(lines.get(0)).isEqualTo(shown);
            }
        }
    }

    private String adapted(String command) throws Exception {
        if (command.equals("tidemark cluster start")) {
            return command + " --base-port 0";
        }
        Properties node = new Properties();
        try (var reader = Files.newBufferedReader(directory.resolve("tidemark-cluster/node-1/node.properties"))) {
            node.load(reader);
        }
        // The doctor exits with 3 because a broker is down.
        return command.replace("localhost:9092", node.getProperty("listeners"))
                .replace("tidemark doctor", "tidemark doctor || [ $? = 3 ]");
    }

    /** Masks what differs between runs: times, durations, sizes, ports, process ids and the width of columns. */
    private static String stable(String line) {
        return line.replaceAll("\\S+T\\S+Z|[\\d.]+ m?s\\b|\\d{3,}", "#")
                .replaceAll(" +", " ")
                .strip();
    }

    private String run(String command) throws Exception {
        return new Shell(directory).run("PATH=$1:$PATH\n" + command, Shell.CHECKOUT.resolve("cli/target/tidemark"));
    }
}
