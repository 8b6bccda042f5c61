// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.source.BackupSource;
import io.tidemark.backup.store.DirectoryStore;
import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that need no cluster, on the backup of one whose clock is far behind the command's. */
class BackupClaimsTest {
    private final Path repository;
    private final long restorableMs;

    BackupClaimsTest(@TempDir Path directory) {
        repository = directory.resolve("repository");
        try (Backup backup =
                Backup.create(new EmptyTopic(), new DirectoryStore(repository), BackupOptions.defaults())) {
            restorableMs = backup.runOnce().lastRestorableMs();
        }
    }

    @Test
    void aListingNamesEveryPatternThatMatchesNothing() {
        run(0, "list --topic orders");

        assertThat(run(3, "list --topic orders --topic paymnts").err()).contains("paymnts");
        run(3, "list --topic paymnts -o json");
    }

    @Test
    void aPruneKeepsTheRequestedHistoryWhenItsClockIsAhead() {
        String plan = run(0, "prune --keep 1d --dry-run -o json").out();

        assertThat(JsonParser.parseString(plan)
                        .getAsJsonObject()
                        .getAsJsonObject("plan")
                        .get("cutoffMs")
                        .getAsLong())
                .isBetween(restorableMs - 86_400_000, restorableMs - 86_399_000);
    }

    private CommandRun run(int exitCode, String command) {
        CommandRun run =
                CommandRun.of(new NetworkClients(), ("backup " + command + " --repo=" + repository).split(" "));
        assertThat(run.exitCode()).as("%s: %s", command, run.err()).isEqualTo(exitCode);
        return run;
    }

    private static final class EmptyTopic implements BackupSource {
        private long clockMs = 1_000_000_000_000L;

        @Override
        public String clusterId() {
            return "east";
        }

        @Override
        public long nowMs() {
            return ++clockMs;
        }

        @Override
        public Map<UUID, TopicSettings> topics() {
            return Map.of(
                    new UUID(1, 1),
                    new TopicSettings(
                            "orders", 1, 1, Map.of(), Map.of(), null, null, null, null, null, null, null, null));
        }

        @Override
        public Map<Position, Read> read(List<Position> positions, int maxBytes) {
            return positions.stream()
                    .collect(Collectors.toMap(
                            Function.identity(), position -> new Records(List.of(), 0, 0, 0, 0, nowMs(), 0, null)));
        }
    }
}
