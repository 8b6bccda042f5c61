// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups, restores and drills of topics that a link copies from east to west. */
@Timeout(180)
class MirroredRestoreTest {
    private static EmbeddedCluster east;
    private static EmbeddedCluster west;

    private final Path directory;

    MirroredRestoreTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @BeforeAll
    static void start() {
        east = EmbeddedCluster.of(1, Map.of("offsets.topic.num.partitions", "1"));
        west = EmbeddedCluster.of(1, Map.of("offsets.topic.num.partitions", "1"));
    }

    @AfterAll
    static void stop() {
        west.close();
        east.close();
    }

    @Test
    @Tag("ci")
    void theRunbookRemovesABadWriteFromTheStandbyToo() throws IOException {
        mirror("orders");
        run(east, 0, "backup run --repo DIR/repo --topic orders");
        produce("orders", "bad");
        await(west, "consume orders --from earliest", "bad");
        String restore = "backup restore --repo DIR/repo --replace";

        assertThat(run(east, 0, restore).err()).contains("mirror resync orders --yes");
        assertThat(run(east, 0, restore + " --yes").out()).contains("mirror resync orders --yes");
        await(west, "mirror describe orders", "`tidemark mirror resync orders`");
        assertThat(run(east, 0, "doctor orders").out()).contains("mirror resync orders");
        run(west, 0, "mirror resync orders --yes");

        produce("orders", "later");
        await(west, "consume orders --from earliest", "good\nlater\n");
    }

    @Test
    @Tag("ci")
    void discardedRecordsReachNoPatternAndNoStandbyAndStayReadableByName() throws IOException {
        mirror("tax.eu", "tax.*");
        backUp("tax.eu");
        produce("tax.eu", "bad");
        await(west, "consume tax.eu --from earliest", "bad");
        run(east, 0, "backup restore --repo DIR/repo --replace --yes");
        run(west, 0, "mirror resync tax.eu --yes");
        run(east, 0, "topic create tax.diverged.7 --partitions 1");
        await(west, "topic list", "tax.diverged.7");
        String replaced = run(east, 0, "topic list").out().replaceFirst("(?s).*(tax\\.eu\\.replaced-\\w+).*", "$1");

        SoftAssertions.assertSoftly(softly -> {
            for (EmbeddedCluster site : List.of(east, west)) {
                PatternSubscribers.assignedTopics(site, "tax\\..*")
                        .forEach((client, topics) ->
                                softly.assertThat(topics).as(client).containsOnly("tax.eu", "tax.diverged.7"));
            }
            softly.assertThat(run(west, 0, "topic list").out()).doesNotContain(replaced);
        });
        await(east, "consume " + replaced + " --from earliest", "bad");
        await(west, "consume tax.eu.diverged.1 --from earliest", "bad");
    }

    @Test
    void oneCommandFinishesARestoreAndDeletesNoOnlyCopyUnasked() throws IOException {
        mirror("sales");
        backUp("sales");
        produce("sales", "bad");
        await(west, "consume sales --from earliest", "bad");
        run(east, 0, "backup restore --repo DIR/repo --replace --yes");
        String alone = "backup finish --topic sales";
        String finish = alone + " --timeout 45s --standby " + west.bootstrapServers();

        assertThat(run(east, 0, finish).out()).contains("resync", "release", "only copy", "--delete-discarded");
        assertThat(run(east, 0, "doctor sales").out()).contains("on hold");
        assertThat(run(east, 3, alone + " --delete-discarded --yes").out()).contains("--standby");
        run(west, 0, "mirror pause sales");
        assertThat(run(east, 3, finish + " --delete-discarded --yes").out()).contains("paused");
        assertThat(run(west, 0, "topic list").out()).contains("sales.diverged.1");
        run(west, 0, "mirror resume sales");
        run(east, 3, finish + " --yes");
        assertThat(run(west, 0, "consume sales --from earliest").out()).isEqualTo("good\n");
        assertThat(run(west, 0, "topic list").out()).doesNotContain("sales.diverged");
        assertThat(run(east, 0, "topic list").out()).contains("sales.replaced-");

        assertThat(run(east, 0, finish + " --delete-discarded --yes").err()).contains("--purge");

        assertThat(run(east, 0, "topic list").out()).doesNotContain("sales.replaced-");
        assertThat(run(east, 0, "doctor sales").out()).doesNotContain("on hold");
        assertThat(run(east, 0, finish + " --yes").out()).contains("Nothing is left");
        run(east, 1, "backup finish --topic typo");
        run(east, 1, alone + " --standby " + east.bootstrapServers());
    }

    @Test
    @Tag("ci")
    void aFinishOfOneTopicNamesTheOthersThatItLeaves() {
        run(east, 0, "topic create asks --partitions 1");
        run(east, 0, "topic create answers --partitions 1");
        backUp("asks|answers");
        run(east, 0, "topic delete asks");
        run(east, 0, "topic delete answers");
        assertThat(run(east, 0, "backup restore --repo DIR/repo --yes").err()).contains("and the deletion");

        CommandRun one = run(east, 0, "backup finish --topic asks --yes");

        assertThat(one.out()).contains("The restore of asks is finished.");
        assertThat(one.err()).contains("answers", "unfinished");
        assertThat(run(east, 0, "backup finish --topic answers --yes").err()).doesNotContain("answers unfinished");
    }

    @Test
    @Tag("ci")
    void aFinishKeepsAStandbysCopyWithRecordsThatThisClusterLacks() throws IOException {
        mirror("bids");
        backUp("bids");
        produce("bids", "unsaved");
        await(west, "consume bids --from earliest", "unsaved");
        run(east, 0, "topic delete bids");
        run(east, 0, "backup restore --repo DIR/repo --yes");
        produce("bids", "other");

        String finish = "backup finish --topic bids --delete-discarded --yes --standby " + west.bootstrapServers();

        assertThat(run(east, 0, finish).out()).contains("only copy");
        assertThat(run(west, 0, "consume bids --from earliest").out()).isEqualTo("good\nother\n");
        assertThat(run(west, 0, "consume bids.diverged.1 --from earliest").out())
                .isEqualTo("good\nunsaved\n");
    }

    @Test
    @Tag("ci")
    void aRestoreNamesTheGroupsAndTheDeadLetterTopicThatItCannotGive() throws IOException {
        run(east, 0, "topic create jobs --partitions 1");
        run(east, 0, "topic create dlq.jobs --partitions 1 --config errors.deadletterqueue.group.enable=true");
        produce("jobs", "good");
        run(east, 0, "group reset workers --share --topic jobs --to earliest --yes");
        run(east, 0, "group alter workers --set errors.deadletterqueue.topic.name=dlq.jobs");
        backUp("jobs");
        run(east, 0, "group reset readers --topic jobs --to earliest --yes");
        run(east, 0, "group reset helpers --share --topic jobs --to earliest --yes");
        run(east, 0, "topic delete dlq.jobs");
        String restore = "backup restore --repo DIR/repo --replace";

        assertThat(run(east, 0, restore + " -o json").out())
                .containsPattern("groupsWithoutOffsets[^]]*helpers")
                .doesNotContainPattern("groupsWithoutOffsets[^]]*readers");
        assertThat(run(east, 0, restore + " --skip-groups").err()).contains("Group workers gets no offset");
        CommandRun restored = run(east, 3, restore + " --yes");

        assertThat(restored.out())
                .contains("Incomplete: Group helpers gets no offset in jobs-0")
                .containsPattern("Incomplete: The groups workers have a dead-letter topic .* dlq.jobs")
                .doesNotContain("Group workers");
        assertThat(restored.out() + restored.err()).doesNotContain("mirror", "rights");
        assertThat(run(east, 0, "consume jobs --group readers --from latest --max 1")
                        .out())
                .startsWith("good");
    }

    @Test
    @Tag("ci")
    void aResyncFindsARestoreThatThePausedLinkHasNotSeen() throws IOException {
        mirror("quotes");
        backUp("quotes");
        produce("quotes", "bad");
        await(west, "consume quotes --from earliest", "bad");
        run(west, 0, "mirror pause quotes");
        run(east, 0, "backup restore --repo DIR/repo --replace --yes");

        assertThat(run(west, 0, "mirror resync quotes --yes").out()).contains("mirror resume quotes");
        run(west, 0, "mirror resume quotes");

        produce("quotes", "later");
        await(west, "consume quotes --from earliest", "good\nlater\n");
    }

    @Test
    @Tag("ci")
    void thePlanRefusesANewNameThatAFailoverHasFenced() throws IOException {
        mirror("fares", "fares.*");
        backUp("fares");
        run(west, 0, "mirror failover fares --yes");
        await(east, "topic describe fares", "read-only");

        assertThat(run(east, 1, "backup restore --repo DIR/repo --rename fares=fares-copy --yes")
                        .err())
                .contains("A mirror link reserves the name fares-copy");
        assertThat(run(east, 0, "topic list").out()).doesNotContain("fares-copy");
        run(east, 0, "backup restore --repo DIR/repo --rename fares=old-fares --yes");
    }

    @Test
    @Tag("full")
    void aBackupOfTheStandbyPassesOnlyWithConsent() throws IOException {
        mirror("payments");
        run(west, 0, "backup run --repo DIR/repo --topic payments");

        assertThat(run(west, 3, "drill restore --repo DIR/repo").out()).contains("Incomplete:", "--allow-mirror");
        run(west, 0, "drill restore --repo DIR/repo --allow-mirror --allow-partial-transactions");
        run(west, 3, "backup restore --repo DIR/repo --rename payments=copy --yes");
    }

    @Test
    @Tag("full")
    void aFencedSiteStaysReadOnly() throws IOException {
        mirror("ledger");
        run(east, 0, "backup run --repo DIR/repo --topic ledger");
        run(west, 0, "mirror failover ledger --yes");
        await(east, "topic describe ledger", "read-only");

        assertThat(run(east, 1, "backup restore --repo DIR/repo --replace --yes")
                        .err())
                .contains("made read-only by link");

        run(west, 0, "mirror failback ledger --yes");
        assertThat(run(east, 1, "backup restore --repo DIR/repo --replace --yes")
                        .err())
                .contains("is a mirror", "mirror resync");
    }

    @Test
    @Tag("ci")
    void aRestoreOfTheOldSourceToATimeAfterTheFailoverIsInexact() throws IOException {
        Outage outage = failOver("moved");

        backUp("moved");

        assertOnlyLaterRestoresAreInexact("moved", outage);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " --incremental"})
    @Tag("full")
    void aRestoreToATimeBetweenTheFailoverAndTheFailbackStaysInexact(String failback) throws IOException {
        String topic = "returned" + failback.length();
        Outage outage = failOver(topic);
        backUp(topic);

        run(west, 0, "mirror failback " + topic + " --yes" + failback);
        await(east, "consume " + topic + " --from earliest", "good");
        run(east, 0, "mirror switchover " + topic + " --yes");
        backUp(topic);
        Instant back = Instant.now();
        backUp(topic);

        assertOnlyLaterRestoresAreInexact(topic, outage);
        restoreCopy(topic, back, 0);
    }

    @Test
    @Tag("full")
    void renamingOrDeletingAMirroredTopicNamesTheCopyThatStays() throws IOException {
        mirror("audit");

        assertThat(run(east, 0, "topic rename audit trail").err()).contains("keeps its copy of audit");
        assertThat(run(east, 0, "topic delete trail").err()).contains("keeps its copy");
    }

    @Test
    @Tag("ci")
    void aTopicThatAFailbackSetAsideHasNoCopy() throws IOException {
        failOver("kept");
        run(west, 0, "mirror failback kept --yes");

        assertThat(run(east, 0, "topic delete kept.diverged.1").err()).doesNotContain("keeps its copy");
    }

    @Test
    @Tag("full")
    void aFailoverDrillOfALinkThatCopiesNothingDoesNotPass() {
        run(west, 0, "mirror create typo --topic odrers --sync-interval 50ms --source " + east.bootstrapServers());

        assertThat(run(west, 3, "drill failover typo --partitions 1 --records 10")
                        .err())
                .contains("copies no topic");
    }

    private record Outage(Instant beforeFailover, Instant afterFailover) {}

    private Outage failOver(String topic) throws IOException {
        mirror(topic);
        Instant before = Instant.now();
        backUp(topic);
        run(west, 0, "mirror failover " + topic + " --yes");
        Instant after = Instant.now();
        await(east, "topic describe " + topic, "read-only");
        return new Outage(before, after);
    }

    private void backUp(String topic) {
        run(east, 0, "backup run --repo DIR/repo --topic " + topic + ".*");
    }

    private void assertOnlyLaterRestoresAreInexact(String topic, Outage outage) {
        restoreCopy(topic, outage.beforeFailover(), 0);
        assertThat(restoreCopy(topic, outage.afterFailover(), 3)).contains("took over the writes of " + topic);
    }

    private String restoreCopy(String topic, Instant time, int exitCode) {
        String selection = " --topic " + topic + " --rename " + topic + "=copy-" + UUID.randomUUID();
        return run(east, exitCode, "backup restore --repo DIR/repo --yes --to-time " + time + selection)
                .out();
    }

    private void mirror(String topic) throws IOException {
        mirror(topic, topic);
    }

    private void mirror(String topic, String filter) throws IOException {
        run(east, 0, "topic create " + topic + " --partitions 1");
        produce(topic, "good");
        run(
                west,
                0,
                "mirror create " + topic + " --topic " + filter + " --sync-interval 50ms --source "
                        + east.bootstrapServers());
        await(east, "doctor " + topic, "survives the loss of this cluster");
    }

    private void produce(String topic, String value) throws IOException {
        Files.writeString(directory.resolve("input"), value + "\n");
        run(east, 0, "produce " + topic + " -f DIR/input");
    }

    private void await(EmbeddedCluster cluster, String command, String text) {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(45);
        String output;
        do {
            CommandRun run = execute(cluster, command);
            output = run.out() + run.err();
        } while (!output.contains(text) && System.nanoTime() - deadlineNanos < 0);
        assertThat(output).contains(text);
    }

    private CommandRun run(EmbeddedCluster cluster, int exitCode, String command) {
        CommandRun run = execute(cluster, command);
        assertThat(run.exitCode()).as("%s: %s%s", command, run.out(), run.err()).isEqualTo(exitCode);
        return run;
    }

    private CommandRun execute(EmbeddedCluster cluster, String command) {
        return CommandRun.of(
                new NetworkClients(),
                (command.replace("DIR", directory.toString()) + " --bootstrap-server " + cluster.bootstrapServers())
                        .split(" "));
    }
}
