// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.demo;

import io.tidemark.cli.cluster.LocalCluster;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.diagnostics.MirrorProgress;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.MirrorTail;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Takes one {@link KafkaApplication} through a switchover, the loss of a site and a failback. An instance runs once. */
final class SwitchRun {
    private static final String LINK = DemoPlan.TOPIC;
    private static final int STALL_MS = 120_000;
    private static final int POLL_MS = 50;

    /** Both ages are differences of times that were rounded to milliseconds. */
    private static final int ROUNDING_MS = 2;

    private final DemoPlan plan;
    private final Session session;
    private final Narrator narrator;
    private final Site east;
    private final Site west;
    private final SwitchAccount account;
    private final long startNanos = System.nanoTime();
    private int allowed;
    private long recoveryPointMs;

    /** A running cluster. */
    record Site(LocalCluster nodes, Admin admin) {
        String bootstrap() {
            return nodes.layout().bootstrap();
        }
    }

    private record Failover(int startMs, long reportedMs, int promotionMs, int recoveryMs) {}

    SwitchRun(DemoPlan plan, Session session, Narrator narrator, Site east, Site west) {
        this.plan = plan;
        this.session = session;
        this.narrator = narrator;
        this.east = east;
        this.west = west;
        this.account = new SwitchAccount(plan.recordCount(), this::nowMs);
    }

    SwitchReport run() throws IOException {
        new DemoTopic(east.admin()).create();
        narrator.tell(
                "mirror", "tidemark mirror create " + LINK + " --source " + east.bootstrap() + " --redirect-clients");
        west.admin()
                .mirrors()
                .create(MirrorSpec.newBuilder()
                        .setName(LINK)
                        .setSource(east.bootstrap())
                        .setRedirectClients(true)
                        .build());
        narrator.tell("load", "a Kafka producer and a consumer group start on east, and are never restarted");
        try (KafkaApplication application = new KafkaApplication(plan, east.bootstrap(), account, this::nowMs)) {
            finish(application, 5);
            int pauseMs = switchOver(application);
            Failover failover = loseSite(application);
            List<MirrorTail> tails = failBack(application);
            return report(pauseMs, failover, tails);
        }
    }

    private int switchOver(KafkaApplication application) {
        await("the link to copy", () -> isCopying(west));
        account.takeSlowestMs();
        load(application, 35);
        narrator.tell("switch", "switchover to west, under load; east redirects the clients");
        west.admin().mirrors().switchover(LINK);
        finish(application, 40);
        return account.takeSlowestMs();
    }

    private Failover loseSite(KafkaApplication application) {
        await("the reversed link to copy", () -> isCopying(east));
        await("the group to join on west", this::hasJoinedWest);
        int killAt = allowed + share(10);
        load(application, 70);
        await("writes to west", () -> {
            recoveryPointMs = Math.max(recoveryPointMs, recoveryPointMs(east));
            return account.acknowledged() >= killAt;
        });
        narrator.tell("kill", "kill -9 of every node of west, under load");
        west.nodes().kill(west.nodes().layout().nodes());
        narrator.tell("failover", "promoting east; the clients return to their bootstrap addresses");
        int startMs = nowMs();
        long reportedMs = recoveryPointMs(east);
        east.admin().mirrors().failover(LINK);
        int promotionMs = nowMs() - startMs;
        int firstNew = account.sent();
        allow(application, 75);
        await("the group to read new records on east", () -> account.hasProcessedFrom(firstNew));
        return new Failover(startMs, reportedMs, promotionMs, nowMs() - startMs);
    }

    private List<MirrorTail> failBack(KafkaApplication application) throws IOException {
        narrator.tell("restart", "west returns, and becomes read-only");
        west.nodes().startAll();
        west.nodes().awaitReady();
        await(
                "west to become read-only",
                () -> east.admin().mirrors().describe(LINK).getLink().getSourceFenced());
        load(application, 95);
        narrator.tell("failback", "west becomes the mirror again, under load");
        MirrorDescription after = east.admin().mirrors().failback(LINK);
        finish(application, 100);
        return after.getLink().getTailsList();
    }

    private SwitchReport report(int pauseMs, Failover failover, List<MirrorTail> tails) {
        narrator.tell("verify", "reading the topic on east, and the unmirrored records on west");
        for (int partition = 0; partition < DemoPlan.PARTITION_COUNT; partition++) {
            read(
                    east,
                    new TopicPartition(DemoPlan.TOPIC, partition),
                    0,
                    record -> account.onStored(numberOf(record), Objects.requireNonNull(record.value())));
        }
        for (MirrorTail tail : tails) {
            read(
                    west,
                    new TopicPartition(tail.getKeptAs(), tail.getPartition()),
                    tail.getForkOffset(),
                    record -> account.onListed(numberOf(record)));
        }
        List<String> violations = new ArrayList<>(account.violations());
        int oldestLostMs = account.oldestLostMs(failover.startMs());
        if (oldestLostMs > failover.reportedMs() + ROUNDING_MS) {
            violations.add("a lost record was " + oldestLostMs + " ms old, but the link reported a recovery point of "
                    + failover.reportedMs() + " ms");
        }
        return new SwitchReport(
                violations.isEmpty(),
                pauseMs,
                failover.promotionMs(),
                failover.recoveryMs(),
                recoveryPointMs,
                failover.reportedMs() < 0 ? null : failover.reportedMs(),
                oldestLostMs,
                account.acknowledged(),
                account.lost(),
                account.stored(),
                account.reread(),
                violations);
    }

    private void read(
            Site site, TopicPartition partition, long fromOffset, java.util.function.Consumer<ConsumerRecord> each) {
        try (Consumer consumer = session.clients().consumer(ClientConfig.of(site.bootstrap()))) {
            long endOffset = Objects.requireNonNull(
                    consumer.endOffsets(List.of(partition)).get(partition));
            consumer.assign(List.of(partition));
            consumer.seek(partition, fromOffset);
            int deadlineMs = nowMs() + STALL_MS;
            while (consumer.position(partition) < endOffset) {
                consumer.poll(Duration.ofMillis(POLL_MS)).forEach(each);
                if (nowMs() > deadlineMs) {
                    throw CommandException.failed("timed out reading " + partition);
                }
            }
        }
    }

    private static int numberOf(ConsumerRecord record) {
        return KafkaApplication.numberOf(Objects.requireNonNull(record.key()));
    }

    /** Lets the producer write up to a percentage of all records. */
    private void allow(KafkaApplication application, int percent) {
        application.allow(share(percent) - allowed);
        allowed = share(percent);
    }

    /** As {@link #allow}, and returns once the load has begun. */
    private void load(KafkaApplication application, int percent) {
        int before = allowed;
        allow(application, percent);
        await("the load to begin", () -> account.acknowledged() > before);
    }

    /** As {@link #allow}, and returns once the group has processed those records. */
    private void finish(KafkaApplication application, int percent) {
        allow(application, percent);
        await(
                "the group to read every record",
                () -> account.acknowledged() == allowed
                        && account.hasProcessedFrom(allowed - DemoPlan.PARTITION_COUNT));
    }

    private int share(int percent) {
        return (int) ((long) plan.recordCount() * percent / 100);
    }

    private static boolean isCopying(Site target) {
        MirrorDescription mirror = target.admin().mirrors().describe(LINK);
        return mirror.getPartitionsCount() == DemoPlan.PARTITION_COUNT
                && new MirrorProgress(mirror).recoveryPointMs() >= 0;
    }

    private static long recoveryPointMs(Site target) {
        return new MirrorProgress(target.admin().mirrors().describe(LINK)).recoveryPointMs();
    }

    private boolean hasJoinedWest() {
        try (var groups = session.clients().groups(ClientConfig.of(west.bootstrap()))) {
            return groups.listGroups().stream().anyMatch(group -> group.getMemberCount() > 0);
        } catch (TidemarkException loading) {
            return false;
        }
    }

    /** Fails if a client has, or if no record has been acknowledged for two minutes. */
    private void await(String goal, BooleanSupplier condition) {
        int progress = account.acknowledged();
        int deadlineMs = nowMs() + STALL_MS;
        while (!condition.getAsBoolean()) {
            String failure = account.failure();
            if (failure != null) {
                throw CommandException.failed(failure);
            } else if (account.acknowledged() != progress) {
                progress = account.acknowledged();
                deadlineMs = nowMs() + STALL_MS;
            } else if (nowMs() > deadlineMs || Thread.currentThread().isInterrupted()) {
                throw CommandException.failed("gave up waiting for " + goal);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
        }
    }

    private int nowMs() {
        return (int) TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }
}
