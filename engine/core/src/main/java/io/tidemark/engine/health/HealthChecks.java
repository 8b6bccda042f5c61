// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.health;

import io.tidemark.metadata.control.HealthGrade;
import io.tidemark.metadata.control.HealthReport;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A broker's watchdog: grades its own storage and the reachability of its peers.
 *
 * <p>Waiting is measured in observed time. A tick that comes late counts for at most {@link #MAX_TICK_MS}, so a garbage
 * collection, a suspended process or a shortage of CPU, which delay the watchdog too, do not look like a stall.
 *
 * <p>One thread calls {@link #onTick}; any thread may call {@link #report}.
 */
public final class HealthChecks {
    private static final long MAX_TICK_MS = 100;
    private static final int PROBES_PER_TIMEOUT = 4;

    /**
     * The limit for waits that can be long on a healthy broker: the probe's fsync on a busy disk, a step on a slow disk, and a step
     * that is using the CPU, such as the first append, which loads the storage classes.
     */
    private static final int LENIENT_TIMEOUTS = 5;

    /** A step may need this many fsyncs in a row. The journal needs six when it grows, commits and ends a checkpoint. */
    private static final int FSYNCS_PER_STEP = 8;

    private final long timeoutMs;
    private final long intervalMs;
    private final List<StallTimer> workers;
    private final Supplier<Future<?>> diskProbe;
    private final PeerChecks peers;
    private final PeerProbe peerProbe;
    private final NetworkLag lag;
    private long lastTickMs;
    private long observedMs;
    private @Nullable Future<?> diskWrite;
    private long diskWriteStartedMs;
    /** How long the latest probe was seen to wait. */
    private long diskWaitMs;
    /** The same for the latest one that has completed. */
    private long fsyncMs;

    private boolean hasWorkerFailed;
    private volatile HealthGrade storage = HealthGrade.OK;
    private volatile HealthReport report = HealthReport.NONE;
    private volatile boolean isDiskFull;

    /**
     * Creates the checks of one broker. They report it as slow while its network threads lag, so that its peers' probes do not count
     * against it.
     *
     * @param timeoutMs the wait after which a check fails; 0 disables all checks
     * @param workers the workers that requests wait for
     * @param diskProbe starts a write and an fsync in the data directory without blocking
     */
    public HealthChecks(
            int brokerId,
            long timeoutMs,
            List<Progress> workers,
            Supplier<Future<?>> diskProbe,
            PeerProbe peerProbe,
            NetworkLag lag) {
        this.lag = lag;
        this.timeoutMs = timeoutMs;
        this.intervalMs = Math.max(MAX_TICK_MS, timeoutMs / PROBES_PER_TIMEOUT);
        this.workers = workers.stream().map(StallTimer::new).toList();
        this.diskProbe = diskProbe;
        this.peerProbe = peerProbe;
        this.peers = new PeerChecks(brokerId, timeoutMs, intervalMs, peerProbe);
    }

    /** Samples the workers and starts the probes that are due. Expected at least every 100 ms. */
    public void onTick(ClusterImage image, long nowMs) {
        if (timeoutMs == 0) {
            return;
        }
        observedMs += Math.max(0, Math.min(nowMs - lastTickMs, MAX_TICK_MS));
        lastTickMs = nowMs;
        storage = checkDisk().worse(checkWorkers());
        report = new HealthReport(
                storage.worse(lag.check(nowMs, timeoutMs)), peers.check(image, observedMs), isDiskFull);
    }

    /** Sets whether the disk is so full that the broker's coordinators refuse new work. Any thread. */
    public void onDiskSpace(boolean isFull) {
        isDiskFull = isFull;
    }

    /** The grade of the storage alone, without the lag that {@link #report} includes. */
    public HealthGrade storage() {
        return storage;
    }

    /** See {@link PeerProbe#hasExited}. */
    public boolean hasExited(BrokerImage peer) {
        return peerProbe.hasExited(peer);
    }

    /** See {@link PeerProbe#responds}. */
    public boolean responds(BrokerImage peer) {
        return peerProbe.responds(peer);
    }

    /** The results as of the last tick. */
    public HealthReport report() {
        return report;
    }

    private HealthGrade checkWorkers() {
        long longestMs = 0;
        boolean isComputing = false;
        for (StallTimer worker : workers) {
            longestMs = Math.max(longestMs, worker.sample(observedMs));
            // One excuses all: the others may be waiting for a class that it initializes.
            isComputing |= worker.hasComputedSince(observedMs - timeoutMs);
        }
        // Only progress ends a failure. A blocked thread that polls also accumulates CPU time eventually.
        boolean isExcused = (isComputing || isDiskSlow()) && !hasWorkerFailed;
        HealthGrade grade = isExcused ? gradeLeniently(longestMs) : HealthGrade.of(longestMs, timeoutMs);
        hasWorkerFailed = grade == HealthGrade.FAILED;
        return grade;
    }

    /** Whether each fsync returns within the timeout, but those of one step may not. */
    private boolean isDiskSlow() {
        return FSYNCS_PER_STEP * fsyncMs >= timeoutMs && Math.max(fsyncMs, diskWaitMs) < timeoutMs;
    }

    private HealthGrade gradeLeniently(long waitedMs) {
        HealthGrade grade = HealthGrade.of(waitedMs, timeoutMs);
        return waitedMs < LENIENT_TIMEOUTS * timeoutMs ? grade.better(HealthGrade.SLOW) : grade;
    }

    private HealthGrade checkDisk() {
        long waitedMs = observedMs - diskWriteStartedMs;
        if (diskWrite != null && !diskWrite.isDone()) {
            diskWaitMs = waitedMs;
            return gradeLeniently(waitedMs);
        }
        fsyncMs = diskWaitMs;
        if (waitedMs >= intervalMs) {
            diskWaitMs = 0;
            diskWriteStartedMs = observedMs;
            diskWrite = diskProbe.get();
        }
        return HealthGrade.OK;
    }
}
