// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An entry of {@code allowed-differences.txt}.
 *
 * @param pattern matches the lines of {@link Difference} that the entry allows; null if no sequence provokes it
 */
record Allowed(
        String subject,
        String area,
        String reason,
        String kafka,
        String tidemark,
        @Nullable Pattern pattern) {
    static final Path DIRECTORY = Path.of("src/test/resources/differential");
    static final List<Allowed> ALL = read();

    static boolean covers(String line) {
        return ALL.stream()
                .anyMatch(entry ->
                        entry.pattern != null && entry.pattern.matcher(line).find());
    }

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
        Map<String, String> values = paragraph
                .lines()
                .map(line -> line.split(": ", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1], (first, second) -> first + "|" + second));
        String match = values.get("match");
        return new Allowed(
                values.get("subject"),
                values.get("area"),
                values.get("reason"),
                values.get("kafka"),
                values.get("tidemark"),
                match == null ? null : Pattern.compile(match));
    }
}
