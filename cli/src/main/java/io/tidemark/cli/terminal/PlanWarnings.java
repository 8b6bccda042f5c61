// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.terminal;

import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.Warnings;
import java.util.List;
import java.util.Locale;

/** Turns the warnings of a switch or restore into text, JSON and an exit code. */
public final class PlanWarnings {
    private PlanWarnings() {}

    /** An element of the JSON key {@code findings}. */
    public record Entry(String code, String severity, List<String> subjects, String message) {}

    /** The warnings as JSON. */
    public static List<Entry> entries(List<PlanWarning> warnings) {
        return warnings.stream()
                .map(warning -> new Entry(
                        warning.getCode(),
                        warning.getSeverity()
                                .name()
                                .replace("WARNING_SEVERITY_", "")
                                .toLowerCase(Locale.ROOT),
                        List.copyOf(warning.getSubjectsList()),
                        warning.getMessage()))
                .toList();
    }

    /** Prints one line for each. */
    public static void print(Terminal terminal, List<PlanWarning> warnings) {
        warnings.forEach(warning -> terminal.warn(warning.getMessage()));
    }

    /** The exit code of a command that has done its work. */
    public static int exitCode(List<PlanWarning> warnings) {
        return warnings.stream().anyMatch(Warnings::isError) ? ExitCode.UNHEALTHY : ExitCode.OK;
    }
}
