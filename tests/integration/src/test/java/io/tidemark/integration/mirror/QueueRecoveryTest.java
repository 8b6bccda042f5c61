// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.client.consumer.Acknowledgement.ACCEPT;
import static io.tidemark.client.consumer.Acknowledgement.REJECT;
import static io.tidemark.integration.mirror.LinkSite.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.Restore;
import io.tidemark.backup.restore.RestoreTarget;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Acknowledgement;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.v1.CommittedOffset;
import io.tidemark.v1.GroupConfigRecord;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.OffsetToCommit;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After a failover, a failback or a restore, a share group receives its unfinished records and no others. */
class QueueRecoveryTest {
    private static final Map<String, String> SETTINGS =
            Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1");
    private static final Map<String, String> CONFIGS =
            Map.of("share.auto.offset.reset", "earliest", "share.delivery.count.limit", "9");
    private static final LinkSite EAST = new LinkSite(1, SETTINGS);
    private static final LinkSite WEST = new LinkSite(1, SETTINGS);

    @AfterEach
    void deleteLinks() {
        WEST.deleteLinks();
        EAST.deleteLinks();
    }

    @AfterAll
    static void stop() {
        try (EAST) {
            WEST.close();
        }
    }

    /** Leaves "b" and "d" unfinished, each after one delivery. */
    private static void workOn(String queue) {
        EAST.create(queue, "a", "b", "c", "d", "e");
        EAST.groups.alterGroupConfigs(queue, CONFIGS, List.of());
        try (QueueWorker worker = new QueueWorker(EAST, queue)) {
            worker.receiveUntil("e");
            worker.finish(ACCEPT, "a", "c");
            worker.finish(REJECT, "e");
            worker.finish(Acknowledgement.RELEASE, "b", "d");
        }
    }

    /** A new record marks the end of what is left. */
    private static void assertLeft(LinkSite site, String queue, String... values) {
        site.write(queue, "zz");
        try (QueueWorker worker = new QueueWorker(site, queue)) {
            assertThat(worker.acceptUntil("zz"))
                    .filteredOn(value -> !value.equals("zz"))
                    .containsExactly(values);
        }
    }

    private static String state(LinkSite site, String queue) {
        CommittedOffset stored = site.groups.describeGroup(queue).getOffsets(0);
        return stored.getOffset() + " " + stored.getShare();
    }

    private static void awaitCopied(LinkSite from, LinkSite to, String queue) {
        eventually(() -> assertThat(state(to, queue)).isEqualTo(state(from, queue)));
    }

    private static Map<String, String> configs(LinkSite site, String queue) {
        return site.groups.listGroupConfigs().getGroupsList().stream()
                .filter(row -> row.getGroupId().equals(queue))
                .map(GroupConfigRecord::getConfigsMap)
                .findFirst()
                .orElse(Map.of());
    }

    private static Repository backUp(MemoryStore store) {
        try (Backup backup = Backup.create(EAST.cluster.clientConfig(), store, BackupOptions.defaults())) {
            backup.runOnce();
        }
        return Repository.open(store, null);
    }

    private static RestorePlan restore(Repository repository, String topics, RestoreOptions options) {
        try (RestoreTarget target = RestoreTarget.connect(WEST.cluster.clientConfig())) {
            Restore restore = Restore.prepare(repository, target, options.withTopics(Pattern.compile(topics)));
            return restore.plan().problems().isEmpty() ? restore.run().plan() : restore.plan();
        }
    }

    @Test
    void aFailoverRepeatsOnlyUnfinishedWork() {
        workOn("mail");
        WEST.mirrors.create(EAST.spec("mail").build());
        awaitCopied(EAST, WEST, "mail");
        eventually(() -> assertThat(configs(WEST, "mail")).isEqualTo(CONFIGS));

        WEST.mirrors.failover("mail");

        WEST.write("mail", "f");
        try (QueueWorker worker = new QueueWorker(WEST, "mail")) {
            assertThat(worker.receiveUntil("f")).containsExactly("b", "d", "f");
            assertThat(worker.deliveryCount("b")).isEqualTo(2);
        }
    }

    @Test
    void aRestoreThatEndsInsideTheStateSkipsNoLaterRecord() {
        workOn("print");
        Repository repository = backUp(new MemoryStore());

        restore(repository, "print", RestoreOptions.defaults().withEndOffset(new TopicPartition("print", 0), 4));

        assertThat(configs(WEST, "print")).isEqualTo(CONFIGS);
        assertLeft(WEST, "print", "b", "d");
    }

    @Test
    @Tag("full")
    void aRestoreRefusesAGroupOfTheOtherType() {
        workOn("scan");
        WEST.create("other");
        WEST.commit("scan", "other", 0);

        assertThat(restore(backUp(new MemoryStore()), "scan", RestoreOptions.defaults())
                        .problems())
                .singleElement()
                .asString()
                .contains("scan", "another type");
    }

    @Test
    @Tag("full")
    void aSwitchoverAndItsReturnCarryTheWorkOfBothSites() {
        workOn("ship");
        WEST.mirrors.create(EAST.spec("ship").build());
        awaitCopied(EAST, WEST, "ship");
        WEST.mirrors.switchover("ship");
        WEST.groups.alterGroupConfigs("ship", Map.of(), List.of("share.delivery.count.limit"));
        try (QueueWorker worker = new QueueWorker(WEST, "ship")) {
            worker.receiveUntil("d");
            worker.finish(ACCEPT, "d");
        }

        eventually(() -> EAST.mirrors.switchover("ship"));

        assertThat(configs(EAST, "ship")).containsOnlyKeys("share.auto.offset.reset");
        assertLeft(EAST, "ship", "b");
    }

    @Test
    @Tag("ci")
    void aRunningWorkerFollowsASwitchoverAndLeavesTheOldGroup() {
        workOn("roam");
        WEST.mirrors.create(
                EAST.spec("roam").clearGroups().setRedirectClients(true).build());
        awaitCopied(EAST, WEST, "roam");
        try (QueueWorker worker = new QueueWorker(EAST, "roam")) {
            worker.receiveUntil("d");
            worker.finish(ACCEPT, "b", "d");

            WEST.mirrors.switchover("roam");
            WEST.write("roam", "f");

            assertThat(worker.receiveUntil("f")).containsExactly("f");
            worker.finish(ACCEPT, "f");
            WEST.awaitCommitted("roam", "roam", 6);
            EAST.awaitCommitted("roam", "roam", 6);
            assertThat(EAST.groups.describeGroup("roam").getMembersList()).isEmpty();
        }
    }

    @Test
    @Tag("full")
    void aFailbackForgetsWhatWasFinishedInTheLostTail() {
        workOn("bill");
        WEST.mirrors.create(EAST.spec("bill").build());
        awaitCopied(EAST, WEST, "bill");
        WEST.pause("bill");
        EAST.write("bill", "lost");
        try (QueueWorker worker = new QueueWorker(EAST, "bill")) {
            worker.receiveUntil("lost");
            worker.finish(ACCEPT, "lost");
        }
        WEST.mirrors.failover("bill");
        WEST.write("bill", "new");

        WEST.failBackIncrementally("bill");
        eventually(() -> EAST.mirrors.switchover("bill"));

        assertLeft(EAST, "bill", "b", "d", "new");
    }

    @Test
    @Tag("full")
    void aResetOnTheSourceReachesTheCopy() {
        workOn("redo");
        WEST.mirrors.create(EAST.spec("redo").build());
        awaitCopied(EAST, WEST, "redo");

        EAST.commit("redo", "redo", 1);
        awaitCopied(EAST, WEST, "redo");
        WEST.mirrors.failover("redo");

        assertLeft(WEST, "redo", "b", "c", "d", "e");
    }

    /** An open transaction in the output holds the cut back, so the failover drops the later, committed one. */
    @Test
    @Tag("full")
    void anAcceptedJobWhoseOutputTheFailoverDropsIsDeliveredAgain() {
        EAST.create("pay", "kept", "dropped");
        EAST.create("pay-out");
        EAST.groups.alterGroupConfigs("pay", CONFIGS, List.of());
        WEST.mirrors.create(EAST.spec("pay").build());
        try (QueueWorker worker = new QueueWorker(EAST, "pay");
                TransactionalProducer output = producer("output");
                TransactionalProducer stuck = producer("stuck")) {
            worker.receiveUntil("dropped");
            process(worker, output, "kept");
            eventually(() -> assertThat(WEST.mirrors.describe("pay").getPartitionsList())
                    .anyMatch(MirrorPartitionStatus::getHasTransactions));
            WEST.awaitCommitted("pay", "pay", 1);
            stuck.begin();
            stuck.send(LinkSite.record("pay-out", "open")).join();
            process(worker, output, "dropped");
            // The link reads the offsets topic in order, so it then has the accept too.
            EAST.commit("pay-later", "pay", 1);
            WEST.awaitCommitted("pay-later", "pay", 1);

            WEST.mirrors.failover("pay");
        }

        assertLeft(WEST, "pay", "dropped");
    }

    private static void process(QueueWorker worker, TransactionalProducer output, String job) {
        output.begin();
        output.send(LinkSite.record("pay-out", job)).join();
        output.commit();
        worker.finish(ACCEPT, job);
    }

    private static TransactionalProducer producer(String id) {
        return TransactionalProducer.create(
                EAST.cluster.clientConfig().with("transactional.id", id).with("transaction.timeout.ms", "600000"));
    }

    @Test
    @Tag("full")
    void aLinkFromKafkaNamesThePartitionsThatAShareGroupWillReadFromTheirBeginning() {
        EAST.admin.createTopic("half", 2, 1, Map.of());
        EAST.groups.alterShareGroupOffsets(
                "half", List.of(OffsetToCommit.newBuilder().setTopic("half").build()));

        WEST.mirrors.create(EAST.spec("half")
                .setSource("kafka://" + EAST.cluster.bootstrapServers())
                .build());

        eventually(() -> assertThat(WEST.mirrors.describe("half").getReport().getOmissionsList())
                .extracting(MirrorProblem::getMessage)
                .anyMatch(message -> message.contains("half in half-1") && !message.contains("half-0")));
    }

    /** Through Kafka's protocol, only the start offset is visible. */
    @Test
    @Tag("full")
    void aKafkaSourceRepeatsEverythingFromTheStartOffset() {
        workOn("move");
        WEST.mirrors.create(EAST.spec("move")
                .setSource("kafka://" + EAST.cluster.bootstrapServers())
                .build());
        WEST.awaitCommitted("move", "move", 1);
        WEST.awaitRecords("move", "a", "b", "c", "d", "e");
        eventually(() -> assertThat(configs(WEST, "move")).isEqualTo(CONFIGS));

        WEST.mirrors.failover("move");

        assertLeft(WEST, "move", "b", "c", "d", "e");
    }
}
