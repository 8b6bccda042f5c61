// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.ToLongFunction;

/** What Kafka and the JMX exporter report about the process. NaN means unknown. */
final class ProcessValues {
    private static final Path IO = Path.of("/proc/self/io");

    private ProcessValues() {}

    /** A field of Linux's I/O accounting, which includes the pages of mapped files. */
    static double io(String field) {
        try {
            return Files.readAllLines(IO).stream()
                    .filter(line -> line.startsWith(field + ":"))
                    .mapToDouble(line -> Double.parseDouble(line.substring(field.length() + 1)))
                    .findFirst()
                    .orElse(Double.NaN);
        } catch (IOException notLinux) {
            return Double.NaN;
        }
    }

    static double cpuSeconds() {
        return ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .map(time -> time.toMillis() / 1e3)
                .orElse(Double.NaN);
    }

    static void eachCollector(ToLongFunction<GarbageCollectorMXBean> value, double divisor, KafkaScrape.Series out) {
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            long read = value.applyAsLong(collector);
            out.add(read < 0 ? Double.NaN : read / divisor, List.of(collector.getName()));
        }
    }
}
