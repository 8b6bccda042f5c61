// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.micro;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Machine-wide kernel counters that break down the cost of appends: page faults and page allocations. */
final class VmCounters {
    private static final Path VMSTAT = Path.of("/proc/vmstat");
    /** Not on every kernel. A free page that was reported to the host must be faulted back in on its next use. */
    private static final Path REPORTED = Path.of("/sys/module/page_reporting/parameters/reported_kib");

    /** The counters to read. Per-zone counters that start with one of these names are summed. */
    private static final List<String> NAMES =
            List.of("pgfault", "pgmajfault", "pgalloc_", "pgfree", "allocstall_", "pgscan_direct", "compact_stall");

    private final Map<String, Long> values;

    private VmCounters(Map<String, Long> values) {
        this.values = values;
    }

    /** The current values; empty if the kernel does not provide them. */
    static VmCounters now() throws IOException {
        VmCounters counters = of(Files.isReadable(VMSTAT) ? Files.readAllLines(VMSTAT) : List.of());
        if (Files.isReadable(REPORTED)) {
            counters.values.put(
                    "reported_kib", Long.parseLong(Files.readString(REPORTED).strip()));
        }
        return counters;
    }

    static VmCounters of(List<String> vmstat) {
        Map<String, Long> values = new TreeMap<>();
        for (String line : vmstat) {
            String[] words = line.split(" ", 2);
            for (String name : NAMES) {
                if (words[0].equals(name) || (name.endsWith("_") && words[0].startsWith(name))) {
                    values.merge(name, Long.parseLong(words[1]), Long::sum);
                }
            }
        }
        return new VmCounters(values);
    }

    /** The increase of the counters since an earlier sample. */
    String since(VmCounters earlier) {
        StringBuilder text = new StringBuilder();
        values.forEach((name, value) -> text.append(text.length() == 0 ? "" : ", ")
                .append(name.endsWith("_") ? name.substring(0, name.length() - 1) : name)
                .append(' ')
                .append(value - earlier.values.getOrDefault(name, 0L)));
        return text.length() == 0 ? "not readable" : text.toString();
    }
}
