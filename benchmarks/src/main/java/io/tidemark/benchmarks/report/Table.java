// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.report;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A table that both pages show above the scenarios. */
record Table(String title, String legend, List<String> header, List<List<String>> rows) {
    static final String NONE = "–";

    /** The tables for which there are results. */
    static List<Table> of(Comparison comparison) {
        return Stream.concat(MainTable.of(comparison).stream(), ClientTable.of(comparison).stream())
                .toList();
    }

    String markdown() {
        return "## " + title + "\n\n" + legend + "\n\n" + line(header) + "|---".repeat(header.size()) + "|\n"
                + rows.stream().map(Table::line).collect(Collectors.joining()) + "\n";
    }

    private static String line(List<String> cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }
}
