// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The whole machine's counters since it started. They are 0 on a system without {@code /proc}.
 *
 * @param diskWrittenBytes bytes written to block devices
 * @param stolenTicks the part of {@code allTicks} in which a hypervisor ran something else
 * @param loopbackBytes bytes received on the loopback interface
 */
record MachineUse(long diskWrittenBytes, long stolenTicks, long allTicks, long loopbackBytes) {
    /** Later columns count guests, which the first two include. */
    private static final int TICK_COLUMNS = 8;

    static MachineUse now() throws IOException {
        return parse(lines("vmstat"), lines("stat"), lines("net/dev"));
    }

    static MachineUse parse(List<String> vmstat, List<String> stat, List<String> network) {
        long[] ticks = numbers(stat, "cpu ").limit(TICK_COLUMNS).toArray();
        return new MachineUse(
                numbers(vmstat, "pgpgout ").sum() << 10,
                ticks.length < TICK_COLUMNS ? 0 : ticks[TICK_COLUMNS - 1],
                LongStream.of(ticks).sum(),
                numbers(network, "lo:").limit(1).sum());
    }

    double stealPercentSince(MachineUse before) {
        return 100.0 * (stolenTicks - before.stolenTicks) / Math.max(1, allTicks - before.allTicks);
    }

    private static List<String> lines(String name) throws IOException {
        Path file = Path.of("/proc", name);
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    private static LongStream numbers(List<String> lines, String label) {
        return lines.stream()
                .map(String::strip)
                .filter(line -> line.startsWith(label))
                .flatMap(
                        line -> Stream.of(line.substring(label.length()).strip().split(" +", -1)))
                .mapToLong(Long::parseLong);
    }
}
