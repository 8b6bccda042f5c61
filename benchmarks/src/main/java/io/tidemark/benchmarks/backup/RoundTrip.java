// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.backup;

import io.tidemark.benchmarks.load.BackupProcess;
import io.tidemark.benchmarks.load.TopicSpec;
import io.tidemark.benchmarks.peer.TidemarkSystem;
import io.tidemark.cli.terminal.TemporaryDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;

/** Backs a topic up into a new repository, restores it under another name, and deletes that copy. */
record RoundTrip(TidemarkSystem cluster, TopicSpec topic, long records, Path repositories) {
    record Turn(Path repository, double megabytes, double compression, double backupSeconds, double restoreSeconds) {}

    Turn run() throws IOException, InterruptedException {
        // A backup refuses a location that it has used, if that is empty now.
        TemporaryDirectory.delete(repositories);
        Path repository = repositories.resolve(UUID.randomUUID().toString());
        BackupProcess.Finished backup = BackupProcess.run(cluster, repository, "run", "--topic", topic.name());
        String copy = topic.name() + "-copy";
        BackupProcess.Finished restore =
                BackupProcess.run(cluster, repository, "restore", "--rename", topic.name() + "=" + copy, "--yes");
        cluster.deleteTopic(copy);
        long restored = restore.json().getAsJsonObject("result").get("records").getAsLong();
        if (restored != records) {
            throw new IOException("produced " + records + " records, but restored " + restored);
        }
        double bytes = backup.json().get("readBytes").getAsDouble();
        return new Turn(
                repository,
                bytes / 1e6,
                bytes / backup.json().get("storedBytes").getAsDouble(),
                backup.seconds(),
                restore.seconds());
    }
}
