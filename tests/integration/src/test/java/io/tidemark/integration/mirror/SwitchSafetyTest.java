// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.integration.mirror.LinkSite.eventually;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_PAUSED;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_SWITCHING_OVER;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_SOURCE_DELETED;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_SWITCHOVER;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.Restore;
import io.tidemark.backup.restore.RestoreTarget;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.v1.AlterMirrorRequest;
import io.tidemark.v1.GroupListing;
import io.tidemark.v1.MirrorPatterns;
import io.tidemark.v1.MirrorTail;
import io.tidemark.v1.SwitchMirrorRequest;
import io.tidemark.v1.TopicAlteration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A switch leaves no selected topic behind, touches no other, and can be aborted. */
@Tag("full")
@Timeout(180)
class SwitchSafetyTest extends TwoLinkSites {
    @Test
    void aTopicThatWasNeverCopiedIsFencedAndListedByTheFailback() {
        mirror("orders");
        west.pause("orders");
        east.create("orders-new", "e1", "e2");
        west.mirrors.failover("orders");
        west.create("orders-new", "w");
        eventually(() -> assertThat(west.mirrors.describe("orders").getLink().getSourceFenced())
                .isTrue());
        east.assertRefusesWrites("orders-new");

        assertThat(west.mirrors.failback("orders").getLink().getTailsList())
                .containsExactly(MirrorTail.newBuilder()
                        .setTopic("orders-new")
                        .setEndOffset(2)
                        .setKeptAs("orders-new.diverged.1")
                        .build());
        east.mirrors.switchover("orders");
        east.awaitRecords("orders-new", "w");
        east.awaitRecords("orders-new.diverged.1", "e1", "e2");
        west.assertRefusesWrites("orders-new");
    }

    @Test
    void aGroupThatWasRewoundStaysRewoundAfterTheSwitchBack() {
        mirror("rates");
        east.commit("rates", "rates", 1);
        west.mirrors.switchover("rates");
        west.commit("rates", "rates", 0);

        east.mirrors.switchover("rates");

        assertThat(east.committed("rates", "rates")).isZero();
    }

    @Test
    void aSwitchoverRefusesWhileASelectedTopicIsNotMirrored() {
        mirror("stock");
        west.create("stock-own", "w");
        east.create("stock-own", "e");

        assertThatThrownBy(() -> west.mirrors.switchover("stock"))
                .hasMessageContaining("not started: stock-own: not mirrored");
        east.write("stock", "b");
    }

    @Test
    void theCopyOfADeletedTopicIsBackedUpAndStaysBehind() {
        mirror("carts");
        east.create("carts-old", "a");
        west.awaitRecords("carts-old", "a");
        east.admin.deleteTopic("carts-old");
        west.awaitProblem("carts", MIRROR_PROBLEM_KIND_SOURCE_DELETED);
        long deletedMs = System.currentTimeMillis();
        try (Backup backup = Backup.create(
                west.cluster.clientConfig(),
                new MemoryStore(),
                BackupOptions.defaults().withTopics(Pattern.compile("carts.*")))) {
            assertThat(backup.runOnce().lastRestorableMs()).isGreaterThan(deletedMs);
        }

        west.mirrors.switchover("carts");
        west.assertRefusesWrites("carts-old");
        west.create("carts-z", "z");
        east.awaitRecords("carts-z", "z");
        assertThat(east.topics("carts")).containsExactly("carts", "carts-z");
    }

    @Test
    void theTargetOfAPausedLinkIsBackedUpAndTheLinkResumes() {
        mirror("mails");
        west.pause("mails");
        east.write("mails", "b");
        long writtenMs = System.currentTimeMillis();
        try (Backup backup = Backup.create(
                west.cluster.clientConfig(),
                new MemoryStore(),
                BackupOptions.defaults().withTopics(Pattern.compile("mails")))) {
            assertThat(backup.runOnce().lastRestorableMs()).isGreaterThanOrEqualTo(writtenMs);
        }

        west.mirrors.resume("mails");
        west.awaitRecords("mails", "a", "b");
    }

    /** The restart forgets the backup's restore point, so the next import keeps an arrival time before it. */
    @Test
    void recordsThatWaitedOutAPauseAndARestartAreBackedUp() {
        mirror("texts");
        west.pause("texts");
        east.write("texts", "b");
        MemoryStore store = new MemoryStore();
        backUp(store, "texts");
        west.cluster.stop(1);
        west.startStoppedNodes();
        eventually(() -> west.mirrors.resume("texts"));
        west.awaitRecords("texts", "a", "b");
        backUp(store, "texts");

        try (RestoreTarget target = RestoreTarget.connect(west.cluster.clientConfig())) {
            RestoreOptions options = RestoreOptions.defaults().withRename("texts", "restored");
            Restore.prepare(Repository.open(store, null), target, options).run();
        }
        west.awaitRecords("restored", "a", "b");
    }

    private static void backUp(MemoryStore store, String topic) {
        try (Backup backup = Backup.create(
                west.cluster.clientConfig(), store, BackupOptions.defaults().withTopics(Pattern.compile(topic)))) {
            backup.runOnce();
        }
    }

    @Test
    void anAbortMakesWritableWhatTheSwitchoverMadeReadOnly() {
        mirror("jobs");
        east.create("jobs-frozen", "a");
        east.admin.alterTopics(List.of(TopicAlteration.newBuilder()
                .setTopicId(east.topic("jobs-frozen").getTopicId())
                .setState(TOPIC_STATE_READ_ONLY)
                .build()));
        west.awaitRecords("jobs-frozen", "a");
        west.mirrors.throttle("jobs", 1);
        east.write("jobs", "b".repeat(10_000));
        east.write("jobs", "c".repeat(10_000));
        east.write("jobs", "d");
        west.start("jobs", MIRROR_SWITCH_SWITCHOVER);
        eventually(() -> assertThat(east.topic("jobs").getStatus().getState()).isEqualTo(TOPIC_STATE_READ_ONLY));

        west.mirrors.abort("jobs");
        east.write("jobs", "e");
        east.assertRefusesWrites("jobs-frozen");
        west.assertRefusesWrites("jobs");
        assertThatThrownBy(() -> west.mirrors.awaitSwitch("jobs", MIRROR_SWITCH_SWITCHOVER, LinkSite.LIMIT))
                .hasMessageContaining("aborted");

        west.mirrors.throttle("jobs", 0);
        west.mirrors.switchover("jobs");
        west.awaitRecords("jobs", "a", "b".repeat(10_000), "c".repeat(10_000), "d", "e");
    }

    @Test
    void aSourceThatWasDownLearnsWhenAFailoverEndedAStuckSwitchover() {
        mirror("trips");
        west.mirrors.throttle("trips", 1);
        east.write("trips", "b".repeat(10_000));
        east.write("trips", "c".repeat(10_000));
        east.write("trips", "d");
        west.start("trips", MIRROR_SWITCH_SWITCHOVER);
        eventually(() -> assertThat(east.topic("trips").getStatus().getState()).isEqualTo(TOPIC_STATE_READ_ONLY));
        // Takes the name that the reversed link needs.
        east.mirrors.create(west.spec("other").setName("trips").build());
        west.mirrors.throttle("trips", 0);
        eventually(() ->
                assertThat(west.mirrors.describe("trips").getLink().getPhase()).isEqualTo(MIRROR_PHASE_SWITCHING_OVER));
        assertThat(east.topic("trips").getStatus().getFences(0).getFailedOverMs())
                .isZero();

        east.cluster.kill(1);
        long promotedMs = west.mirrors.failover("trips").getLink().getPromotedMs();
        east.startStoppedNodes();

        eventually(() -> assertThat(east.topic("trips").getStatus().getFences(0).getFailedOverMs())
                .isPositive()
                .isEqualTo(promotedMs));
        east.assertRefusesWrites("trips");
    }

    @Test
    void aSwitchoverRefusesATopicThatAnotherLinkHasTakenOver() {
        mirror("bills");
        west.mirrors.create(
                east.spec("bills").setName("second").setPrefix("second.").build());
        west.awaitRecords("second.bills", "a");
        west.mirrors.failover("bills");
        eventually(() -> assertThat(west.mirrors.describe("bills").getLink().getSourceFenced())
                .isTrue());
        west.write("bills", "w");

        assertThatThrownBy(() -> west.mirrors.switchover("second")).hasMessageContaining("/bills has made bills");
        west.assertRefusesWrites("second.bills");
    }

    @Test
    void aForgedOriginDoesNotMakeTheLinkActOnAnotherTopic() {
        mirror("etl");
        east.create("etl-b", "a");
        west.awaitRecords("etl-b", "a");
        east.create("payroll", "a");
        west.mirrors.failover("etl");
        west.admin.alterTopics(List.of(TopicAlteration.newBuilder()
                .setTopicId(west.topic("etl-b").getTopicId())
                .addOrigins(west.topic("etl-b").getStatus().getOrigins(0).toBuilder()
                        .setTopic("payroll")
                        .setTopicId(east.topic("payroll").getTopicId()))
                .build()));

        west.mirrors.failback("etl");
        east.write("payroll", "b");
        assertThat(east.topics("payroll")).containsExactly("payroll");
    }

    @Test
    void thePlanWarnsIfTheReversedLinkCouldNotCopy() {
        mirror("views");
        SwitchMirrorRequest.Builder request =
                SwitchMirrorRequest.newBuilder().setName("views").setKind(MIRROR_SWITCH_SWITCHOVER);
        assertThat(west.mirrors.submit(request.build()).getWarningsList())
                .noneMatch(line -> line.contains("will not copy"));

        request.getOptionsBuilder().setReverseSource(east.cluster.bootstrapServers());
        assertThat(west.mirrors.submit(request.build()).getWarningsList())
                .anyMatch(line -> line.contains("will not copy"));
    }

    @Test
    void aGroupThatIsConsumingIsCopiedBetweenSynchronizations() {
        east.create("busy", "a", "b", "c", "d", "e");
        east.commit("busy", "busy", 1);
        west.mirrors.create(east.spec("busy").setSyncIntervalMs(10_000).build());
        west.awaitCommitted("busy", "busy", 1);
        // A group counts as consuming once a synchronization has seen it move.
        east.commit("busy", "busy", 2);
        west.awaitCommitted("busy", "busy", 2);
        east.commit("busy-idle", "busy", 1);
        east.commit("busy", "busy", 3);
        west.awaitCommitted("busy", "busy", 3);

        // Only a synchronization discovers a group, so none has run since the commit.
        assertThat(west.groups.listGroups())
                .extracting(GroupListing::getGroupId)
                .doesNotContain("busy-idle");
    }

    @Test
    void singleTopicsArePausedExcludedAndSwitched() {
        mirror("shop");
        east.create("shop-b", "a");
        west.awaitRecords("shop-b", "a");
        west.mirrors.alter(AlterMirrorRequest.newBuilder()
                .setName("shop")
                .addPauseTopics("shop-b")
                .build());
        eventually(
                () -> assertThat(west.mirrors.describe("shop").getPartitions(1).getState())
                        .isEqualTo(MIRROR_PARTITION_STATE_PAUSED));
        east.write("shop-b", "b");
        east.write("shop", "b");
        west.awaitRecords("shop", "a", "b");
        west.awaitRecords("shop-b", "a");
        west.mirrors.resume("shop");

        AlterMirrorRequest.Builder filters = AlterMirrorRequest.newBuilder().setName("shop");
        assertThat(west.mirrors
                        .alter(filters.setExcludeTopics(
                                        MirrorPatterns.newBuilder().addPatterns(".*-b"))
                                .build())
                        .getTopicsList())
                .containsExactly("shop");
        west.mirrors.alter(
                filters.setExcludeTopics(MirrorPatterns.getDefaultInstance()).build());
        east.write("shop-b", "c");
        west.awaitRecords("shop-b", "a", "b", "c");

        west.mirrors.split("shop", "shop-b", List.of("shop-b"));
        west.mirrors.switchover("shop-b");
        west.write("shop-b", "d");
        east.write("shop", "c");
        east.awaitRecords("shop-b", "a", "b", "c", "d");
        west.awaitRecords("shop", "a", "b", "c");
        east.assertRefusesWrites("shop-b");
        west.assertRefusesWrites("shop");
    }

    private static void mirror(String name) {
        east.create(name, "a");
        west.mirrors.create(east.spec(name).build());
        west.awaitRecords(name, "a");
    }
}
