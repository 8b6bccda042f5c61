// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.engine.log.LogFailedException;
import io.tidemark.engine.log.TestBatches;
import io.tidemark.engine.log.chronicle.FaultyFiles.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The kernel never writes the pages of a failed fsync again, so a later fsync proves nothing unless they were rewritten. */
class FailedWritebackTest {
    private static final String SEGMENT = ".cq4";

    private final List<String> written = new ArrayList<>();

    private Path root = Path.of("");
    private boolean failsFsyncs;

    @BeforeEach
    void watch(@TempDir Path directory) {
        root = new FaultyFiles((operation, file) -> {
                    String name = String.valueOf(file.getFileName());
                    if (operation == Operation.WRITE) {
                        written.add(name);
                    } else if (operation == Operation.FORCE && failsFsyncs && name.endsWith(SEGMENT)) {
                        throw new IOException("Input/output error");
                    }
                })
                .of(directory);
    }

    @Test
    void theFirstRecoveryAfterAFailedFsyncRewritesTheRecordsAndTheManifest() throws IOException {
        SteppedLog stepped = withOneBatch();
        failsFsyncs = true;
        assertThatThrownBy(stepped.log::flush).isInstanceOf(LogFailedException.class);
        failsFsyncs = false;
        stepped.log.release();

        assertThat(writesOfARecovery())
                .anyMatch(name -> name.endsWith(SEGMENT))
                .anyMatch(name -> name.startsWith("manifest"));
        assertThat(writesOfARecovery()).containsOnly("mark");
    }

    @Test
    void noCheckpointCoversTheRecordsOfAFailedFsync() throws IOException {
        SteppedLog stepped = withOneBatch();
        for (int offset = 1; offset < 5; offset++) {
            stepped.log.append(TestBatches.batch(offset, 1, 0, 1000, 4_000), offset);
        }
        failsFsyncs = true;
        assertThatThrownBy(stepped.log::flush).isInstanceOf(LogFailedException.class);
        failsFsyncs = false;
        written.clear();

        stepped.keepHouse();
        stepped.log.release();

        assertThat(written).isEmpty();
        new SteppedLog(root).log.release();
        assertThat(written.stream().filter(name -> name.endsWith(SEGMENT)).distinct())
                .hasSize(2);
    }

    @Test
    void aRecoveryAfterAKillRewritesNothing() throws IOException {
        withOneBatch().log.release();

        assertThat(writesOfARecovery()).containsOnly("mark");
    }

    private SteppedLog withOneBatch() throws IOException {
        SteppedLog stepped = new SteppedLog(root);
        stepped.log.append(TestBatches.batch(0, 0), 0);
        stepped.keepHouse();
        return stepped;
    }

    private List<String> writesOfARecovery() throws IOException {
        written.clear();
        SteppedLog recovered = new SteppedLog(root);
        try {
            assertThat(recovered.outcome.damaged()).isFalse();
            assertThat(recovered.log.logEndOffset()).isOne();
            return List.copyOf(written);
        } finally {
            recovered.log.release();
        }
    }
}
