// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import io.tidemark.engine.runtime.CleanShutdownFile;
import io.tidemark.engine.runtime.HintFile;
import io.tidemark.engine.runtime.StopReport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A broker's machine: the disk, small files and clocks that outlive a process, and the current process. */
public final class Machine {
    private static final StopReport NOTHING_UNTOLD = new StopReport(-1, false, List.of());

    private final Stage stage;
    private final int node;
    private UUID directoryId;
    private final SimDisk disk;
    private final SimClock clock;
    private final Prng prng;
    private long bootId = 1;
    private long bootIdInFile = -1;
    private CleanShutdownFile.@Nullable Content clean;
    private String hints = "";
    private StopReport untold = NOTHING_UNTOLD;
    private @Nullable SimBroker broker;
    private boolean powered = true;
    private boolean startPlanned;
    private @Nullable Runnable onStopped;
    private int starts;
    private long startedMs;
    private final List<UUID> incarnations = new ArrayList<>();

    public Machine(Stage stage, int node) {
        this.stage = stage;
        this.node = node;
        this.prng = stage.world().prng().fork("machine" + node);
        this.directoryId = prng.uuid();
        this.clock = new SimClock(stage.world(), prng.between(0, 1L << 40), 1_000_000 + prng.between(-30_000, 30_000));
        this.disk = new SimDisk(stage.world(), prng.fork("disk"), clock, stage.oracle());
    }

    public int node() {
        return node;
    }

    Prng prng() {
        return prng;
    }

    public SimDisk disk() {
        return disk;
    }

    public SimClock clock() {
        return clock;
    }

    UUID directoryId() {
        return directoryId;
    }

    public @Nullable SimBroker broker() {
        SimBroker current = broker;
        return current != null && current.isAlive() ? current : null;
    }

    public boolean isPowered() {
        return powered;
    }

    /** Starts a process unless one runs. */
    void start() {
        startPlanned = false;
        if (broker() != null) {
            return;
        }
        powered = true;
        starts++;
        disk.onRestart();
        startedMs = stage.world().nowMs();
        stage.world().say("broker " + node + " starts, life " + starts);
        SimBroker next = new SimBroker(stage, this);
        broker = next;
        stage.network().setProcess(node, next);
        next.begin();
    }

    public void startAfter(long delayMs) {
        if (!startPlanned) {
            startPlanned = true;
            stage.world().after(delayMs * 1000, null, World.FAULT, this::start);
        }
    }

    /** Reads and deletes the clean-shutdown file. */
    CleanShutdownFile.@Nullable Content takeClean() {
        CleanShutdownFile.Content found = clean;
        forgetClean();
        return found;
    }

    /** Deletes the simulated clean-shutdown file, which implements guard G34 here. */
    private void forgetClean() {
        clean = null;
    }

    void writeClean(CleanShutdownFile.Content content) {
        clean = content;
    }

    boolean isSameBootAsLastRegistered() {
        return bootIdInFile == bootId;
    }

    /** Adds the findings of earlier starts that never reached the controller. */
    StopReport extendUntold(StopReport found) {
        StopReport whole = found.with(untold);
        untold = whole;
        return whole;
    }

    /** Adds a process to the volume stamp, and returns all that it lists. */
    List<UUID> stamp(UUID incarnationId) {
        incarnations.add(incarnationId);
        return List.copyOf(incarnations);
    }

    public void rollBackStamp() {
        incarnations.clear();
    }

    public void rollBackHints() {
        hints = "";
    }

    public long startedMs() {
        return startedMs;
    }

    void registered() {
        untold = NOTHING_UNTOLD;
        bootIdInFile = bootId;
    }

    HintFile hintFile() {
        return new HintFile() {
            @Override
            public String read() {
                return hints;
            }

            @Override
            public void write(String text) {
                hints = text;
            }
        };
    }

    /** Runs an action once when the current process ends, for whatever reason. */
    public void whenStopped(Runnable action) {
        onStopped = action;
    }

    /** Kills the process, with or without a power loss, and schedules a restart. */
    public void crash(boolean powerLoss, long downMs) {
        SimBroker current = broker();
        if (current != null) {
            stage.world().say("broker " + node + (powerLoss ? " loses power" : " is killed"));
            end(current, powerLoss);
        } else if (powerLoss) {
            losePower();
            loseUnforced(true);
        }
        startAfter(downMs);
    }

    /** Cuts the power, and restarts with an empty, newly formatted disk. */
    public void replaceDisk(long downMs) {
        crash(true, downMs);
        disk.erase();
        directoryId = prng.uuid();
        bootIdInFile = -1;
        clean = null;
        hints = "";
        untold = NOTHING_UNTOLD;
        incarnations.clear();
    }

    /** Ends the process without any further shutdown work, with or without a power loss. */
    void end(SimBroker current, boolean powerLoss) {
        if (!current.isAlive()) {
            return;
        }
        current.die();
        stage.oracle().forget(node);
        if (powerLoss) {
            losePower();
        }
        loseUnforced(powerLoss);
        stage.network().onDeath(node, !powerLoss);
        Runnable stopped = onStopped;
        onStopped = null;
        if (stopped != null) {
            stopped.run();
        }
    }

    private void losePower() {
        bootId++;
        powered = false;
    }

    private void loseUnforced(boolean powerLoss) {
        try {
            disk.crash(powerLoss);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
