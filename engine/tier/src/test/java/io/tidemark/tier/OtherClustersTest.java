// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.backup.store.DirectoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.engine.tier.Heartbeat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class OtherClustersTest {
    private static final String NAME = "0".repeat(19) + "-" + "0".repeat(16);

    private final Path directory;
    private final ObjectStore objects;
    private final MarkedStore store;

    OtherClustersTest(@TempDir Path directory) {
        this.directory = directory;
        this.objects = new DirectoryStore(directory);
        this.store = new MarkedStore(objects, "new");
        objects.createIfAbsent(MarkedStore.MARKERS + "new", new byte[1]);
    }

    @Test
    void aClusterThatIsLongOverdueHasStoppedAndKeepsItsHeartbeat() throws Exception {
        Heartbeat last = write(new Heartbeat(NAME, 1, 5_000, 5_000), 3_600_000);

        assertThat(new OtherClusters().isRunning(store, "old", last)).isFalse();
        assertThat(Heartbeat.read(store, "old")).isEqualTo(last);
    }

    @Test
    void aRestingClusterIsCalledAlthoughItsHeartbeatIsOld() throws Exception {
        Heartbeat last = write(new Heartbeat(NAME, 1, 5_000, 600_000), 300_000);
        FutureTask<Boolean> isRunning = new FutureTask<>(() -> new OtherClusters().isRunning(store, "old", last));
        new Thread(isRunning).start();

        await().until(() -> store.find(Heartbeat.callKey("old")) != null);
        write(new Heartbeat(NAME, 2, 5_000, 600_000), 0);

        assertThat(isRunning.get()).isTrue();
    }

    private Heartbeat write(Heartbeat heartbeat, long ageMs) throws IOException {
        objects.replace(Heartbeat.key("old"), heartbeat.toString().getBytes(StandardCharsets.UTF_8));
        Files.setLastModifiedTime(
                directory.resolve(Heartbeat.key("old")), FileTime.fromMillis(System.currentTimeMillis() - ageMs));
        return heartbeat;
    }
}
