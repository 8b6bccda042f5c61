// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.ObjectStores;
import io.tidemark.client.admin.Admin;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(120)
class TwoRepositoriesTest {
    @Test
    void aContinuousBackupRefusesTheEmptyMountPointOfTheLessRecentRepository(@TempDir Path directory)
            throws IOException {
        Path first = directory.resolve("first");
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1, Map.of());
                Admin admin = Admin.create(cluster.clientConfig())) {
            admin.createTopic("orders", 1, 1, Map.of());
            await(() -> !admin.describeTopics(List.of()).isEmpty());
            run(cluster, first, Backup::runOnce);
            run(cluster, directory.resolve("second"), Backup::runOnce);
            await(() -> admin.describeBackups().getStatusesList().stream()
                    .anyMatch(status -> status.getOtherLocationsCount() == 1));
            Files.move(first, directory.resolve("unmounted"));
            Files.createDirectory(first);

            assertThatThrownBy(() -> run(cluster, first, Backup::follow))
                    .hasMessageContaining("the location is empty now");
            assertThat(first).isEmptyDirectory();
        }
    }

    private static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            Thread.onSpinWait();
        }
    }

    private static void run(EmbeddedCluster cluster, Path repository, Consumer<Backup> action) {
        try (ObjectStore store = ObjectStores.open(repository.toString());
                Backup backup = Backup.create(cluster.clientConfig(), store, BackupOptions.defaults())) {
            action.accept(backup);
        }
    }
}
