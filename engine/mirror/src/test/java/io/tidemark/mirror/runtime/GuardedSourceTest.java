// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.mirror.copy.LinkPlan;
import io.tidemark.mirror.source.BatchSource;
import io.tidemark.mirror.source.SourceAddress;
import io.tidemark.mirror.source.SourceCredentials;
import io.tidemark.mirror.source.SourceFetch;
import io.tidemark.mirror.source.SourcePartition;
import io.tidemark.mirror.source.SourceRead;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GuardedSourceTest {
    private static final SourceFetch FETCH = new SourceFetch(
            1, List.of(new SourceFetch.Position(new SourcePartition("t", new UUID(1, 1), 0), 0, -1)), 1, 1, 1, 200);
    private static final SourceRead BROKEN = new SourceRead.Failed(SourceRead.Cause.UNAVAILABLE, "connection closed");
    private static final SourceRead REPEAT = new SourceRead.Failed(SourceRead.Cause.RESOLVING, "");

    private final List<Connection> connections = new ArrayList<>();
    private final List<SourceRead> reads = new ArrayList<>();

    /** Holds its fetches until it is closed, which fails them. */
    private static final class Connection implements BatchSource {
        private final List<Consumer<List<SourceRead>>> waiting = new ArrayList<>();

        @Override
        public int leaderOf(SourcePartition partition) {
            return 1;
        }

        @Override
        public void fetch(SourceFetch fetch, Consumer<List<SourceRead>> done) {
            waiting.add(done);
        }

        @Override
        public void close() {
            waiting.forEach(done -> done.accept(List.of(BROKEN)));
        }
    }

    private GuardedSource startFetch(Optional<Path> credentials) {
        GuardedSource source = new GuardedSource(
                new LinkPlan.Source(SourceAddress.parse("east:1", Map.of()), "east", List.of()),
                new SourceCredentials(credentials),
                Runnable::run,
                address -> {
                    Connection connection = new Connection();
                    connections.add(connection);
                    return connection;
                });
        source.fetch(FETCH, reads::addAll);
        return source;
    }

    @Test
    void aConnectionThatBreaksIsAFailureOfTheSource() {
        startFetch(Optional.empty());

        connections.get(0).close();

        assertThat(reads).containsExactly(BROKEN);
    }

    @Test
    void aFetchThatTheMirrorCancelsIsOnlyRepeated() {
        startFetch(Optional.empty()).close();

        assertThat(reads).containsExactly(REPEAT);
    }

    @Test
    void newCredentialsAreNoFailureOfTheSourceUnlessTheirConnectionBreaks(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("east.properties"), "bootstrap.servers=east:1");
        GuardedSource source = startFetch(Optional.of(directory));

        Files.writeString(file, "bootstrap.servers=east:1,east:2");
        await().dontCatchUncaughtExceptions().pollInSameThread().until(() -> {
            source.fetch(FETCH, reads::addAll);
            return connections.size() == 2;
        });
        assertThat(reads).containsOnly(REPEAT);

        connections.get(1).close();
        assertThat(reads).endsWith(BROKEN);
    }
}
