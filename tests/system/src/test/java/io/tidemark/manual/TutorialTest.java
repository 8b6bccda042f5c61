// SPDX-License-Identifier: Apache-2.0
package io.tidemark.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;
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

        boolean isKilled = false;
        for (String step : steps) {
            List<String> lines = step.lines().toList();
            String output = run(adapted(lines.get(0)));
            List<String> printed = (isKilled ? withoutRefusals(output, address(2)) : output)
                    .lines()
                    .map(TutorialTest::stable)
                    .toList();
            if (step.startsWith("tidemark cluster ")) {
                isKilled = step.startsWith("tidemark cluster kill 2");
            }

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

    @Test
    void onlyTheRefusalsOfTheKilledNodeAreIgnored() {
        String killed = "% ERROR: Local: Broker transport failure: 127.0.0.1:9093/2: Connect to ipv4#127.0.0.1:9093"
                + " failed: Connection refused (after 0ms in state CONNECT)\n";
        String others = killed.replace("9093", "9094") + "% Delivery failed for message: Local: Message timed out\n";

        assertThat(withoutRefusals(killed + others + killed, "127.0.0.1:9093")).isEqualTo(others);
    }

    /** Until the quorum has fenced a killed node, kcat may choose it for a connection. */
    private static String withoutRefusals(String output, String address) {
        return output.replaceAll(
                "(?m)^%.*: Connect to ipv4#" + Pattern.quote(address) + " failed: Connection refused .*\n", "");
    }

    private String address(int id) throws Exception {
        Properties node = new Properties();
        try (var reader =
                Files.newBufferedReader(directory.resolve("tidemark-cluster/node-" + id + "/node.properties"))) {
            node.load(reader);
        }
        return node.getProperty("listeners");
    }

    private String adapted(String command) throws Exception {
        if (command.equals("tidemark cluster start")) {
            return command + " --base-port 0";
        }
        // The doctor exits with 3 because a broker is down.
        return command.replace("localhost:9092", address(1))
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
