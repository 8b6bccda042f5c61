// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import io.tidemark.cli.terminal.TemporaryDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Backs up a tiered partition, and restores it twice in a new cluster on the same store: with {@code --from-tier}, then without. */
final class TierRestores {
    private static final String HEAP = "1g";
    private static final String COPY = "copy";

    private TierRestores() {}

    /** The new cluster takes the objects, so the partition is unusable afterwards. */
    static void measure(LogSystem source, History history, Scenario.Outcome outcome)
            throws IOException, InterruptedException {
        String name = history.topic().name();
        Path repository = Files.createTempDirectory(source.directory(), "backup-");
        try {
            outcome.put(
                    "backupMs",
                    BackupProcess.run(source, repository, "run", "--topic", name)
                                    .seconds()
                            * 1e3);
            TierHistoryScenario.progress(source, outcome);
            try (LogSystem target = source.sibling(HEAP)) {
                target.start();
                target.createTopic(new TopicSpec("first", 1, false), RunTimes.LIMIT);
                restoreTwice(target, repository, history, outcome);
                RecoveryScenario.kill(target);
            }
        } finally {
            TemporaryDirectory.delete(repository);
            removeObjects(source.store());
        }
    }

    private static void restoreTwice(LogSystem target, Path repository, History history, Scenario.Outcome outcome)
            throws IOException, InterruptedException {
        String name = history.topic().name();
        try (KafkaClients clients = new KafkaClients(target)) {
            BackupProcess.Finished adopted = BackupProcess.run(target, repository, "restore", "--yes", "--from-tier");
            long copied = copiedRecords(adopted);
            if (copied > history.count() / 2) {
                throw new IllegalStateException("--from-tier copied " + copied + " of " + history.count() + " records: "
                        + adopted.json().get("plan"));
            }
            history.check(clients, name);
            outcome.put("fromTierRestoreMs", adopted.seconds() * 1e3);
            outcome.put("fromTierCopiedCount", (double) copied);
            TierHistoryScenario.progress(target, outcome);

            BackupProcess.Finished plain =
                    BackupProcess.run(target, repository, "restore", "--yes", "--rename", name + "=" + COPY);
            if (copiedRecords(plain) != history.count()) {
                throw new IllegalStateException(
                        "restored " + copiedRecords(plain) + " of " + history.count() + " records");
            }
            history.check(clients, COPY);
            outcome.put("plainRestoreMs", plain.seconds() * 1e3);
            outcome.put("fromTierToPlain", adopted.seconds() / plain.seconds());
        }
    }

    private static long copiedRecords(BackupProcess.Finished restore) {
        return restore.json().getAsJsonObject("result").get("records").getAsLong();
    }

    /** No running cluster owns these objects. The markers in {@code tiers} identify the store, and stay. */
    private static void removeObjects(Path store) throws IOException {
        try (Stream<Path> prefixes = Files.list(store)) {
            prefixes.filter(prefix -> !prefix.endsWith("tiers") && !prefix.endsWith(".tmp"))
                    .forEach(TemporaryDirectory::delete);
        }
    }
}
