// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.BatchCount;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.chronicle.files.LogDirectory;
import io.tidemark.engine.log.chronicle.files.LogIdentity;
import io.tidemark.engine.log.chronicle.files.StoreHost;
import io.tidemark.engine.log.chronicle.journal.Journal;
import io.tidemark.engine.log.chronicle.segment.SegmentFiles;
import io.tidemark.engine.log.chronicle.space.PortableSpace;
import io.tidemark.engine.log.chronicle.space.SpaceReserve;
import io.tidemark.engine.log.chronicle.space.SpaceSource;
import io.tidemark.engine.log.chronicle.space.Volume;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;

/** A log without threads, so that its file operations happen in a repeatable order. */
final class SteppedLog {
    static final LogConfig CONFIG = new LogConfig(12_000, Long.MAX_VALUE, 16 << 10);
    static final String NAME = LogDirectory.name("orders", LogFiles.IDENTITY);

    final ChronicleLog log;
    final Recovery.Outcome outcome;
    private final Queue<Runnable> background = new ArrayDeque<>();

    SteppedLog(Path root) throws IOException {
        SpaceSource space = new PortableSpace(() -> Long.MAX_VALUE);
        Volume volume = Volume.unlimited();
        SpaceReserve reserve = new SpaceReserve(Path.of(root.toString()), space, volume);
        StoreHost host = StoreHost.system(() -> 1000);
        StoreParts parts =
                new StoreParts(space, reserve, volume, background::add, Runnable::run, host, BatchCount::new);
        LogPlace place = new LogPlace(LogFiles.IDENTITY, "orders", new SegmentFiles(root.resolve(NAME)), parts);
        Journal journal = Journal.open(
                Path.of(root.toString()),
                Map.of(),
                0,
                new Journal.Logs() {
                    @Override
                    public boolean settle(LogIdentity log) {
                        return true;
                    }

                    @Override
                    public boolean mayGrow() {
                        return false;
                    }
                },
                host);
        Recovery recovery = Recovery.run(place, journal, false, false);
        outcome = recovery.outcome();
        log = new ChronicleLog(place, CONFIG, recovery, new OpenLogLimit(8), journal, () -> {});
    }

    void keepHouse() {
        while (!background.isEmpty()) {
            background.remove().run();
        }
    }
}
