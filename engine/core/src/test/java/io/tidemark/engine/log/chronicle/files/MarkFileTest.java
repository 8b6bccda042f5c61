// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.engine.log.chronicle.FaultyFiles;
import io.tidemark.engine.log.chronicle.FaultyFiles.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MarkFileTest {
    private static LogMark mark(long flushedEndOffset) {
        return new LogMark(0, flushedEndOffset, 0, 0, 1, false, false, false, false, JournalTicket.NONE);
    }

    @Test
    void keepsTheLastMarkHoweverOftenTheDiskFailsAfterIt(@TempDir Path directory) throws IOException {
        AtomicBoolean failing = new AtomicBoolean();
        Path path = directory.resolve("mark");
        Path faulty = new FaultyFiles((operation, file) -> {
                    if (failing.get() && operation == Operation.WRITE) {
                        throw new IOException("input/output error");
                    }
                })
                .of(path);
        try (MarkFile file = MarkFile.open(faulty)) {
            for (long end = 1; end <= 3; end++) {
                file.write(mark(end));
                failing.set(true);
                for (int attempt = 0; attempt < 3; attempt++) {
                    assertThatThrownBy(() -> file.write(mark(99))).isInstanceOf(IOException.class);
                }
                failing.set(false);
                assertThat(MarkFile.read(path)).isEqualTo(mark(end));
            }
        }
    }
}
