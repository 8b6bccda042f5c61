// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Selects topics by name. */
final class TopicFilter {
    @Option(
            names = "--topic",
            paramLabel = "REGEX",
            description = "Topics whose whole name matches; may be repeated. Default: all.")
    private List<Pattern> patterns = new ArrayList<>();

    List<Pattern> patterns() {
        return patterns;
    }

    /** One pattern for all that were given, or null to select every topic. */
    @Nullable
    Pattern pattern() {
        return switch (patterns.size()) {
            case 0 -> null;
            case 1 -> patterns.get(0);
            default ->
                Pattern.compile(
                        patterns.stream().map(each -> "(?:" + each + ")").collect(Collectors.joining("|")));
        };
    }
}
