// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.CopyReports;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.BackupStatus;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class StoppedBackupTest {
    @Test
    void theClusterMissesAContinuousBackupWithinMinutesButNoSingleRun() {
        BackupOptions options = BackupOptions.defaults().withInterval(Duration.ofMillis(100));
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1, Map.of());
                Admin admin = Admin.create(cluster.clientConfig());
                Backup single = Backup.create(cluster.clientConfig(), new MemoryStore(), options);
                Backup continuous = Backup.create(cluster.clientConfig(), new MemoryStore(), options)) {
            admin.createTopic("orders", 1, 1, Map.of());
            single.runOnce();
            assertThat(isMissedAfter(admin, 6)).isFalse();

            var running = CompletableFuture.supplyAsync(continuous::follow, task -> new Thread(task).start());
            await().until(() -> continuous.status().lastRestorableMs() > 0);
            continuous.stop();
            running.join();

            assertThat(isMissedAfter(admin, 0)).isFalse();
            assertThat(isMissedAfter(admin, 6)).isTrue();
        }
    }

    private static boolean isMissedAfter(Admin admin, int minutes) {
        BackupStatus status = admin.describeBackups().getStatuses(0);
        return CopyReports.hasStopped(status, System.currentTimeMillis() + minutes * 60_000L, Long.MAX_VALUE);
    }
}
