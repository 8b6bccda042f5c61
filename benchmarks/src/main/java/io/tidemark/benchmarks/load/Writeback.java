// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures a load at the speed at which it reaches the disk. Left alone, the kernel keeps gigabytes in the page cache for half a
 * minute, and a turn could delete its data before any of it is written.
 */
final class Writeback {
    private static final long PAUSE_MS = 500;

    private Writeback() {}

    /**
     * A measurement.
     *
     * @param seconds from when the records before {@code from} were on disk until those before {@code to} were
     * @param diskBytes what the machine wrote in that time
     */
    record Window(ThroughputSample from, ThroughputSample to, double seconds, long diskBytes) {
        long records() {
            return to.records() - from.records();
        }

        Scenario.Outcome outcome(int valueBytes) {
            Scenario.Outcome outcome = to.since(from, valueBytes);
            outcome.put("recordsPerSecond", records() / seconds);
            outcome.put("mbPerSecond", records() * 1e-6 * valueBytes / seconds);
            outcome.put("diskMbPerSecond", diskBytes / 1e6 / seconds);
            return outcome;
        }
    }

    /** Syncs the nodes' file system throughout the warm-up and the measured time of a running load. */
    static Window measure(LogSystem system, LongSupplier acknowledged, RunTimes times)
            throws IOException, InterruptedException {
        syncFor(system.directory(), times.warmUp());
        ThroughputSample from = ThroughputSample.now(system, acknowledged);
        sync(system.directory());
        long startNanos = System.nanoTime();
        long diskBefore = MachineUse.now().diskWrittenBytes();
        syncFor(system.directory(), times.measured());
        ThroughputSample to = ThroughputSample.now(system, acknowledged);
        sync(system.directory());
        if (to.records() == from.records()) {
            throw new IllegalStateException("no write was acknowledged in the measured time");
        }
        return new Window(
                from,
                to,
                (System.nanoTime() - startNanos) / 1e9,
                MachineUse.now().diskWrittenBytes() - diskBefore);
    }

    /** Ends with a pause, so that every sample is equally far from the sync before it. */
    private static void syncFor(Path directory, Duration time) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        do {
            syncAndPause(directory);
        } while (System.nanoTime() - startNanos < time.toNanos());
    }

    static void syncAndPause(Path directory) throws IOException, InterruptedException {
        sync(directory);
        TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
    }

    static void sync(Path directory) throws IOException, InterruptedException {
        if (new ProcessBuilder("sync", "-f", directory.toString()).start().waitFor() != 0) {
            throw new IOException("failed to sync the file system of " + directory);
        }
    }
}
