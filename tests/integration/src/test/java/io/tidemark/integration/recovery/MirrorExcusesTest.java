// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.MirrorPartitionState;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.TopicState;
import io.tidemark.warning.WarningCode;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each excuse of a mirror holds for its own partition and cause, and a fault beside it is still reported. */
class MirrorExcusesTest extends InventedWorld {
    private static final WarningCode TRUNCATED = WarningCode.SOURCE_TRUNCATED;
    private static final WarningCode TOMBSTONES = WarningCode.TOMBSTONES_EXPIRED;
    private static final WarningCode EARLIER = WarningCode.SOURCE_STARTS_EARLIER;
    private static final WarningCode REJECTED = WarningCode.BATCH_REJECTED;

    private final MirrorCheck check = new MirrorCheck(world);

    @Test
    void aRollbackExcusesOnlyTheTruncationOfThePartitionThatLostCopiedRecords() {
        assertReported(() -> stop(0, TRUNCATED));
        rollBackPartitionZero();

        stop(0, TRUNCATED);
        List.of(TOMBSTONES, EARLIER, REJECTED).forEach(reason -> assertReported(() -> stop(0, reason)));
        put(Side.WEST, mirror, logs.get(0), logs.get(1).subList(0, 2));
        assertReported(() -> stop(0, TRUNCATED));
        put(Side.WEST, mirror, logs.get(0).subList(0, 1), logs.get(1));
        assertReported(() -> stop(0, TRUNCATED));
        assertReported(() -> stop(1, TRUNCATED));
    }

    @Test
    void anUndoneTrimExcusesOnlyThatPartitionsEarlierStart() {
        logs.get(1).get(0).allowRemoval(0);
        assertReported(() -> stop(1, EARLIER));
        world.model(Side.EAST).snapshot();
        world.rollBack(Side.EAST);

        stop(1, EARLIER);
        assertReported(() -> stop(0, EARLIER));
        assertReported(() -> stop(1, TRUNCATED));
    }

    @Test
    void expiryExcusesOnlyThePartitionWithAnUncopiedTombstone() {
        List<Entry> longer = Stream.concat(
                        logs.get(0).stream(), Stream.of(new Entry(new Entry.Content(9, "p", null), 0, 0)))
                .toList();
        put(Side.EAST, original, longer, logs.get(1));
        assertReported(() -> stop(0, TOMBSTONES));
        world.causes.onCompacted(original, true);

        stop(0, TOMBSTONES);
        assertReported(() -> stop(0, TRUNCATED));
        put(Side.WEST, mirror, longer, logs.get(1));
        assertReported(() -> stop(0, TOMBSTONES));
        assertReported(() -> stop(1, TOMBSTONES));
    }

    @Test
    void causesDoNotPassToTheNextTopicOfTheName() {
        world.causes.onCompacted(original, true);
        rollBackPartitionZero();
        Listing next = new Listing(new UUID(3, 3), NAME, 2);
        world.causes.onListed(next);

        assertThat(List.of(mirror, next)).map(world.causes::isCompacted).containsExactly(true, false);
        assertThat(List.of(mirror, next))
                .map(topic -> world.causes.lostFrom(topic, 0))
                .containsExactly(1, Integer.MAX_VALUE);
    }

    @Test
    void aCopyMayContinueAboveDeletedRecordsOnlyWhereARollbackReplacedThem() {
        rollBackPartitionZero();
        List<Entry> first = replacedFromOne(0);
        List<Entry> second = replacedFromOne(1);
        put(Side.EAST, original, first, second);
        logs.forEach(log -> log.subList(0, 2).forEach(entry -> entry.allowRemoval(0)));
        Reading whole = serving(logs.get(1), 0, 0, 1, 2);

        assertReported(() -> read(serving(logs.get(0), 0, 0, 1, 2), serving(second, 2, 2)));
        assertReported(() -> read(serving(first, 2, 1), whole));
        faultsOf(logs.get(1)).forEach(fault -> assertReported(() -> read(serving(first, 2, 2), fault)));
        read(serving(first, 2, 2), whole);
    }

    @Test
    void aCopyThatContinuesAfterARollbackMustServeOneHistoryAndReportWhatItLacks() {
        logs.get(0).subList(0, 2).forEach(entry -> entry.allowRemoval(0));
        rollBackPartitionZero();
        List<Entry> current = Stream.concat(logs.get(0).stream().limit(1), entries("new", 3).stream())
                .toList();
        put(Side.EAST, original, current, logs.get(1));
        Reading whole = serving(logs.get(1), 0, 0, 1, 2);
        assertReported(() -> read(serving(List.of(logs.get(0).get(2), current.get(3)), 2, 0, 1), whole));
        assertReported(() -> read(serving(current, 3, 3), whole));

        read(serving(current, 2, 2, 3), whole);
        assertReported(() -> check.requireCaughtUp(link));
        stop(0, EARLIER);
    }

    @Test
    void compactionExcusesOnlyReplacedRecords() {
        Reading compacted = serving(logs.get(0), 0, 0, 1, 2);
        compacted.records().remove(0);
        Reading whole = serving(logs.get(1), 0, 0, 1, 2);
        assertReported(() -> read(compacted, whole));
        world.causes.onCompacted(original, false);

        faultsOf(logs.get(1)).forEach(fault -> assertReported(() -> read(compacted, fault)));
        read(compacted, whole);
    }

    @Test
    void aRepeatedOrEarlierOffsetIsReportedAsItIsRead() {
        Reading reading = serving(logs.get(0), 0, 0, 1);

        List.of(0, 1)
                .forEach(offset -> assertReported(() ->
                        Reading.append(reading.records(), offset, logs.get(0).get(offset).content)));
    }

    @Test
    void aGroupMayDifferOnlyByItsOwnLaterCommitOrIfItIsNotSelected() {
        put(Side.EAST, original, new Log(logs.get(0), 1, false), new Log(logs.get(1), 1, true));
        Log copied = new Log(logs.get(1), 1, false);

        put(Side.WEST, mirror, new Log(logs.get(0), 2, true), copied);
        check.requireCaughtUp(link);
        for (Log wrong : List.of(new Log(logs.get(0), 2, false), new Log(logs.get(0), 0, true))) {
            put(Side.WEST, mirror, wrong, copied);
            assertReported(() -> check.requireCaughtUp(link));
        }
        put(Side.WEST, mirror, new Log(logs.get(0), 2, true), new Log(logs.get(1), 2, true));
        assertReported(() -> check.requireCaughtUp(link));

        describe(mirror -> mirror.getLinkBuilder().getSpecBuilder().addExcludeGroups(world.group));
        check.requireCaughtUp(link);
        put(Side.WEST, mirror, logs.get(0).subList(0, 2), logs.get(1));
        assertReported(() -> check.requireCaughtUp(link));
    }

    @Test
    void aSwitchoverMayLeaveOnlyAListedPartitionThatWasAddedDuringIt() {
        Listing promoted = copyOf(TopicState.TOPIC_STATE_WRITABLE);
        put(Side.WEST, promoted, logs.get(0), List.of());
        link.writableAtStart.put(original.id(), 1);
        assertReported(() -> check.checkSwitchover(link));
        describe(mirror ->
                mirror.getLinkBuilder().addTailsBuilder().setTopic(NAME).setPartition(1));

        check.checkSwitchover(link);
        link.writableAtStart.put(original.id(), 2);
        assertReported(() -> check.checkSwitchover(link));
        link.writableAtStart.put(original.id(), 1);
        put(Side.WEST, promoted, logs.get(0).subList(0, 2), List.of());
        assertReported(() -> check.checkSwitchover(link));
    }

    @Test
    void aFailbackMustListWhatARollbackReplacedEvenInACompactedTopic() {
        rollBackPartitionZero();
        world.causes.onCompacted(original, false);

        failBack(logs.get(0), logs.get(1));
        assertReported(() -> failBack(replacedFromOne(0), logs.get(1)));
    }

    @Test
    void theCopyOfARecreatedTopicNeedsNoTailOnlyIfItIsReportedAndWhole() {
        failBackToRecreated(NAME, logs.get(0));

        assertReported(() -> failBackToRecreated("h1-b", logs.get(0)));
        assertReported(() -> failBackToRecreated(NAME, logs.get(0).subList(0, 2)));
    }

    @Test
    void aWrittenTopicMayGrowOnlyByTheWholeWriteThatIsInDoubt() {
        List<Entry> longer =
                Stream.concat(logs.get(0).stream(), entries("new", 2).stream()).toList();
        Reading grown = serving(longer, 0, 0, 1, 2, 3, 4);
        assertReported(() -> readOriginal(grown));
        world.family(original).addInDoubt(0, longer);

        assertReported(() -> readOriginal(serving(longer, 0, 0, 1, 2, 3)));
        assertReported(() -> readOriginal(serving(longer, 0, 0, 1, 2, 4, 3)));
        readOriginal(serving(longer, 0, 0, 1, 2));
        readOriginal(grown);
        assertReported(() -> readOriginal(serving(longer, 0, 0, 1, 2)));
    }

    @Test
    void aFilterIsReportedOnlyIfItMatchesNothing() {
        describe(mirror -> mirror.getReportBuilder().addOmissionsBuilder().setSubject("Topic filters"));
        assertReported(() -> check.requireCaughtUp(link));

        describe(mirror -> mirror.getLinkBuilder().getSpecBuilder().addTopics(world.prefix + LinkSteps.NOTHING));
        check.requireCaughtUp(link);
        describe(mirror -> mirror.clearReport());
        assertReported(() -> check.requireCaughtUp(link));
    }

    @Test
    void aTopicThatCameAndWentMustBeNamedAndACopiedOneMustNot() {
        Listing gone = new Listing(new UUID(4, 4), "h1-d", 2);
        put(Side.EAST, gone, logs.get(0), logs.get(1));
        world.model(Side.EAST).remove(gone.id(), 1);
        assertReported(() -> check.requireCaughtUp(link));

        nameAsUnseen(gone);
        check.requireCaughtUp(link);
        nameAsUnseen(original);
        assertReported(() -> check.requireCaughtUp(link));
    }

    @Test
    void aSwitchExcusesOnlyTheTopicsOfItsLink() {
        Link split = new Link("h1-b", Side.WEST);
        split.pending = MirrorSwitch.MIRROR_SWITCH_SWITCHOVER;
        world.links.add(split);

        assertThat(List.of(NAME, "h1-b")).map(world::isSwitching).containsExactly(false, true);
    }

    private void nameAsUnseen(Listing topic) {
        describe(mirror -> {
            mirror.getReportBuilder().getUnseenBuilder().addTopicsBuilder().setTopicId(Uuids.toBytes(topic.id()));
            mirror.getReportBuilder().addOmissionsBuilder().setSubject("Deleted topics");
        });
    }

    /** The old source keeps its topic under another name, and lists no tail. */
    private void failBack(List<Entry> first, List<Entry> second) {
        put(Side.WEST, copyOf(TopicState.TOPIC_STATE_WRITABLE), logs.get(0), logs.get(1));
        put(Side.EAST, original, first, second);
        put(
                Side.EAST,
                new Listing(original.id(), NAME + ".diverged.1", 2, TopicState.TOPIC_STATE_READ_ONLY, true, null, 0),
                first,
                second);
        check.checkReversal(link);
    }

    private void failBackToRecreated(String reported, List<Entry> kept) {
        put(Side.WEST, copyOf(TopicState.TOPIC_STATE_WRITABLE), List.of(), List.of());
        put(Side.EAST, original, logs.get(0), logs.get(1));
        put(
                Side.EAST,
                new Listing(original.id(), NAME, 2, TopicState.TOPIC_STATE_MIRROR, false, mirror.id(), 0),
                kept,
                logs.get(1));
        describe(description -> description
                .getLinkBuilder()
                .clearReversalProblems()
                .addReversalProblems(reported + ": the source topic was recreated or restored"));
        check.checkReversal(link);
    }

    /** Another history of a partition, which shares only its first record. */
    private List<Entry> replacedFromOne(int partition) {
        return Stream.concat(logs.get(partition).stream().limit(1), entries("new", 2).stream())
                .toList();
    }

    private void readOriginal(Reading first) {
        new ContentCheck(world)
                .adopt(
                        Side.EAST,
                        List.of(original),
                        Map.of(original.id(), List.of(first, serving(logs.get(1), 0, 0, 1, 2))));
    }

    private void read(Reading first, Reading second) {
        new ContentCheck(world).adopt(Side.WEST, List.of(mirror), Map.of(mirror.id(), List.of(first, second)));
    }

    private void stop(int partition, WarningCode reason) {
        describe(mirror -> mirror.clearPartitions()
                .addPartitionsBuilder()
                .setTopic(NAME)
                .setPartition(partition)
                .setState(MirrorPartitionState.MIRROR_PARTITION_STATE_STOPPED)
                .setStopCode(reason.name()));
        check.requireCaughtUp(link);
    }
}
