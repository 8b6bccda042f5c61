// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The resource use of processes, as the operating system reports it.
 *
 * @param cpuSeconds processor seconds since each started
 * @param residentMb resident memory in 10^6 bytes, mapped files included
 * @param anonymousMb the part that is not backed by a file, in 10^6 bytes
 * @param diskReadBytes bytes read from storage since each started, page faults included
 */
record ResourceUse(double cpuSeconds, double residentMb, double anonymousMb, long diskReadBytes) {
    private static final double KIB_PER_MB = 1_000_000.0 / 1024;

    static ResourceUse of(List<ProcessHandle> processes) throws IOException {
        double cpuSeconds = 0;
        double residentKib = 0;
        double anonymousKib = 0;
        long diskReadBytes = 0;
        for (ProcessHandle process : processes) {
            cpuSeconds +=
                    process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos() / 1e9;
            List<String> status = procFile(process.pid(), "status");
            residentKib += number(status, "VmRSS:");
            anonymousKib += number(status, "RssAnon:");
            diskReadBytes += number(procFile(process.pid(), "io"), "read_bytes:");
        }
        return new ResourceUse(cpuSeconds, residentKib / KIB_PER_MB, anonymousKib / KIB_PER_MB, diskReadBytes);
    }

    static ResourceUse ofThisProcess() throws IOException {
        return of(List.of(ProcessHandle.current()));
    }

    private static List<String> procFile(long pid, String name) throws IOException {
        try {
            return Files.readAllLines(Path.of("/proc", String.valueOf(pid), name));
        } catch (NoSuchFileException | AccessDeniedException e) {
            // The process has exited, or the system has no /proc.
            return List.of();
        }
    }

    /** The number of a line such as {@code VmRSS:   1234 kB}; 0 when there is none. */
    static long number(List<String> status, String name) {
        for (String line : status) {
            if (line.startsWith(name)) {
                return Long.parseLong(
                        line.substring(name.length()).replace("kB", "").strip());
            }
        }
        return 0;
    }
}
