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
import io.tidemark.cli.cluster.LocalCluster;
import io.tidemark.cli.cluster.LocalNode;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.MirrorAdmin;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorSpec;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** {@code demo --scenario bank}: transfers between accounts survive a lost broker, a lost site and a restore, whole or not at all. */
final class BankDemo {
    private static final String LINK = "bank";
    private static final int PAYMENTS_PER_PHASE = 1_000;

    private final DemoPlan plan;
    private final Session session;
    private final Narrator narrator;
    private final Map<String, Bank.Audit> audits = new LinkedHashMap<>();

    /** {@code audits} are in the order of the failures. */
    record Report(boolean proven, String restoredTo, Map<String, Bank.Audit> audits) {}

    /** A time, and the bounds on the number of payments that had committed by then. */
    private record Point(long timeMs, long paymentsMin, long paymentsMax) {}

    BankDemo(DemoPlan plan, Session session, Narrator narrator) {
        this.plan = plan;
        this.session = session;
        this.narrator = narrator;
    }

    /** Returns the exit code. */
    int run(DemoCluster source) throws IOException {
        // The source binds its ports before the target chooses free ones.
        Bank east = new Bank(session.clients(), DemoSteps.start(narrator, "east", source.nodes()), "");
        String restoredTo;
        try (DemoCluster target = DemoCluster.create(plan, session);
                ObjectStore store = new DirectoryStore(source.directory().resolve("backup"))) {
            Bank west = new Bank(session.clients(), DemoSteps.start(narrator, "west", target.nodes()), "");
            east.open(DemoPlan.REPLICATION_FACTOR);
            try (Admin admin = session.clients().admin(west.config())) {
                admin.mirrors()
                        .create(MirrorSpec.newBuilder()
                                .setName(LINK)
                                .setSource(source.nodes().layout().bootstrap())
                                .build());
                narrator.tell(
                        "bank",
                        Bank.TELLERS + " tellers debit and credit accounts in " + DemoPlan.PARTITION_COUNT
                                + " partitions of east; west mirrors it");
                Point point = loseBrokerAndSite(source.nodes(), east, admin.mirrors(), store);
                failOver(west, admin.mirrors(), point);
                restoredTo = restore(west, store, point);
            }
            if (plan.keepsFiles()) {
                narrator.tell("kept", "east " + source.directory() + ", west " + target.directory());
            }
        }
        boolean proven = audits.values().stream().allMatch(audit -> audit.isBalanced() && audit.payments() > 0);
        return narrator.conclude(
                new Report(proven, restoredTo, audits),
                proven,
                "after each failure the balances add up, and every payment is booked once.",
                "see the audits above.");
    }

    /** Returns a random time at which the tellers were working, and that the backup covers. */
    private Point loseBrokerAndSite(LocalCluster nodes, Bank east, MirrorAdmin mirrors, ObjectStore store)
            throws IOException {
        LocalNode victim = nodes.layout().node(1 + new Random().nextInt(DemoPlan.NODE_COUNT));
        Tellers first = new Tellers(east);
        try (first) {
            first.book(PAYMENTS_PER_PHASE, narrator);
            nodes.kill(List.of(victim));
            narrator.tell("kill -9", "the node at " + victim.address() + ", under load");
            first.book(PAYMENTS_PER_PHASE, narrator);
        }
        long before = audit("broker", east, first.booked(), Long.MAX_VALUE);
        nodes.start(victim);
        nodes.awaitReady();
        try (Tellers tellers = new Tellers(east)) {
            long timeMs = backUp(east, store, tellers);
            DemoSteps.await("the mirror to catch up", () -> isCaughtUp(mirrors, timeMs));
            nodes.kill(nodes.layout().nodes());
            narrator.tell("kill -9", "every node of east, under load");
            return new Point(timeMs, before + tellers.acknowledgedBefore(timeMs), before + tellers.begunBy(timeMs));
        }
    }

    private long backUp(Bank east, ObjectStore store, Tellers tellers) {
        try (Backup backup = Backup.create(east.config(), store, BackupOptions.defaults())) {
            long firstMs = backup.runOnce().lastRestorableMs();
            tellers.book(PAYMENTS_PER_PHASE, narrator);
            long lastMs = backup.runOnce().lastRestorableMs();
            narrator.tell("backup", "east is restorable until " + BackupText.time(lastMs));
            return new Random().nextLong(firstMs, lastMs + 1);
        }
    }

    private static boolean isCaughtUp(MirrorAdmin mirrors, long timeMs) {
        long ageMs = System.currentTimeMillis() - timeMs;
        MirrorDescription mirror = mirrors.describe(LINK);
        return mirror.getPartitionsCount() > 0
                && mirror.getPartitionsList().stream()
                        .allMatch(partition ->
                                partition.getRecoveryPointMs() >= 0 && partition.getRecoveryPointMs() < ageMs);
    }

    private void failOver(Bank west, MirrorAdmin mirrors, Point mirrored) {
        narrator.tell("failover", "tidemark mirror failover " + LINK + " --yes");
        mirrors.failover(LINK);
        long before = audit("site", west, mirrored.paymentsMin(), Long.MAX_VALUE);
        narrator.tell("resume", "the tellers continue on west, at their group's offsets");
        Tellers tellers = new Tellers(west);
        try (tellers) {
            tellers.book(PAYMENTS_PER_PHASE, narrator);
        }
        audit("resumed", west, before + tellers.booked(), Long.MAX_VALUE);
    }

    private String restore(Bank west, ObjectStore store, Point point) {
        long timeMs = point.timeMs();
        Bank restored = new Bank(session.clients(), west.config(), "restored.");
        narrator.tell("restore", "east's backup into west, as of a random millisecond: " + BackupText.time(timeMs));
        try (RestoreTarget target = RestoreTarget.connect(west.config())) {
            Restore.prepare(
                            Repository.open(store, null),
                            target,
                            RestoreOptions.defaults().withTime(timeMs).withScratchPrefix(restored.prefix()))
                    .run();
        }
        audit("restore", restored, point.paymentsMin(), point.paymentsMax());
        return BackupText.time(timeMs);
    }

    /** Returns the number of booked payments. */
    private long audit(String after, Bank bank, long paymentsMin, long paymentsMax) {
        Bank.Audit audit = bank.audit(paymentsMin, paymentsMax);
        audits.put(after, audit);
        narrator.tell("audit", audit.line());
        return audit.payments();
    }
}
