// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.group;

import io.tidemark.cli.terminal.CsvFile;
import io.tidemark.client.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads the CSV file of {@code group reset --from-file}. */
final class OffsetsFile {
    private static final List<String> COLUMNS = List.of("topic", "partition", "offset");

    /** An offset and the line that sets it. */
    record Entry(long offset, String location) {}

    private OffsetsFile() {}

    /** Returns the group's offsets. Kafka's export of several groups names the group in each row. */
    static Map<TopicPartition, Entry> read(Path file, String group) throws IOException {
        Map<TopicPartition, Entry> entries = new LinkedHashMap<>();
        List<CsvFile.Row> rows = CsvFile.read(file, "group", COLUMNS);
        for (CsvFile.Row row : rows) {
            int first = row.cells().size() - COLUMNS.size();
            TopicPartition partition = new TopicPartition(
                    row.cells().get(first), (int) number(row, first + 1, "partition", Integer.MAX_VALUE));
            long offset = number(row, first + 2, "offset", Long.MAX_VALUE);
            if (first > 0 && row.cells().get(0).isEmpty()) {
                throw row.invalid("the group is missing");
            } else if (first > 0 && !row.cells().get(0).equals(group)) {
                continue;
            }
            Entry earlier = entries.put(partition, new Entry(offset, row.location()));
            if (earlier != null && earlier.offset() != offset) {
                throw row.invalid(partition + " already has another offset in " + earlier.location());
            }
        }
        if (entries.isEmpty() && !rows.isEmpty()) {
            throw rows.get(0)
                    .invalid("this row is of the group " + rows.get(0).cells().get(0) + ", and none is of " + group
                            + "; remove the column of groups to give " + group + " these offsets");
        }
        return entries;
    }

    /** Separators and exponents are rejected: 1.200 is ambiguous, and 1.2E+11 has lost digits. */
    private static long number(CsvFile.Row row, int column, String name, long max) {
        String text = row.cells().get(column).replaceFirst("\\.0$", "");
        if (!text.matches("\\+?\\d{1,19}") || Long.compareUnsigned(Long.parseUnsignedLong(text), max) > 0) {
            throw row.invalid(
                    "the " + name + " must be a whole number of 0 or more, in digits only, not \"" + text + "\"");
        }
        return Long.parseLong(text);
    }
}
