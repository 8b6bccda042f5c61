// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.demo;

import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.Restore;
import io.tidemark.backup.restore.RestoreTarget;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.store.DirectoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.cli.backup.BackupText;
import io.tidemark.cli.demo.BackupDemoData.Consumed;
import io.tidemark.cli.demo.BackupDemoData.Contents;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** {@code demo --scenario backup}: bad writes and a deletion, which replication copies faithfully and a restore undoes. */
final class BackupDemo {
    private static final int BAD_RECORDS = 1_000;

    private final DemoPlan plan;
    private final Session session;
    private final Narrator narrator;
    private final DemoCluster cluster;
    private final ClientConfig config;
    private final BackupDemoData data;

    /** The state just before the bad writes. */
    private record Before(long timeMs, Contents contents, Consumed group) {}

    record Report(
            boolean proven,
            String restoredTo,
            long restoreMs,
            int badRecords,
            Contents before,
            Contents after,
            Map<Integer, Long> groupCommitted,
            Map<Integer, Long> groupResumedAt) {}

    BackupDemo(DemoPlan plan, Session session, Narrator narrator, DemoCluster cluster) {
        this.plan = plan;
        this.session = session;
        this.narrator = narrator;
        this.cluster = cluster;
        this.config = ClientConfig.of(cluster.nodes().layout().bootstrap());
        this.data = new BackupDemoData(session.clients(), config);
    }

    /** Returns the exit code. */
    int run() throws IOException {
        narrator.tell("start", DemoPlan.NODE_COUNT + " nodes under " + cluster.directory());
        cluster.nodes().startAll();
        cluster.nodes().awaitReady();
        Report report;
        try (Admin admin = session.clients().admin(config);
                ObjectStore store = new DirectoryStore(cluster.directory().resolve("backup"))) {
            admin.createTopic(
                    DemoPlan.TOPIC,
                    DemoPlan.PARTITION_COUNT,
                    DemoPlan.REPLICATION_FACTOR,
                    Map.of("delete.grace.ms", "0"));
            Before before = writeUnderBackup(store);
            admin.deleteTopic(DemoPlan.TOPIC);
            narrator.tell(
                    "delete", "topic " + DemoPlan.TOPIC + " is deleted from every replica, without a grace period");
            report = restore(store, before);
        }
        if (plan.keepsFiles()) {
            narrator.tell("kept", cluster.directory().toString());
        }
        return narrator.conclude(
                report,
                report.proven(),
                "the topic equals its state before the bad writes, and the group resumed where it was.",
                "the topic or the group differs from its state before the bad writes.");
    }

    private Before writeUnderBackup(ObjectStore store) throws IOException {
        try (Backup backup =
                Backup.create(config, store, BackupOptions.defaults().withInterval(Duration.ofSeconds(1)))) {
            FutureTask<?> following = new FutureTask<>(backup::follow);
            new Thread(following, "demo-backup").start();
            narrator.tell("backup", "running continuously into " + store.location());
            try {
                Before before = write();
                long nowMs = System.currentTimeMillis();
                DemoSteps.await(
                        "the backup to catch up",
                        () -> backup.status().lastRestorableMs() >= nowMs || following.isDone());
                narrator.tell(
                        "backup",
                        BackupText.size(backup.status().readBytes()) + " stored as "
                                + BackupText.size(backup.status().storedBytes()) + ", including the bad records");
                return before;
            } finally {
                backup.stop();
                await(following);
            }
        }
    }

    private Before write() throws IOException {
        long startMs = System.currentTimeMillis();
        Consumed group;
        try (InputFile input = new InputFile(plan.input())) {
            int half = plan.recordCount() / 2;
            narrator.tell("write", count(half) + " to topic " + DemoPlan.TOPIC);
            data.write(input, half, plan.linesPerSecond());
            group = data.consume();
            narrator.tell(
                    "group",
                    BackupDemoData.GROUP + " read them and committed offsets "
                            + group.endOffsets().values());
            narrator.tell("write", "the other " + count(plan.recordCount() - half));
            data.write(input, plan.recordCount() - half, plan.linesPerSecond());
        }
        Contents contents = data.contents();
        narrator.tell("before", describe(contents));
        long timeMs = data.writeGarbage(BAD_RECORDS, startMs);
        narrator.tell(
                "bug",
                count(BAD_RECORDS) + " of garbage with backdated timestamps, from " + BackupText.time(timeMs + 1));
        narrator.tell(
                "group",
                "read the garbage too and committed offsets "
                        + data.consume().endOffsets().values());
        return new Before(timeMs, contents, group);
    }

    private Report restore(ObjectStore store, Before before) {
        String time = BackupText.time(before.timeMs());
        narrator.tell(
                "restore", "tidemark backup restore --repo " + store.location() + " --to-time " + time + " --yes");
        long startNanos = System.nanoTime();
        try (RestoreTarget target = RestoreTarget.connect(config)) {
            Restore.prepare(
                            Repository.open(store, null),
                            target,
                            RestoreOptions.defaults().withTime(before.timeMs()))
                    .run();
        }
        long nanos = System.nanoTime() - startNanos;
        narrator.tell("restored", "in " + DemoRun.seconds(nanos));
        Contents after = data.contents();
        narrator.tell("after", describe(after));
        Consumed resumed = data.consume();
        narrator.tell(
                "group",
                "resumed at offsets " + resumed.firstOffsets().values() + " and read the other "
                        + count(resumed.records()));
        boolean proven = after.equals(before.contents())
                && resumed.firstOffsets().equals(before.group().endOffsets())
                && before.group().records() + resumed.records() == plan.recordCount();
        return new Report(
                proven,
                time,
                nanos / 1_000_000,
                BAD_RECORDS,
                before.contents(),
                after,
                before.group().endOffsets(),
                resumed.firstOffsets());
    }

    private static void await(Future<?> backup) {
        try {
            backup.get();
        } catch (ExecutionException e) {
            throw CommandException.failed("the backup failed: "
                    + Objects.requireNonNullElse(e.getCause(), e).getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw CommandException.failed("interrupted while stopping the backup");
        }
    }

    private static String describe(Contents contents) {
        return count(contents.records()) + ", SHA-256 " + contents.sha256();
    }

    private static String count(long records) {
        return String.format(Locale.ROOT, "%,d records", records);
    }
}
