// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.terminal;

import io.tidemark.text.TextFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;

/**
 * Reads a table of names and numbers as people and spreadsheets save it. The delimiter is a comma, semicolon, tab or bar. Empty
 * rows and {@code #} comments are skipped. A header row is optional; it may add or reorder columns and have a title above it.
 */
public final class CsvFile {
    private static final Pattern IGNORED_LINE = Pattern.compile("(?im)^(\\h*#.*|\"?sep=.\"?)$");

    /**
     * A data row.
     *
     * @param location file and line, for messages
     * @param cells one per column, in the order that the caller named them
     */
    public record Row(String location, List<String> cells) {
        /** Returns an error about this row. */
        public CommandException invalid(String problem) {
            return CommandException.usage(location + ": " + problem);
        }
    }

    private CsvFile() {}

    /**
     * Returns the data rows. The columns are lower case, in the order of a file without a header.
     *
     * @param optional a column that a file may have in front of those; each row then has its cell first
     */
    public static List<Row> read(Path file, String optional, List<String> required) throws IOException {
        List<Row> rows = parse(file);
        List<Row> body = rows.stream().dropWhile(row -> row.cells().size() == 1).toList();
        List<String> first = body.isEmpty()
                ? List.of()
                : body.get(0).cells().stream()
                        .map(cell -> cell.toLowerCase(Locale.ROOT))
                        .toList();
        boolean hasHeader = required.stream().allMatch(column -> Collections.frequency(first, column) == 1);
        List<String> columns = new ArrayList<>(required);
        if (hasHeader ? first.contains(optional) : first.size() == required.size() + 1) {
            columns.add(0, optional);
        }
        List<String> order = hasHeader ? first : columns;
        rows = hasHeader ? body.subList(1, body.size()) : rows;
        List<Integer> indexes = columns.stream().map(order::indexOf).toList();
        List<Row> result = new ArrayList<>();
        for (Row row : rows) {
            if (row.cells().size() > order.size() || row.cells().size() <= Collections.max(indexes)) {
                throw row.invalid("expected the " + order.size() + " columns " + String.join(",", order) + " but found "
                        + row.cells().size() + ": " + row.cells());
            }
            result.add(new Row(
                    row.location(), indexes.stream().map(row.cells()::get).toList()));
        }
        return result;
    }

    private static List<Row> parse(Path file) throws IOException {
        String text = IGNORED_LINE.matcher(TextFiles.read(file)).replaceAll("").replace('\u00A0', ' ');
        CSVFormat format = CSVFormat.DEFAULT
                .builder()
                .setDelimiter(delimiter(text))
                .setIgnoreSurroundingSpaces(true)
                .setTrim(true)
                .get();
        List<Row> rows = new ArrayList<>();
        try (CSVParser parser = CSVParser.parse(text, format)) {
            for (CSVRecord record : parser) {
                int size = record.size();
                while (size > 0 && record.get(size - 1).isEmpty()) {
                    size--;
                }
                if (size > 0) {
                    rows.add(new Row(
                            file + " line " + parser.getCurrentLineNumber(),
                            record.toList().subList(0, size)));
                }
            }
        } catch (UncheckedIOException e) {
            throw CommandException.usage(file + " is not valid CSV; check its quotes: "
                    + Objects.requireNonNull(e.getCause()).getMessage());
        }
        return rows;
    }

    /** Returns the candidate that occurs in the most lines. */
    private static String delimiter(String text) {
        return Collections.max(List.of(";", ",", "\t", "|"), Comparator.comparingLong(candidate -> text.lines()
                .filter(line -> line.contains(candidate))
                .count()));
    }
}
