// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.engine.log.BootId;
import io.tidemark.engine.log.LogFailedException;
import io.tidemark.engine.log.TestBatches;
import io.tidemark.engine.log.chronicle.FaultyFiles.Operation;
import io.tidemark.engine.log.chronicle.files.LogDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A new log defers its fsyncs, and only a power failure before them excuses a missing file. */
class NewLogTest {
    private final List<String> forced = new ArrayList<>();

    @TempDir
    private Path directory = Path.of("");

    private Path root = Path.of("");
    private String failing = "";

    @BeforeEach
    void watch() throws IOException {
        assumeTrue(BootId.current() != BootId.UNKNOWN);
        root = new FaultyFiles((operation, file) -> {
                    String name = String.valueOf(file.getFileName());
                    if (operation == Operation.FORCE) {
                        forced.add(name);
                        if (name.equals(failing)) {
                            throw new IOException("Input/output error");
                        }
                    }
                })
                .of(Files.createDirectory(directory.resolve("topics")));
    }

    private SteppedLog withOneBatch() throws IOException {
        SteppedLog stepped = new SteppedLog(root);
        stepped.log.append(TestBatches.batch(0, 0), 0);
        stepped.keepHouse();
        return stepped;
    }

    @Test
    void nothingIsFsyncedBeforeTheFirstFlushWhicheverProcessDoesIt() throws IOException {
        withOneBatch().log.release();
        SteppedLog next = new SteppedLog(root);
        assertThat(forced).isEmpty();

        next.log.flush();
        assertThat(forced).contains("mark", "manifest", SteppedLog.NAME, "topics");

        forced.clear();
        next.log.append(TestBatches.batch(1, 0), 1);
        next.log.flush();
        assertThat(forced).doesNotContain("manifest", "topics");
        next.log.release();
    }

    @ParameterizedTest
    @ValueSource(strings = {"mark", "manifest", "topics"})
    void aFailedFsyncIsNeverRepeatedAsASuccess(String file) throws IOException {
        SteppedLog stepped = withOneBatch();
        failing = file;
        assertThatThrownBy(stepped.log::flush).isInstanceOf(LogFailedException.class);
        failing = "";

        assertThatThrownBy(stepped.log::flush).isInstanceOf(LogFailedException.class);
        assertThat(stepped.log.flushedEndOffset()).isZero();
        stepped.log.release();
    }

    @ParameterizedTest
    @ValueSource(strings = {"mark", "manifest"})
    void aLostFileIsCorruptionWithoutAReboot(String file) throws IOException {
        withOneBatch().log.release();

        assertThat(isDamagedWithout(file)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"mark", "manifest"})
    void aLostFileIsCorruptionAfterAFlush(String file) throws IOException {
        SteppedLog stepped = withOneBatch();
        stepped.log.flush();
        stepped.log.release();
        LogFiles.notOpened(root).reboot();

        assertThat(isDamagedWithout(file)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"mark", "manifest"})
    void aPowerFailureExcusesALostFileOnlyOnce(String file) throws IOException {
        withOneBatch().log.release();
        LogFiles.notOpened(root).reboot();

        assertThat(isDamagedWithout(file)).isFalse();
        assertThat(isDamagedWithout(file)).isTrue();
    }

    private boolean isDamagedWithout(String file) throws IOException {
        Files.delete(root.resolve(SteppedLog.NAME).resolve(file));
        SteppedLog recovered = new SteppedLog(root);
        recovered.log.release();
        return recovered.outcome.damaged();
    }

    @Test
    void theDeletionOfItsPredecessorIsFsyncedAtOnce() throws IOException {
        Files.createDirectory(root.resolve(LogDirectory.deletedName(SteppedLog.NAME)));

        new SteppedLog(root).log.release();

        assertThat(forced).contains("topics");
    }
}
