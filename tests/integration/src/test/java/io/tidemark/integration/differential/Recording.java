// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sequences with Kafka's normalized responses. A line holds the step, the API and version, and the fields. */
record Recording(Versions versions, List<Sequence> sequences) {
    private static final Path FILE = Allowed.DIRECTORY.resolve("kafka-responses.txt");
    private static final String HEADER =
            "# Written by LiveDifferentialTest#recordsTheSampleOfTheGate with -Dgolden.rewrite=true.";

    /** Steps, and the responses to their requests. */
    record Sequence(List<Exchange> responses) {
        List<Step> steps() {
            return responses.stream().map(Exchange::step).distinct().toList();
        }

        List<Exchange> responsesTo(Step step) {
            return responses.stream()
                    .filter(exchange -> exchange.step().equals(step))
                    .toList();
        }
    }

    /** Requires that the results of the sample have only allowed differences, all of those, and every advertised version. */
    static void assertComplete(List<Difference.Result> results, Versions advertised) {
        assertThat(results.stream().flatMap(result -> result.unlisted().stream()))
                .as("if the generator has changed, record the sample again")
                .isEmpty();
        Set<Rule> used =
                results.stream().flatMap(result -> result.usedRules().stream()).collect(Collectors.toSet());
        assertThat(Allowed.RULES.stream().filter(rule -> !used.contains(rule)))
                .as("allowed but never met; delete the line, or provoke it in a step of the sample")
                .isEmpty();
        assertThat(advertised.notAmong(results.stream()
                        .flatMap(result -> result.labels().stream())
                        .collect(Collectors.toSet())))
                .as("advertised but not compared; extend the generator and record the sample again")
                .isEmpty();
    }

    static Recording of(Versions versions, List<Difference.Result> results) {
        return new Recording(
                versions,
                results.stream().map(result -> new Sequence(result.compared())).toList());
    }

    static Recording read() throws IOException {
        String[] paragraphs = Files.readString(FILE).split("\n\n", -1);
        return new Recording(
                Versions.parse(paragraphs[0].lines().toList().get(1)),
                Stream.of(paragraphs)
                        .skip(1)
                        .map(paragraph -> new Sequence(
                                paragraph.lines().map(Recording::parse).toList()))
                        .toList());
    }

    /** A path that starts with {@code ~} is in the same structure as the one before it. */
    private static Exchange parse(String line) {
        String[] columns = line.split("\t", -1);
        SortedMap<String, String> fields = new TreeMap<>();
        String place = "";
        for (int i = 2; i < columns.length; i++) {
            String[] field = columns[i].split("=", 2);
            String path = field[0].startsWith("~") ? place + field[0].substring(1) : field[0];
            fields.put(path, field[1]);
            place = place(path);
        }
        return new Exchange(Step.parse(columns[0]), columns[1], fields);
    }

    private static String format(Exchange exchange) {
        StringBuilder line = new StringBuilder(exchange.step() + "\t" + exchange.label());
        String place = "";
        for (var field : exchange.fields().entrySet()) {
            String path = field.getKey();
            line.append('\t')
                    .append(!place.isEmpty() && path.startsWith(place) ? "~" + path.substring(place.length()) : path)
                    .append('=')
                    .append(field.getValue());
            place = place(path);
        }
        return line.toString();
    }

    private static String place(String path) {
        return path.substring(0, path.lastIndexOf('/') + 1);
    }

    void write() throws IOException {
        List<String> lines = new ArrayList<>(List.of(HEADER, versions.format()));
        for (Sequence sequence : sequences) {
            lines.add("");
            sequence.responses.forEach(exchange -> lines.add(format(exchange)));
        }
        Files.write(FILE, lines);
    }
}
