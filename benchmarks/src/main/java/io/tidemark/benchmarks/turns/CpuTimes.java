// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.turns;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The CPU time of some processes or threads by ID, from {@code /proc}. */
record CpuTimes(Map<String, Double> secondsById) {
    private static final double TICKS_PER_SECOND = 100;
    private static final int USER_TIME_FIELD = 11;

    static CpuTimes ofProcesses(List<ProcessHandle> processes) {
        return read(processes.stream().map(process -> new File("/proc/" + process.pid())), "");
    }

    static CpuTimes ofCompilers(List<ProcessHandle> processes) {
        return read(
                processes.stream()
                        .flatMap(process -> Stream.ofNullable(new File("/proc/" + process.pid() + "/task").listFiles()))
                        .flatMap(Arrays::stream),
                " CompilerThre");
    }

    /** Leaves out the processes and threads that have exited since. */
    double secondsSince(CpuTimes before) {
        return secondsById.entrySet().stream()
                .mapToDouble(each -> each.getValue() - before.secondsById.getOrDefault(each.getKey(), 0.0))
                .sum();
    }

    /** User and system time of a {@code stat} line, whose name field may contain spaces and brackets. */
    static double seconds(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return (Long.parseLong(fields[USER_TIME_FIELD]) + Long.parseLong(fields[USER_TIME_FIELD + 1]))
                / TICKS_PER_SECOND;
    }

    private static CpuTimes read(Stream<File> directories, String nameContains) {
        Map<String, Double> times = new HashMap<>();
        directories.forEach(directory -> stat(directory)
                .filter(stat -> stat.contains(nameContains))
                .ifPresent(stat -> times.put(directory.getName(), seconds(stat))));
        return new CpuTimes(times);
    }

    private static Optional<String> stat(File directory) {
        try {
            return Optional.of(Files.readString(directory.toPath().resolve("stat")));
        } catch (IOException exited) {
            return Optional.empty();
        }
    }
}
