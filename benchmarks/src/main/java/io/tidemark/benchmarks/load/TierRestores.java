// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import io.tidemark.cli.terminal.TemporaryDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Backs up a tiered partition, and restores it twice in a new cluster on the same store: with {@code --from-tier}, then without. */
final class TierRestores {
    private static final String HEAP = "1g";
    private static final String COPY = "copy";

    /** A restore that begins sooner after the loss of a cluster waits for the rest of this time. */
    private static final Duration SILENCE = Duration.ofSeconds(16);

    private TierRestores() {}

    /** The source is killed meanwhile, and the new cluster takes its objects, so the partition is unusable afterwards. */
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
            RecoveryScenario.kill(source);
            long silentNanos = System.nanoTime() + SILENCE.toNanos();
            List<Path> lost = prefixes(source.store());
            try (LogSystem target = source.sibling(HEAP)) {
                target.start();
                target.createTopic(new TopicSpec("first", 1), RunTimes.LIMIT);
                TimeUnit.NANOSECONDS.sleep(silentNanos - System.nanoTime());
                restoreTwice(target, repository, lost, history, outcome);
                RecoveryScenario.kill(target);
            }
        } finally {
            TemporaryDirectory.delete(repository);
            prefixes(source.store()).forEach(TemporaryDirectory::delete);
            source.start();
        }
    }

    private static void restoreTwice(
            LogSystem target, Path repository, List<Path> lost, History history, Scenario.Outcome outcome)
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

            // The disk then never holds both copies.
            target.deleteTopic(name);
            lost.forEach(TemporaryDirectory::delete);
            Writeback.sync(target.directory());
            BackupProcess.Finished plain =
                    BackupProcess.run(target, repository, "restore", "--yes", "--rename", name + "=" + COPY);
            if (copiedRecords(plain) != history.count()) {
                throw new IllegalStateException(
                        "restored " + copiedRecords(plain) + " of " + history.count() + " records");
            }
            history.check(clients, COPY);
            outcome.put("plainRestoreMs", plain.seconds() * 1e3);
            outcome.put("fromTierToPlain", adopted.seconds() / plain.seconds());
            TierHistoryScenario.progress(target, outcome);
        }
    }

    private static long copiedRecords(BackupProcess.Finished restore) {
        return restore.json().getAsJsonObject("result").get("records").getAsLong();
    }

    /** One for each cluster. The markers in {@code tiers} identify the store, and stay. */
    private static List<Path> prefixes(Path store) throws IOException {
        try (Stream<Path> entries = Files.list(store)) {
            return entries.filter(entry -> !entry.endsWith("tiers") && !entry.endsWith(".tmp"))
                    .toList();
        }
    }
}
