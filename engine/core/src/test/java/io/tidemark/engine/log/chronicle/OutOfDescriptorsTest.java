// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.engine.Polling;
import io.tidemark.engine.log.BatchCount;
import io.tidemark.engine.log.LogFailedException;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.TestBatches;
import io.tidemark.engine.log.chronicle.FaultyFiles.Operation;
import io.tidemark.engine.log.chronicle.files.LogDirectory;
import io.tidemark.engine.log.chronicle.files.Pace;
import io.tidemark.engine.log.chronicle.segment.SegmentFiles;
import io.tidemark.engine.log.chronicle.space.PosixSpace;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An idle log whose files cannot be opened for a while. {@link ExhaustedProcessTest} also reaches the queue's own files. */
@Timeout(60)
class OutOfDescriptorsTest {
    private static final String NO_DESCRIPTOR = "Too many open files";

    private final AtomicInteger refusals = new AtomicInteger();
    private volatile Operation failing = Operation.OPEN;
    private volatile String reason = "";
    private Path directory = Path.of("");
    private ChronicleLogStore store;
    private PartitionLog log;

    @BeforeEach
    void open(@TempDir Path temporary) throws IOException {
        directory = temporary;
        FaultyFiles files = new FaultyFiles((operation, file) -> {
            String now = reason;
            if (operation == failing && !now.isEmpty()) {
                refusals.incrementAndGet();
                throw operation == Operation.OPEN
                        ? new FileSystemException(file.toString(), null, now)
                        : new IOException(now);
            }
        });
        store = ChronicleLogStore.open(files.of(directory), PosixSpace.open(directory), () -> 1000, BatchCount::new);
        openLog();
        for (int i = 0; i < 49; i++) {
            append();
        }
        // Ends the background work.
        log.close();
        openLog();
        append();
        log.rest();
    }

    private void openLog() throws IOException {
        log = store.open("orders", LogFiles.IDENTITY.topicId(), LogFiles.IDENTITY.partition(), LogFiles.CONFIG)
                .log();
    }

    @AfterEach
    void close() throws IOException {
        reason = "";
        store.abandon();
    }

    private SegmentFiles files() {
        return LogFiles.notOpened(directory).files();
    }

    private void append() throws IOException {
        long end = log.logEndOffset();
        log.append(TestBatches.batch(end, 1, 0, 1000, 1000), end);
    }

    private void run(String step) throws IOException {
        switch (step) {
            case "append" -> log.append(TestBatches.batch(50, 1, 0, 1000, 19_000), 50);
            case "flush" -> log.flush();
            case "trim" -> log.trimTo(20);
            default -> log.truncateTo(5, 1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"append", "flush", "trim", "truncate"})
    void aChangeIsRefusedAndSucceedsLater(String step) throws IOException {
        reason = NO_DESCRIPTOR;
        assertThatThrownBy(() -> run(step)).isInstanceOf(IOException.class).isNotInstanceOf(LogFailedException.class);
        assertThat(log.logEndOffset()).isEqualTo(50);

        reason = "";
        run(step);
        append();
        assertThat(log.flush()).isEqualTo(log.logEndOffset());
    }

    @ParameterizedTest
    @ValueSource(strings = {"No space left on device", "Disk quota exceeded", "Input/output error"})
    void aFailedFsyncStillFailsTheLog(String error) {
        failing = Operation.FORCE;
        reason = error;

        assertThatThrownBy(log::flush).isInstanceOf(LogFailedException.class);
    }

    @Test
    void aFileThatCannotBeOpenedForAnotherReasonStillFailsTheLog() {
        reason = "Input/output error";

        assertThatThrownBy(log::flush).isInstanceOf(LogFailedException.class);
    }

    @Test
    void theScrubberDoesNotTakeItForCorruption() {
        List<String> faults = new ArrayList<>();
        reason = NO_DESCRIPTOR;

        assertThatThrownBy(() -> ((ChronicleLog) log).scrub(Pace.UNBOUNDED, faults::add))
                .isInstanceOf(IOException.class);
        assertThat(faults).isEmpty();
    }

    @Test
    void aResetKeepsTheProducerStateThatItCouldNotReadAtFirst() throws IOException {
        log.trimTo(5);
        log.rest();
        failing = Operation.MAP;
        reason = "Map failed";
        assertThatThrownBy(() -> log.truncateTo(5, 1)).isNotInstanceOf(LogFailedException.class);

        reason = "";
        log.truncateTo(5, 1);
        BatchCount folded = new BatchCount();
        assertThat(log.fold(folded)).isTrue();
        assertThat(folded.batches()).isEqualTo(5);
    }

    @Test
    void aDeletedLogIsRemovedOnceItsDirectoryCanBeOpened() throws IOException {
        log.discard();
        reason = NO_DESCRIPTOR;
        store.delete(LogFiles.IDENTITY.topicId(), LogFiles.IDENTITY.partition());
        Polling.await().until(() -> refusals.get() > 0);
        reason = "";

        Path path = files().directory();
        Path aside = path.resolveSibling(LogDirectory.deletedName(String.valueOf(path.getFileName())));
        Polling.await().until(() -> Files.notExists(aside));
    }
}
