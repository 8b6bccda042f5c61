// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.restore.plan.Destination;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.restore.plan.TopicPlan;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.WarningCode;
import io.tidemark.warning.Warnings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Each excuse of a backup or restore holds for its own topic and cause, and a fault beside it is still reported. */
class RestoreExcusesTest extends InventedWorld {
    private static final PlanWarning MISSING = WarningCode.TOPIC_NEVER_READ.of("h1-a", "");

    private final Archive east = new Archive(Side.EAST, "east");
    private final Archive west = new Archive(Side.WEST, "west");
    private final long timeMs;

    RestoreExcusesTest() {
        world.model(Side.EAST).remember();
        world.model(Side.WEST).remember();
        timeMs = System.currentTimeMillis();
    }

    @Test
    void onlyAnOmissionThatNamesATopicExcusesItsAbsence() {
        checkPlan(List.of(), List.of(MISSING));

        assertReported(() -> checkPlan(List.of(), List.of()));
        assertReported(() -> checkPlan(List.of(), List.of(Warnings.accepted(MISSING))));
        assertReported(() -> checkPlan(List.of(), List.of(WarningCode.TOPIC_NEVER_READ.of("h1-b", ""))));
        assertReported(() -> checkPlan(List.of(), List.of(WarningCode.LATER_RECORDS_LEFT_OUT.of("h1-a", ""))));
        assertReported(() -> checkPlan(List.of(), List.of(MISSING, WarningCode.TOPIC_NEVER_READ.of("h1-b", ""))));
    }

    @Test
    void aReportedPointMayBeRefusedOnlyIfItNamesEveryTopicAsMissing() {
        List<String> problems = List.of("The backup has no topic");
        checkPlan(problems, List.of());
        east.promises.add(timeMs);

        checkPlan(problems, List.of(MISSING));
        assertReported(() -> checkPlan(problems, List.of()));
    }

    @Test
    void aBackupOfAPartExcusesOnlyTheOtherTopicsAndOnlyForItsTimes() {
        Listing other = new Listing(new UUID(5, 5), "h1-b", 1);
        east.onComplete(10);
        east.onPartial();
        east.onComplete(20);

        assertThat(List.of(10L, 11L, 19L, 20L))
                .map(each -> east.selects(other, each))
                .containsExactly(true, false, false, true);
        assertThat(east.selects(original, 15)).isTrue();
    }

    @Test
    void aPointMayLackWhatARollbackTookOnlyIfThePlanSaysSo() {
        Listing other = new Listing(new UUID(5, 5), "h1-b", 2);
        List<Entry> log = logs.get(0);
        put(Side.EAST, other, log.subList(0, 1), List.of());
        nextMillisecond();
        world.model(Side.EAST).snapshot();
        put(Side.EAST, other, log, List.of());
        long pointMs = nextMoment();
        nextMillisecond();
        world.rollBack(Side.EAST);
        Reading surviving = serving(log, 0, 0);
        PlanWarning stopped = WarningCode.CLUSTER_NOT_RUNNING.of("h1-b", "");

        checkFirstPartition(pointMs, other, surviving, stopped);
        assertReported(() -> checkFirstPartition(pointMs, other, surviving));
        assertReported(() -> checkFirstPartition(pointMs, other, serving(log, 0), stopped));

        assertReported(
                () -> checkFirstPartition(pointMs, other, surviving, WarningCode.CLUSTER_NOT_RUNNING.of("h1-a", "")));

        east.promises.add(pointMs);
        assertReported(() -> checkFirstPartition(pointMs, other, surviving, stopped));
        PlanWarning named = WarningCode.LOST_IN_ROLLBACK.of("h1-b-0", "");

        checkFirstPartition(pointMs, other, surviving, named);

        assertReported(() -> checkFirstPartition(pointMs, other, surviving));
        assertReported(() -> checkFirstPartition(pointMs, other, serving(log, 0), named));
        assertReported(
                () -> checkFirstPartition(pointMs, other, surviving, WarningCode.LOST_IN_ROLLBACK.of("h1-b-1", "")));
        assertReported(
                () -> checkFirstPartition(pointMs, other, surviving, WarningCode.LOST_IN_ELECTION.of("h1-b-0", "")));
    }

    @Test
    void theWarningAboutAnotherPartitionExcusesOnlyOneThatTheRollbackTookAsAWhole() {
        Listing grown = new Listing(new UUID(5, 5), "h1-b", 2);
        Listing wide = new Listing(new UUID(6, 6), "h1-c", 2);
        world.model(Side.EAST).put(new Topic(new Listing(grown.id(), grown.name(), 1), List.of(Log.EMPTY)));
        put(Side.EAST, wide, List.of(), List.of());
        nextMillisecond();
        world.model(Side.EAST).snapshot();
        put(Side.EAST, grown, List.of(), logs.get(1));
        put(Side.EAST, wide, List.of(), logs.get(1));
        long pointMs = nextMoment();
        nextMillisecond();
        world.rollBack(Side.EAST);
        Reading empty = serving(List.of(), 0);

        checkFirstPartition(pointMs, grown, empty, WarningCode.LOST_IN_ROLLBACK.of("h1-b-0", ""));

        assertReported(() -> checkFirstPartition(pointMs, grown, empty));
        assertReported(() -> checkFirstPartition(pointMs, wide, empty, WarningCode.LOST_IN_ROLLBACK.of("h1-c-0", "")));
    }

    @Test
    void aTopicThatARollbackTookMayBeMissingOnlyIfThePlanNamesThatRollback() {
        nextMillisecond();
        world.model(Side.EAST).snapshot();
        put(Side.EAST, new Listing(new UUID(5, 5), "h1-b", 2), logs.get(0), logs.get(1));
        nextMoment();
        long pointMs = nextMoment();
        nextMoment();
        nextMillisecond();
        world.rollBack(Side.EAST);
        Destination destination = new Destination(Destination.Action.CREATE, NAME, NAME, "", null, null);
        List<TopicPlan> topics =
                List.of(new TopicPlan(original.id(), NAME, destination, 1, Map.of(), List.of(), false));
        List<PlanWarning> stopped = List.of(WarningCode.CLUSTER_NOT_RUNNING.of(NAME, ""));

        new RestoreCheck(world, east, plan(pointMs, topics, List.of(), stopped)).checkPlan(RestoreOptions.defaults());
        assertReported(() -> new RestoreCheck(world, east, plan(pointMs, topics, List.of(), List.of()))
                .checkPlan(RestoreOptions.defaults()));
    }

    @Test
    void anOmissionAboutAnotherTopicOrCauseExcusesNoRecord() {
        Reading whole = serving(logs.get(0), 0, 0, 1, 2);
        List<PlanWarning> others = List.of(
                WarningCode.TRUNCATED_BY_FAILBACK.of("h1-b", ""), WarningCode.LATER_RECORDS_LEFT_OUT.of("h1-a", ""));

        checkTopic(east, original, others, whole, serving(logs.get(1), 0, 0, 1, 2));
        faultsOf(logs.get(1)).forEach(fault -> assertReported(() -> checkTopic(east, original, others, whole, fault)));
    }

    @Test
    void aFailbackThatIsNamedExcusesOnlyAShorterLog() {
        Reading whole = serving(logs.get(0), 0, 0, 1, 2);
        List<PlanWarning> truncated = List.of(WarningCode.TRUNCATED_BY_FAILBACK.of("h1-a", ""));

        checkTopic(east, original, truncated, whole, serving(logs.get(1), 0, 0));
        assertReported(() -> checkTopic(east, original, List.of(), whole, serving(logs.get(1), 0, 0)));
        faultsOf(logs.get(1))
                .forEach(fault -> assertReported(() -> checkTopic(east, original, truncated, whole, fault)));
    }

    @Test
    void aRestoredMirrorFollowsAnotherHistorysTrimOnlyInThePartitionThatWasRolledBack() {
        List<Entry> trimmed = entries("new", 3);
        trimmed.forEach(entry -> entry.allowRemoval(0));
        world.family(original).add(0, trimmed);
        world.family(original).add(1, trimmed);
        put(Side.WEST, mirror, trimmed, trimmed);
        nextMillisecond();
        world.model(Side.WEST).remember();
        Reading empty = serving(trimmed, 3);
        assertReported(() -> checkTopic(west, mirror, List.of(), empty, serving(logs.get(1), 0, 0, 1, 2)));
        rollBackPartitionZero();

        checkTopic(west, mirror, List.of(), empty, serving(logs.get(1), 0, 0, 1, 2));
        assertReported(() -> checkTopic(west, mirror, List.of(), empty, empty));
    }

    @Test
    void aGroupMayPassItsCommitsOnlyUpToTheLogsStartAndOnlyIfThePlanSaysSo() {
        Reading whole = serving(logs.get(0), 0, 0, 1, 2);
        logs.get(1).get(0).allowRemoval(0);
        Reading trimmed = serving(logs.get(1), 1, 1, 2);
        Reading atStart = new Reading(1, 3, trimmed.records(), 1);
        Reading skipping = new Reading(1, 3, trimmed.records(), 2);
        List<PlanWarning> started = List.of(WarningCode.GROUP_STARTS_AT_BEGINNING.of(world.group, ""));
        List<PlanWarning> another = List.of(WarningCode.GROUP_STARTS_AT_BEGINNING.of("another", ""));

        checkTopic(east, original, started, whole, atStart);

        assertReported(() -> checkTopic(east, original, started, whole, skipping));
        assertReported(() -> checkTopic(east, original, another, whole, atStart));
        assertReported(() -> checkTopic(east, original, List.of(), whole, atStart));
    }

    @Test
    void aBackupMayStallOnlyOnACopy() {
        assertThat(BackupSteps.explainsStall(world, Side.WEST, List.of("h1-a-0")))
                .isTrue();

        assertThat(BackupSteps.explainsStall(world, Side.EAST, List.of("h1-a-0")))
                .isFalse();
        assertThat(BackupSteps.explainsStall(world, Side.WEST, List.of("__consumer_offsets-0")))
                .isFalse();
        put(Side.WEST, new Listing(new UUID(5, 5), "h1-b", 2), List.of(), List.of());
        assertThat(BackupSteps.explainsStall(world, Side.WEST, List.of("h1-b-0")))
                .isFalse();
    }

    /** The model identifies a moment by its time. */
    private static void nextMillisecond() {
        long nowMs = System.currentTimeMillis();
        NotYet.await(() -> NotYet.unless(System.currentTimeMillis() > nowMs, "the next moment must be later"));
    }

    private long nextMoment() {
        nextMillisecond();
        world.model(Side.EAST).remember();
        return System.currentTimeMillis();
    }

    private void checkFirstPartition(long atMs, Listing topic, Reading first, PlanWarning... omissions) {
        RestorePlan plan = plan(atMs, List.of(), List.of(), List.of(omissions));
        new RestoreCheck(world, east, plan).checkTopic(topic.id(), topic.name(), List.of(first, serving(List.of(), 0)));
    }

    private void checkPlan(List<String> problems, List<PlanWarning> omissions) {
        check(east, problems, omissions).checkPlan(RestoreOptions.defaults());
    }

    private void checkTopic(
            Archive archive, Listing topic, List<PlanWarning> omissions, Reading first, Reading second) {
        check(archive, List.of(), omissions).checkTopic(topic.id(), NAME, List.of(first, second));
    }

    private RestoreCheck check(Archive archive, List<String> problems, List<PlanWarning> omissions) {
        return new RestoreCheck(world, archive, plan(timeMs, List.of(), problems, omissions));
    }

    private static RestorePlan plan(
            long atMs, List<TopicPlan> topics, List<String> problems, List<PlanWarning> findings) {
        return new RestorePlan(
                atMs,
                topics,
                new TreeMap<>(),
                problems.stream().map(WarningCode.TOPIC_EXISTS::of).toList(),
                findings,
                new TreeMap<>(),
                new TreeMap<>());
    }
}
