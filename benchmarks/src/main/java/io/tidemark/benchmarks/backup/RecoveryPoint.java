// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.backup;

import com.google.gson.JsonParser;
import io.tidemark.benchmarks.load.BackupProcess;
import io.tidemark.benchmarks.load.TopicSpec;
import io.tidemark.benchmarks.peer.TidemarkSystem;
import io.tidemark.metadata.ratis.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Samples the age of the last restorable point under {@code --follow}, while every partition receives records. */
final class RecoveryPoint {
    static final int RECORDS_PER_S = 1_000;

    private static final int SAMPLE_MS = 100;
    private static final long START_LIMIT_MS = 120_000;

    private RecoveryPoint() {}

    /** The highest age from the first restorable point on. */
    static double worstSeconds(TidemarkSystem cluster, Orders orders, TopicSpec topic, Path repository, int seconds)
            throws IOException, InterruptedException {
        String address = "127.0.0.1:" + FreePorts.take(1).get(0);
        try (BackupProcess backup = new BackupProcess(
                cluster, repository, "run", "--follow", "--topic", topic.name(), "--metrics", address)) {
            long startMs = System.currentTimeMillis();
            while (restorableMs(address) < startMs) {
                if (!backup.isAlive() || System.currentTimeMillis() - startMs > START_LIMIT_MS) {
                    throw new IOException("the continuous backup did not reach a restorable point");
                }
                Thread.sleep(SAMPLE_MS);
            }
            long worstMs = 0;
            long dueMs = System.currentTimeMillis();
            for (int sample = 0; sample < seconds * 1000 / SAMPLE_MS; sample++) {
                orders.scatter(topic, RECORDS_PER_S * SAMPLE_MS / 1000);
                long restorableMs = restorableMs(address);
                if (restorableMs < 0) {
                    throw new IOException("the continuous backup has stopped");
                }
                dueMs += SAMPLE_MS;
                Thread.sleep(Math.max(0, dueMs - System.currentTimeMillis()));
                worstMs = Math.max(worstMs, System.currentTimeMillis() - restorableMs);
            }
            orders.flush();
            return worstMs / 1e3;
        }
    }

    private static long restorableMs(String address) throws IOException {
        try (InputStream state =
                URI.create("http://" + address + "/state").toURL().openStream()) {
            return JsonParser.parseString(new String(state.readAllBytes(), StandardCharsets.UTF_8))
                    .getAsJsonObject()
                    .get("lastRestorableMs")
                    .getAsLong();
        } catch (ConnectException notListening) {
            return -1;
        }
    }
}
