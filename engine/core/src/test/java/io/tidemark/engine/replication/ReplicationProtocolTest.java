// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps the protocol documentation and the interaction files consistent. */
class ReplicationProtocolTest {
    private static final Path DOCS = Path.of("../..", "docs");
    private static final Path SCENARIOS = Path.of("src", "test", "resources", "replication");

    private static String protocol() throws IOException {
        return Files.readString(DOCS.resolve("internals/replication.md"))
                + Files.readString(DOCS.resolve("internals/guards.md"))
                + Files.readString(DOCS.resolve("testing/regression-scenarios.md"));
    }

    private static List<String> found(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    @Test
    void rulesAreNumberedWithoutGaps() throws IOException {
        List<String> numbers = found("\\*\\*R(\\d+)\\*\\*", protocol());

        assertThat(numbers)
                .containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, numbers.size())
                        .mapToObj(String::valueOf)
                        .toList());
    }

    @Test
    void namedScenariosExist() throws IOException {
        for (String scenario : found("`(\\w+\\.txt)`", protocol())) {
            assertThat(SCENARIOS.resolve(scenario)).exists();
        }
    }

    @Test
    void everyScenarioIsNamed() throws IOException {
        List<String> named = found("`(\\w+\\.txt)`", protocol());
        try (Stream<Path> files = Files.list(SCENARIOS)) {
            assertThat(files.map(file -> file.getFileName().toString())).isSubsetOf(named);
        }
    }

    @Test
    void guardsInFileNamesAreInTheText() throws IOException {
        String protocol = protocol();
        try (Stream<Path> files = Files.list(SCENARIOS)) {
            TreeSet<String> guards = files.flatMap(
                            file -> found("_g(\\d+)", file.getFileName().toString()).stream())
                    .collect(Collectors.toCollection(TreeSet::new));
            assertThat(guards).allSatisfy(guard -> assertThat(protocol).contains("G" + guard));
        }
    }
}
