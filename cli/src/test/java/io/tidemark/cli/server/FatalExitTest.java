// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FatalExitTest {
    private final List<String> events = new CopyOnWriteArrayList<>();

    @Test
    void temporaryDataIsGoneWhenTheProcessHaltsAndOtherDataStays(@TempDir Path parent) throws IOException {
        for (boolean isTemporary : List.of(true, false)) {
            DevDirectory data = new DevDirectory(parent.resolve("data"), "tidemark-dev-1", isTemporary);
            data.claim();

            new FatalExit(data::deleteIfTemporary, () -> events.add(Files.exists(data.path()) ? "kept" : "deleted"))
                    .onFatal("a shard thread died", null);
        }

        assertThat(events).containsExactly("deleted", "kept");
    }

    @Test
    void aCleanupThatKeepsFailingIsRetriedAndDoesNotPreventTheHalt() {
        Runnable failing = () -> {
            events.add("cleanup");
            throw new UncheckedIOException(new DirectoryNotEmptyException("data"));
        };

        new FatalExit(failing, () -> events.add("halt")).onFatal("a shard thread died", null);

        assertThat(events).containsExactly("cleanup", "cleanup", "cleanup", "halt");
    }
}
