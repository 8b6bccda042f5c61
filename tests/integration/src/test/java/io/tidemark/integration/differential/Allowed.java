// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * An entry of {@code allowed-differences.txt}.
 *
 * @param rules the lines that it allows; none if no step provokes it
 */
record Allowed(String subject, String area, String reason, String kafka, String tidemark, List<Rule> rules) {
    static final Path DIRECTORY = Path.of("src/test/resources/differential");
    static final List<Allowed> ALL = read();
    static final List<Rule> RULES =
            ALL.stream().flatMap(entry -> entry.rules.stream()).toList();

    private static List<Allowed> read() {
        try {
            return Stream.of(Files.readString(DIRECTORY.resolve("allowed-differences.txt"))
                            .split("\n\n", -1))
                    .skip(1)
                    .map(Allowed::parse)
                    .toList();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private static Allowed parse(String paragraph) {
        return new Allowed(
                value(paragraph, "subject"),
                value(paragraph, "area"),
                value(paragraph, "reason"),
                value(paragraph, "kafka"),
                value(paragraph, "tidemark"),
                values(paragraph, "allow").map(Rule::parse).toList());
    }

    private static String value(String paragraph, String key) {
        return values(paragraph, key)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no " + key + " in: " + paragraph));
    }

    private static Stream<String> values(String paragraph, String key) {
        return paragraph
                .lines()
                .filter(line -> line.startsWith(key + ": "))
                .map(line -> line.substring(key.length() + 2));
    }
}
