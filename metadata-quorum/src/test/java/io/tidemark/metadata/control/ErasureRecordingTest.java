// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.AlterRetractions;
import io.tidemark.metadata.command.BackupCommands;
import io.tidemark.metadata.command.BackupCommands.Result;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.Erasures;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.ChangeRetractions;
import io.tidemark.v1.ErasedCopy;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicOrigin;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import io.tidemark.wire.ErasedCopies;
import io.tidemark.wire.ErasureCoverage;
import io.tidemark.wire.RetractedSpans;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ErasureRecordingTest {
    private final TestCluster cluster = TestCluster.withPartition(1, 0, 1).upgraded();

    private static Retraction erasure(String id) {
        return Retraction.newBuilder()
                .setId(id)
                .setTopicId(Uuids.toBytes(TestCluster.TOPIC))
                .setErased(true)
                .setFormat(RetractedSpans.FORMAT)
                .addSpans(RetractedSpan.newBuilder().setEndOffset(5))
                .build();
    }

    private boolean change(RetractionChange change, Retraction row) {
        return cluster.submit(new AlterRetractions(ChangeRetractions.newBuilder()
                        .setChange(change)
                        .addRetractions(row)
                        .build()))
                .isOk();
    }

    @BeforeEach
    void erase() {
        assertThat(change(RetractionChange.RETRACTION_CHANGE_RETRACT, erasure("first")))
                .isTrue();
    }

    private long layout() {
        return Erasures.layout(
                Objects.requireNonNull(cluster.image.topics().get(TestCluster.TOPIC)),
                Erasures.of(cluster.image, TestCluster.TOPIC));
    }

    private void record(Result result) {
        cluster.ok(new BackupCommands.RecordBackups(List.of(result)));
    }

    private void report(String name, UnaryOperator<ErasedCopy.Builder> content) {
        record(Result.of(
                TestCluster.TOPIC,
                content.apply(ErasedCopy.newBuilder().setName(name)).build()));
    }

    private void reportClean(int... brokerIds) {
        for (int brokerId : brokerIds) {
            report(ErasedCopies.BROKER + brokerId, copy -> copy.setLayout(layout()));
        }
    }

    private boolean isConfirmed() {
        BackupStatus status = cluster.image
                .rows(BackupCommands.TABLE)
                .getOrDefault(TestCluster.TOPIC, BackupStatus.getDefaultInstance());
        return ErasedCopies.erasedUntilMs(status) >= Erasures.lastMs(Erasures.of(cluster.image, TestCluster.TOPIC));
    }

    @Test
    void itNeedsEveryBrokerAlsoOneWithoutAReplica() {
        reportClean(0, 1);
        assertThat(isConfirmed()).isFalse();
        report("broker-2", copy -> copy.setLayout(layout()).setReason("a removed replica"));
        assertThat(isConfirmed()).isFalse();
        reportClean(2);
        assertThat(isConfirmed()).isTrue();
    }

    @Test
    void aNewLeaderEpochVoidsTheReportsButNotTheConfirmation() {
        reportClean(0, 2);
        cluster.restartKilled(0);
        reportClean(1);
        assertThat(isConfirmed()).isFalse();
        reportClean(0, 2);
        cluster.fence(1);
        assertThat(isConfirmed()).isTrue();
    }

    @Test
    void aDelayedReportDoesNotCoverALaterErasure() {
        long earlier = layout();
        reportClean(0, 1, 2);
        change(RetractionChange.RETRACTION_CHANGE_RETRACT, erasure("second"));
        reportClean(0, 1);
        report("broker-2", copy -> copy.setLayout(earlier));
        assertThat(isConfirmed()).isFalse();
    }

    @Test
    void anOlderErasureThatAFailbackBringsIsNotConfirmedAlready() {
        reportClean(0, 1, 2);
        change(
                RetractionChange.RETRACTION_CHANGE_COPY,
                erasure("older").toBuilder().setVersion(1).setTimeMs(1).build());
        assertThat(isConfirmed()).isFalse();
    }

    @Test
    void everyStandbyThatHasReportedMustConfirmOrBeDismissed() {
        for (String target : List.of("east", "west")) {
            record(new Result(
                    TestCluster.TOPIC,
                    0,
                    null,
                    new BackupCommands.Copy(target, "dr", 0, true),
                    null,
                    null,
                    null,
                    null,
                    null,
                    0));
        }
        reportClean(0, 1, 2);
        report("standby-west/dr", copy -> copy.setErasedUntilMs(Long.MAX_VALUE));
        assertThat(isConfirmed()).isFalse();
        report("standby-east/dr", copy -> copy.setDismissed(true));
        assertThat(isConfirmed()).isTrue();

        change(RetractionChange.RETRACTION_CHANGE_RETRACT, erasure("second"));
        reportClean(0, 1, 2);
        assertThat(isConfirmed()).as("confirmed in advance").isFalse();
    }

    @Test
    void aTierWithVersionsIsNeverClaimed() {
        reportClean(1, 2);
        report("broker-0", copy -> copy.setLayout(layout()).setTierKeepsVersions(true));
        assertThat(isConfirmed()).isFalse();
    }

    @Test
    void nothingUndoesAnErasure() {
        Retraction plain =
                erasure("first").toBuilder().clearErased().setVersion(9).build();
        assertThat(change(RetractionChange.RETRACTION_CHANGE_REINSTATE, plain)).isFalse();
        assertThat(change(RetractionChange.RETRACTION_CHANGE_COPY, plain)).isFalse();
        assertThat(change(RetractionChange.RETRACTION_CHANGE_FORGET, plain)).isFalse();
        reportClean(0, 1, 2);
        assertThat(change(RetractionChange.RETRACTION_CHANGE_FORGET, plain)).isTrue();
    }

    private boolean isHurried(String name) {
        return ErasedCopies.named(
                        Objects.requireNonNull(
                                cluster.image.rows(BackupCommands.TABLE).get(TestCluster.TOPIC)),
                        name)
                .getHurried();
    }

    @Test
    void aCopyIsHurriedUntilItConfirms() {
        for (String name : List.of(ErasedCopies.REPLICAS, "standby-west/dr")) {
            report(name, copy -> copy.setHurried(true).setErasedUntilMs(Long.MAX_VALUE));
        }
        report("standby-west/dr", copy -> copy.setReason("busy"));
        assertThat(List.of(ErasedCopies.REPLICAS, "standby-west/dr")).allMatch(this::isHurried);
        assertThat(isConfirmed()).isFalse();

        reportClean(0, 1, 2);
        report("standby-west/dr", copy -> copy.setErasedUntilMs(Long.MAX_VALUE));
        report(ErasedCopies.REPLICAS, copy -> copy.setHurried(true));
        assertThat(List.of(ErasedCopies.REPLICAS, "standby-west/dr")).noneMatch(this::isHurried);
    }

    private String backUpTo(int location) {
        UUID id = new UUID(7, location);
        record(new Result(TestCluster.TOPIC, location, null, null, null, null, id, null, null, 0));
        return ErasedCopies.backup(Uuids.toBytes(id));
    }

    private BackupStatus status() {
        return Objects.requireNonNull(cluster.image.rows(BackupCommands.TABLE).get(TestCluster.TOPIC));
    }

    private void confirm(String name) {
        report(name, copy -> copy.setErasedUntilMs(Long.MAX_VALUE));
    }

    @Test
    void theOldestOfManyRepositoriesMustConfirmToo() {
        List<String> names =
                IntStream.rangeClosed(1, 9).mapToObj(this::backUpTo).toList();
        reportClean(0, 1, 2);
        names.subList(1, 9).forEach(this::confirm);
        assertThat(isConfirmed()).isFalse();

        confirm(names.get(0));
        assertThat(isConfirmed()).isTrue();
    }

    @Test
    void repositoriesBeyondTheLimitArePendingUntilTheyAreDismissed() {
        reportClean(0, 1, 2);
        IntStream.rangeClosed(1, 200).forEach(location -> confirm(backUpTo(location)));
        assertThat(status().getCopiesCount()).isLessThan(80);
        assertThat(isConfirmed()).isFalse();

        report("others", copy -> copy.setDismissed(true));
        backUpTo(200);
        assertThat(isConfirmed()).isTrue();
        confirm(backUpTo(201));
        assertThat(isConfirmed()).isFalse();
    }

    private UUID purgeCopy() {
        UUID id = new UUID(8, 8);
        cluster.ok(new ClusterCommand.CreateTopic("orders.diverged.1", id, 1, 1, TestCluster.configs(), List.of()));
        cluster.ok(new ClusterCommand.DeleteTopic(id, 0L));
        return id;
    }

    private List<UUID> pendingPurges() {
        Retraction erasure = Erasures.of(cluster.image, TestCluster.TOPIC).get(0);
        return cluster.image.rows(BackupCommands.PURGED).values().stream()
                .filter(copy -> ErasureCoverage.lacks(copy, erasure))
                .map(copy -> Uuids.of(copy.getTopicId()))
                .toList();
    }

    private void reportGone(UUID topicId, int brokerId, UnaryOperator<ErasedCopy.Builder> content) {
        record(Result.of(
                topicId,
                content.apply(ErasedCopy.newBuilder().setName(ErasedCopies.BROKER + brokerId))
                        .build()));
    }

    @Test
    void aPurgedCopyIsKeptUntilEveryBrokerHasReportedOnThePurge() {
        UUID id = purgeCopy();
        reportGone(id, 0, copy -> copy);
        reportGone(id, 1, copy -> copy);
        reportGone(id, 2, copy -> copy.setLayout(layout()));
        assertThat(pendingPurges()).containsExactly(id);

        reportGone(id, 2, copy -> copy);
        assertThat(pendingPurges()).isEmpty();
    }

    @Test
    void aPurgedCopyInATierWithVersionsIsKeptUntilItIsDismissed() {
        UUID id = purgeCopy();
        List.of(0, 1, 2)
                .forEach(brokerId -> reportGone(id, brokerId, copy -> copy.setTierKeepsVersions(brokerId == 0)));
        assertThat(pendingPurges()).containsExactly(id);

        reportGone(id, 0, copy -> copy.setName("remains-orders.diverged.1").setDismissed(true));
        assertThat(pendingPurges()).isEmpty();
    }

    @Test
    void anOldSourceOutlastsTheTopicThatAFailbackHasSetAside() {
        UUID aside = new UUID(8, 8);
        TopicStatus mirror = TopicStatus.newBuilder()
                .setState(TopicState.TOPIC_STATE_MIRROR)
                .setOwner("copier")
                .addOrigins(TopicOrigin.newBuilder().setClusterId("east").setTopicId(Uuids.toBytes(new UUID(9, 9))))
                .build();
        cluster.ok(new TopicStateCommands.Create(
                new ClusterCommand.CreateTopic("orders.diverged.1", aside, 1, 1, TestCluster.configs(), List.of()),
                mirror,
                0));
        cluster.ok(new TopicStateCommands.Alter(List.of(TopicAlteration.newBuilder()
                .setTopicId(Uuids.toBytes(aside))
                .setState(TopicState.TOPIC_STATE_PROMOTING)
                .build())));
        cluster.ok(new ClusterCommand.DeleteTopic(aside, 0L));
        reportClean(0, 1, 2);
        assertThat(isConfirmed()).isFalse();

        confirm("standby-east/dr");
        assertThat(isConfirmed()).as("once it mirrors this cluster").isTrue();
    }

    private UUID purge(String name, int number) {
        UUID id = new UUID(9, number);
        cluster.ok(new ClusterCommand.CreateTopic(name, id, 1, 1, TestCluster.configs(), List.of()));
        cluster.ok(new ClusterCommand.DeleteTopic(id, 0L));
        return id;
    }

    @Test
    void onlyThePurgedTopicsThatLackAnErasureOutlastTheLimit() {
        UUID copy = purgeCopy();
        List<UUID> others = IntStream.rangeClosed(0, PurgedCopies.IDLE_MAX)
                .mapToObj(number -> purge("other", number))
                .toList();

        assertThat(cluster.image.rows(BackupCommands.PURGED))
                .hasSize(PurgedCopies.IDLE_MAX + 1)
                .containsKey(copy)
                .doesNotContainKey(others.get(0));
    }

    private long asideUntilMs(UUID aside) {
        return ErasedCopies.named(
                        Objects.requireNonNull(
                                cluster.image.rows(BackupCommands.TABLE).get(aside)),
                        "standby-west/dr")
                .getErasedUntilMs();
    }

    @Test
    void aStandbyConfirmsForATopicThatWasSetAsideOnlyTheErasuresOfItsSuccessor() {
        UUID aside = new UUID(8, 8);
        cluster.ok(new ClusterCommand.CreateTopic("orders.diverged.1", aside, 1, 1, TestCluster.configs(), List.of()));
        record(Result.of(
                aside, ErasedCopy.newBuilder().setName("standby-west/dr").build()));
        for (String id : List.of("first", "own")) {
            change(
                    RetractionChange.RETRACTION_CHANGE_RETRACT,
                    erasure(id).toBuilder().setTopicId(Uuids.toBytes(aside)).build());
        }
        List<Retraction> rows = Erasures.of(cluster.image, aside);

        confirm("standby-east/dr");
        assertThat(asideUntilMs(aside)).isLessThan(rows.get(0).getTimeMs());
        confirm("standby-west/dr");
        assertThat(asideUntilMs(aside))
                .isBetween(rows.get(0).getTimeMs(), rows.get(1).getTimeMs() - 1);
    }

    @Test
    void aLaterErasureReachesThePurgedTopicsThatWereItsCopiesOrHadItsLetters() {
        List<UUID> related = List.of(purge("orders.share-dlq", 1), purge("orders.replaced-a", 2));
        purge("other", 3);

        change(RetractionChange.RETRACTION_CHANGE_RETRACT, erasure("second"));

        assertThat(cluster.image.rows(BackupCommands.PURGED).values())
                .filteredOn(copy -> copy.getOriginalIdsCount() > 0)
                .map(copy -> Uuids.of(copy.getTopicId()))
                .isEqualTo(related);
    }

    @Test
    void theStandbyOfAPurgedCopyMustConfirmToo() {
        UUID id = new UUID(8, 8);
        cluster.ok(new ClusterCommand.CreateTopic("orders.replaced-a", id, 1, 1, TestCluster.configs(), List.of()));
        record(Result.of(id, ErasedCopy.newBuilder().setName("standby-west/dr").build()));
        reportClean(0, 1, 2);
        cluster.ok(new ClusterCommand.DeleteTopic(id, 0L));
        assertThat(isConfirmed()).isFalse();

        confirm("standby-west/dr");
        assertThat(isConfirmed()).isTrue();
    }

    private void restore(String name, UUID id, UUID origin) {
        cluster.ok(new TopicStateCommands.Create(
                new ClusterCommand.CreateTopic(name, id, 1, 1, TestCluster.configs(), List.of()),
                TopicStatus.newBuilder()
                        .addOrigins(
                                TopicOrigin.newBuilder().setClusterId("east").setTopicId(Uuids.toBytes(origin)))
                        .build(),
                0));
    }

    @Test
    void aTopicThatIsRestoredFromAPurgedCopyIsACopyToo() {
        UUID copy = new UUID(8, 8);
        restore("copy", copy, TestCluster.TOPIC);
        cluster.ok(new ClusterCommand.DeleteTopic(copy, 0L));

        restore("back", new UUID(8, 9), copy);

        assertThat(Erasures.coverage(cluster.image)
                        .lacking(Erasures.of(cluster.image, TestCluster.TOPIC).get(0)))
                .map(TopicDescription::getName)
                .containsExactly("back");
    }

    @Test
    void theBrokersConfirmForATopicThatIsPurgedDuringItsErasure() {
        cluster.ok(new ClusterCommand.DeleteTopic(TestCluster.TOPIC, 0L));
        Retraction retired = Erasures.withRetired(cluster.image).get(0);
        assertThat(retired.getUnconfirmed()).isFalse();
        assertThat(cluster.image.rows(BackupCommands.PURGED).values())
                .anyMatch(copy -> ErasureCoverage.lacks(copy, retired));

        List.of(0, 1, 2).forEach(brokerId -> reportGone(TestCluster.TOPIC, brokerId, copy -> copy));

        assertThat(cluster.image.rows(BackupCommands.PURGED).values())
                .noneMatch(copy -> ErasureCoverage.lacks(copy, retired));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDismissalCoversLaterErasuresOnlyIfItsCopyIsGone(boolean isGone) {
        report("standby-west/dr", copy -> copy.setDismissed(true).setGone(isGone));
        long firstMs = Erasures.lastMs(Erasures.of(cluster.image, TestCluster.TOPIC));

        change(RetractionChange.RETRACTION_CHANGE_RETRACT, erasure("second"));
        reportClean(0, 1, 2);

        assertThat(isConfirmed()).isEqualTo(isGone);
        assertThat(ErasedCopies.erasedUntilMs(status())).isGreaterThanOrEqualTo(firstMs);
    }

    @Test
    void aRestoredRowIsNotThatOfAPurgedTopic() {
        change(
                RetractionChange.RETRACTION_CHANGE_COPY,
                erasure("restored").toBuilder()
                        .setVersion(1)
                        .setTimeMs(1)
                        .setUnconfirmed(true)
                        .build());

        assertThat(Erasures.of(cluster.image, TestCluster.TOPIC)).hasSize(2).noneMatch(Retraction::getUnconfirmed);
    }
}
