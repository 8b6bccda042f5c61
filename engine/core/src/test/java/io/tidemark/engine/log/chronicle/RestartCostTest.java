// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.engine.log.BootId;
import io.tidemark.engine.log.LogStore.OpenedLog;
import io.tidemark.engine.log.chronicle.FaultyFiles.Operation;
import io.tidemark.engine.log.chronicle.space.PortableSpace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restart skips writes and fsyncs only where the log does not depend on them. */
class RestartCostTest {
    private static final String WRITE = "WRITE mark";
    private static final String FORCE = "FORCE mark";

    @TempDir
    private Path directory = Path.of("");

    private LogFiles files = LogFiles.notOpened(directory);

    @BeforeEach
    void fill() throws IOException {
        assumeTrue(BootId.current() != BootId.UNKNOWN);
        files = new LogFiles(directory);
        // Takes the fsyncs of a new log, without a flushed record.
        files.log().flush();
        files.fill(10);
    }

    @AfterEach
    void close() throws IOException {
        if (BootId.current() != BootId.UNKNOWN) {
            files.close();
        }
    }

    /** Opens the log, kills it again, and returns the writes and fsyncs in order. */
    private List<String> restart() throws IOException {
        files.abandon();
        List<String> operations = new CopyOnWriteArrayList<>();
        FaultyFiles watched = new FaultyFiles((operation, file) -> {
            if (operation == Operation.WRITE || operation == Operation.FORCE) {
                operations.add(operation + " " + file.getFileName());
            }
        });
        ChronicleLogStore store =
                ChronicleLogStore.open(watched.of(directory), PortableSpace.bestFor(directory), () -> 1000, null);
        try {
            OpenedLog opened =
                    store.open("orders", LogFiles.IDENTITY.topicId(), LogFiles.IDENTITY.partition(), LogFiles.CONFIG);
            assertThat(opened.log().logEndOffset()).isPositive();
        } finally {
            store.abandon();
        }
        return operations;
    }

    @Test
    void aKilledProcessIsRecoveredWithoutAnFsync() throws IOException {
        assertThat(restart()).containsExactly(WRITE);
    }

    @Test
    void theMarkIsFsyncedAfterACleanShutdown() throws IOException {
        files.log().close();
        assertThat(restart()).containsExactly(WRITE, FORCE);
    }

    @Test
    void aCleanMarkIsOverwrittenOnlyOnceItsSuccessorIsOnDisk() throws IOException {
        files.reopenClean();
        assertThat(restart()).containsExactly(FORCE, WRITE);
        assertThat(restart()).containsExactly(WRITE);
    }

    @Test
    void theMarkIsFsyncedAfterAReboot() throws IOException {
        files.abandon();
        files.startMachineAgain();
        assertThat(restart()).containsExactly(WRITE, FORCE);
    }

    @Test
    void corruptionIsFsyncedAtEveryStart() throws IOException {
        files.abandon();
        corruptTheTail();
        assertThat(restart()).containsExactly(WRITE, FORCE);
        assertThat(restart()).containsExactly(WRITE, FORCE);
    }

    @Test
    void anEpochIsDeferredOnlyWhileTheQueueIsClosed() throws IOException {
        assertThat(files.log().prefersDeferredEpoch()).isFalse();
        files.reopenAfterCrash();
        assertThat(files.log().prefersDeferredEpoch()).isTrue();
        files.fill(1);
        assertThat(files.log().prefersDeferredEpoch()).isFalse();
        files.log().rest();
        assertThat(files.log().prefersDeferredEpoch()).isTrue();
    }

    @Test
    void anEpochThatRepairsCorruptionIsNotDeferred() throws IOException {
        files.crash();
        corruptTheTail();
        files.recover();
        assertThat(files.opened().damaged()).isTrue();
        assertThat(files.log().prefersDeferredEpoch()).isFalse();
    }

    @Test
    void anEpochThatSupersedesATornTailIsNotDeferred() throws IOException {
        files.crash();
        corruptTheTail();
        files.startMachineAgain();
        files.recover();
        assertThat(files.opened().damaged()).isFalse();
        assertThat(files.log().prefersDeferredEpoch()).isFalse();

        files.log().appendEpoch(1);
        files.reopenAfterCrash();
        assertThat(files.opened().damaged()).isFalse();
        assertThat(files.log().prefersDeferredEpoch()).isTrue();
    }

    @Test
    void aTornTailIsNoCorruptionAtTheNextRecoveryEither() throws IOException {
        files.crash();
        corruptTheTail();
        files.startMachineAgain();
        files.recover();
        files.log().flush();

        files.reopenAfterCrash();

        assertThat(files.opened().detail()).isEmpty();
        files.fill(1);
        files.reopenAfterCrash();
        assertThat(files.opened().detail()).isEmpty();
    }

    private void corruptTheTail() throws IOException {
        files.flip(files.files().segment(0), files.records(0).get(4) + 500, 1);
    }
}
