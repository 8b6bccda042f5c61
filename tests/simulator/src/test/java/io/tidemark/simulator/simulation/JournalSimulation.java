// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.chronicle.ChronicleLogStore;
import io.tidemark.engine.log.chronicle.FaultyFiles;
import io.tidemark.engine.log.chronicle.journal.Journal;
import io.tidemark.engine.log.chronicle.space.PortableSpace;
import io.tidemark.engine.log.chronicle.space.Volume;
import io.tidemark.simulator.simulation.JournaledReplica.Broken;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** One node's production log store, with its journal, on one thread and a {@link JournalDisk}. */
public final class JournalSimulation {
    /** A volume of this size gets the smallest ring, of 4 MiB. */
    private static final long VOLUME_BYTES = 256L << 20;

    private final Path root;
    private final Random random;
    private final JournalDisk disk;
    private final Set<String> reached = new TreeSet<>();
    private final List<JournaledReplica> replicas = new ArrayList<>();
    /** Large batches and few restarts, so that the ring wraps. */
    private final boolean isBulky;
    /** In how many of 100 turns the checkpoint's thread runs, and an offline log is opened. */
    private final int checkpointPercent;

    private final int reopenPercent;
    private SteppedHost host = new SteppedHost(0);
    private @Nullable ChronicleLogStore store;
    private long freeBytes = VOLUME_BYTES;
    private @Nullable Broken broken;
    private boolean isClosing;
    private boolean injectsFaults = true;
    private int step;

    /** @param trace a hash of the run's file operations */
    record Result(@Nullable String violation, Set<String> reached, long trace) {}

    /** Names the invariant that a seed breaks; null for none. */
    public static final class SeedCheck implements LongFunction<@Nullable String> {
        @Override
        public @Nullable String apply(long seed) {
            return run(seed).violation();
        }
    }

    private interface Action {
        void run() throws IOException;
    }

    private JournalSimulation(Path root, long seed) {
        this.root = root;
        random = new Random(new SplittableRandom(seed).nextLong());
        disk = new JournalDisk(root, reached::add);
        isBulky = seed % 4 == 0;
        checkpointPercent = seed % 8 == 4 ? 0 : seed % 8 == 5 ? 5 : 100;
        reopenPercent = !isBulky && random.nextBoolean() ? 5 : 50;
        LogConfig config = new LogConfig(isBulky ? 700_000 : 8_000 << random.nextInt(4), Long.MAX_VALUE, 100_000);
        int logs = 2 + random.nextInt(7);
        for (int partition = 0; partition < logs; partition++) {
            replicas.add(new JournaledReplica(partition, config, disk, reached::add));
        }
        disk.duringJournalFsync = () -> {
            while (store != null && !isClosing && !disk.isStopped && random.nextInt(3) == 0) {
                runOtherThread();
            }
            // Few of all operations could tear a frame.
            if (store != null && injectsFaults && random.nextInt(isBulky ? 600 : 50) == 0) {
                disk.stopsIn = 1;
            }
        };
    }

    static Result run(long seed) {
        try {
            JournalSimulation simulation = new JournalSimulation(Files.createTempDirectory("journal"), seed);
            String violation = null;
            try {
                simulation.run();
            } catch (Broken found) {
                violation = found.getMessage() + " (seed " + seed + ", step " + simulation.step + ")";
            } finally {
                simulation.endProcess();
                simulation.disk.close();
            }
            return new Result(violation, simulation.reached, simulation.disk.trace);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void run() throws IOException {
        start(false);
        for (step = 0; step < (isBulky ? 1500 : 1000); step++) {
            host.pass(random.nextInt(isBulky ? 3000 : 100) == 0 ? 11_000 : 5);
            injectFault();
            if (random.nextInt(4) == 0) {
                attempt(host::runLoop);
            } else if (!disk.isStopped) {
                runOtherThread();
            }
            requireNoViolation();
            if (disk.isStopped) {
                restart();
            }
        }
        injectsFaults = false;
        disk.stopsIn = 0;
        disk.failsIn = 0;
        attempt(() -> {
            while (host.runLoop()) {
                host.runTask(SteppedHost.CHECKPOINTS);
            }
            replicas.forEach(JournaledReplica::requireNoWait);
        });
        endProcess();
        disk.losePower(random);
        start(false);
        requireNoViolation();
    }

    private void injectFault() {
        int choice = random.nextInt(isBulky ? 5000 : 1000);
        if (choice < 5) {
            disk.stopsIn = 1 + random.nextInt(20);
        } else if (choice < 9) {
            disk.failsIn = 1 + random.nextInt(20);
        } else if (choice < 10) {
            freeBytes = freeBytes == VOLUME_BYTES ? 50 << 20 : VOLUME_BYTES;
        } else if (choice < 11 && store != null) {
            disk.stopsIn = random.nextInt(100);
            isClosing = true;
            attempt(store::close);
            isClosing = false;
            reached.add(disk.isStopped ? "an interrupted clean stop" : "a clean stop");
            disk.isStopped = true;
        }
    }

    private void runOtherThread() {
        int choice = random.nextInt(100);
        if (choice < 6) {
            attempt(() -> host.runTask(SteppedHost.HOUSEKEEPING));
        } else if (choice < 12) {
            if (random.nextInt(100) < checkpointPercent) {
                attempt(() -> {
                    if (host.runTask(SteppedHost.CHECKPOINTS)) {
                        reached.add("a checkpoint");
                    }
                });
            }
        } else {
            JournaledReplica replica = replicas.get(random.nextInt(replicas.size()));
            PartitionLog log = replica.log();
            if (log == null) {
                if (random.nextInt(100) < reopenPercent) {
                    open(replica);
                }
            } else if (!attempt(() -> use(replica, log))) {
                attempt(replica::discard);
            }
        }
    }

    private void use(JournaledReplica replica, PartitionLog log) throws IOException {
        int choice = random.nextInt(200);
        if (choice < 160) {
            int maxBytes = isBulky ? 40_000 : choice < 16 ? 12_000 : 900;
            replica.append(log, 8 + random.nextInt(maxBytes), random);
            if (choice % 8 > 0) {
                replica.commit(log);
            }
        } else if (choice < 180) {
            replica.commit(log);
        } else if (choice < 187) {
            replica.trim(log, random.nextInt(20));
        } else if (choice < 191) {
            replica.truncate(log, 1 + random.nextInt(6));
        } else if (choice < 193) {
            log.rest();
        } else if (choice < 195) {
            log.restWhenIdle();
            host.pass(isBulky ? 0 : 600_000);
            log.restWhenIdle();
        } else if (choice < 197) {
            replica.discard();
        } else if (choice < 198) {
            replica.close(log);
        } else {
            replica.retire();
            open(replica);
        }
    }

    private void open(JournaledReplica replica) {
        ChronicleLogStore open = store;
        if (open != null && !disk.isStopped) {
            attempt(() -> replica.open(open, this::finishHousekeeping, random));
        }
    }

    private void finishHousekeeping() {
        while (host.runTask(SteppedHost.HOUSEKEEPING)) {
            reached.add("housekeeping");
        }
    }

    /** Returns false if an injected fault has ended the action. A violation is kept, since the journal's step may be below. */
    private boolean attempt(Action action) {
        try {
            action.run();
            return true;
        } catch (Broken found) {
            broken = broken == null ? found : broken;
        } catch (IOException | RuntimeException failed) {
            if (broken == null && !disk.isStopped && !(disk.hasFailed && failed instanceof IOException)) {
                broken = new Broken("J4 an operation fails without a fault: " + failed);
            }
        }
        return false;
    }

    private void requireNoViolation() {
        if (broken != null) {
            throw broken;
        }
    }

    private void endProcess() throws IOException {
        disk.isStopped = true;
        ChronicleLogStore ended = store;
        store = null;
        if (ended != null) {
            attempt(ended::abandon);
        }
        replicas.forEach(JournaledReplica::onClosed);
    }

    /** Starts processes until one has replayed the journal and opened its logs. */
    private void restart() throws IOException {
        String phase = "";
        while (store == null || disk.isStopped) {
            requireNoViolation();
            endProcess();
            if (random.nextInt(3) > 0) {
                reached.add("power fails at " + disk.stoppedAt + phase);
                disk.losePower(random);
            }
            if (random.nextInt(25) == 0 && Files.deleteIfExists(root.resolve(Journal.FILE))) {
                replicas.forEach(JournaledReplica::onJournalLost);
            }
            disk.stopsIn = random.nextInt(5) < 2 ? 1 + random.nextInt(4 << random.nextInt(5)) : 0;
            disk.failsIn = random.nextInt(6) == 0 ? 1 + random.nextInt(4 << random.nextInt(5)) : 0;
            start(true);
            phase = store == null ? " in a replay" : " in a recovery";
        }
    }

    /** @param skipsLogs whether some logs stay offline */
    private void start(boolean skipsLogs) {
        disk.resume();
        host = new SteppedHost(random.nextLong());
        freeBytes = VOLUME_BYTES;
        attempt(() -> store = ChronicleLogStore.open(
                new FaultyFiles(disk).of(root),
                new PortableSpace(() -> Long.MAX_VALUE),
                new Volume("simulated", () -> VOLUME_BYTES, () -> freeBytes),
                host,
                null));
        for (JournaledReplica replica : replicas) {
            if (!skipsLogs || random.nextInt(8) > 0) {
                open(replica);
            }
        }
    }
}
