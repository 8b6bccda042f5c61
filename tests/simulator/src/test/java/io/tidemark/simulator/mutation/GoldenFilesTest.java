// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each interaction file that docs/internals/guards.md lists for a guard fails when that guard is disabled.
 */
class GoldenFilesTest {
    private static final Path ROOT = Path.of("../..");
    private static final Pattern ROW = Pattern.compile("^\\| (G\\d+(?:, G\\d+)*|R\\d+|lease) \\|.*\\|([^|]*)\\|$");
    private static final Pattern FILE = Pattern.compile("`(\\w+\\.txt)`");

    /** Files by guard, as the table has them. */
    static SortedMap<String, List<String>> table() throws IOException {
        SortedMap<String, List<String>> table = new TreeMap<>();
        for (String line : Files.readAllLines(ROOT.resolve("docs/internals/guards.md"))) {
            var row = ROW.matcher(line);
            if (row.matches()) {
                List<String> files = FILE.matcher(row.group(2))
                        .results()
                        .map(file -> file.group(1))
                        .toList();
                if (!files.isEmpty()) {
                    table.put(row.group(1), files);
                }
            }
        }
        return table;
    }

    static Stream<Map.Entry<String, List<String>>> guards() throws IOException {
        return table().entrySet().stream();
    }

    @ParameterizedTest
    @MethodSource("guards")
    @Tag("ci")
    void everyFileOfAGuardFailsWithoutIt(Map.Entry<String, List<String>> guard)
            throws IOException, ReflectiveOperationException {
        List<String> told = new ArrayList<>();
        List<Mutant> mutants = Mutants.all().stream()
                .filter(mutant -> mutant.guard().equals(guard.getKey()))
                .toList();
        assertThat(mutants).as("mutants of %s", guard.getKey()).isNotEmpty();
        for (String file : guard.getValue()) {
            boolean anyFails = false;
            for (Mutant mutant : mutants) {
                anyFails |= !MutatedTests.passes(mutant, file);
            }
            if (!anyFails) {
                told.add(file);
            }
        }
        assertThat(told).as("files that do not need %s", guard.getKey()).isEmpty();
    }

    @Test
    void withNothingSwitchedOffEveryFileIsAsReviewed() throws IOException, ReflectiveOperationException {
        Mutant none = new Mutant("none", "none", List.of());
        for (List<String> files : table().values()) {
            for (String file : files) {
                assertThat(MutatedTests.passes(none, file)).as(file).isTrue();
            }
        }
    }
}
