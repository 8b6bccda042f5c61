// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.AlterRetractions;
import io.tidemark.metadata.command.BackupCommands;
import io.tidemark.metadata.command.BackupCommands.Result;
import io.tidemark.metadata.image.Erasures;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.ChangeRetractions;
import io.tidemark.v1.ErasedCopy;
import io.tidemark.v1.ErasureSearch;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import io.tidemark.v1.SearchedPartition;
import io.tidemark.wire.ErasedCopies;
import io.tidemark.wire.RetractedSpans;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ErasureElectionsTest {
    private static final String REPOSITORY = ErasedCopies.BACKUP + "01";

    private final TestCluster cluster = TestCluster.withPartition(1, 0, 1).upgraded();

    private ErasureSearch compacted() {
        return ErasureSearch.newBuilder()
                .addPartitions(SearchedPartition.newBuilder()
                        .setCompactedEndOffset(5)
                        .setLeaderEpoch(cluster.p0().leaderEpoch()))
                .build();
    }

    private void store(RetractionChange change, ErasureSearch search) {
        cluster.ok(new AlterRetractions(ChangeRetractions.newBuilder()
                .setChange(change)
                .addRetractions(Retraction.newBuilder()
                        .setId("first")
                        .setTopicId(Uuids.toBytes(TestCluster.TOPIC))
                        .setVersion(1)
                        .setTimeMs(1)
                        .setErased(true)
                        .setFormat(RetractedSpans.FORMAT)
                        .setSearch(search))
                .build()));
    }

    private void erase(ErasureSearch search) {
        store(RetractionChange.RETRACTION_CHANGE_RETRACT, search);
    }

    private Retraction erasure() {
        return Erasures.of(cluster.image, TestCluster.TOPIC).get(0);
    }

    private void report(ErasedCopy.Builder copy) {
        cluster.ok(new BackupCommands.RecordBackups(List.of(Result.of(TestCluster.TOPIC, copy.build()))));
    }

    private void confirmRepository(long exposedUntilMs) {
        report(ErasedCopy.newBuilder()
                .setName(REPOSITORY)
                .setErasedUntilMs(erasure().getTimeMs())
                .setExposedUntilMs(exposedUntilMs));
    }

    private void confirmReplicas() {
        long layout = Erasures.layout(
                Objects.requireNonNull(cluster.image.topics().get(TestCluster.TOPIC)), List.of(erasure()));
        cluster.image
                .brokers()
                .keySet()
                .forEach(id -> report(ErasedCopy.newBuilder()
                        .setName(ErasedCopies.BROKER + id)
                        .setLayout(layout)));
    }

    private ErasedCopy copy(String name) {
        return ErasedCopies.named(
                Objects.requireNonNull(cluster.image.rows(BackupCommands.TABLE).get(TestCluster.TOPIC)), name);
    }

    private boolean isRepositoryClean() {
        return copy(REPOSITORY).getErasedUntilMs() >= erasure().getTimeMs();
    }

    @Test
    void anElectionVoidsARepositorysConfirmationUntilItKnowsTheExposure() {
        erase(compacted());
        confirmRepository(0);
        assertThat(isRepositoryClean()).isTrue();

        cluster.fence(0);
        assertThat(isRepositoryClean()).isFalse();
        assertThat(copy(REPOSITORY).getReason()).contains("--repeat first.CHECK");

        cluster.unfence(0);
        confirmReplicas();
        confirmRepository(0);
        assertThat(isRepositoryClean()).isFalse();

        confirmRepository(erasure().getTimeMs());
        confirmRepository(0);
        assertThat(isRepositoryClean()).isTrue();
        assertThat(copy(REPOSITORY).getReason()).isEmpty();
    }

    @Test
    void afterAnElectionAStandbyConfirmsOnlyOnceItCanCopyNoUnseenRecord() {
        String name = ErasedCopies.STANDBY + "east/dr";
        erase(compacted());
        long timeMs = erasure().getTimeMs();
        ErasedCopy.Builder clean = ErasedCopy.newBuilder().setName(name).setErasedUntilMs(timeMs);
        report(clean);

        cluster.fence(0);
        assertThat(copy(name).getErasedUntilMs()).isLessThan(timeMs);
        cluster.unfence(0);
        report(clean);
        confirmReplicas();
        assertThat(copy(name).getErasedUntilMs()).isLessThan(timeMs);

        report(clean);
        assertThat(copy(name)).isEqualTo(clean.build());
    }

    @Test
    void standbysGetNoNewVersionForACleanElection() {
        erase(compacted());
        cluster.fence(0);

        assertThat(ErasedCopies.isExposed(erasure())).isTrue();
        assertThat(erasure().getVersion()).isEqualTo(1);
    }

    @Test
    void anElectionBetweenTheSearchAndTheErasureCounts() {
        ErasureSearch search = compacted();
        cluster.fence(0);
        erase(search);
        confirmRepository(0);

        assertThat(isRepositoryClean()).isFalse();
    }

    @Test
    void aCopyOfAnErasureIsExposedFromTheStart() {
        store(RetractionChange.RETRACTION_CHANGE_COPY, compacted());
        confirmRepository(0);

        assertThat(isRepositoryClean()).isFalse();
    }

    @Test
    void anElectionAfterTheReplicasHaveConfirmedChangesNothing() {
        erase(compacted());
        confirmRepository(0);
        confirmReplicas();
        cluster.fence(0);

        assertThat(isRepositoryClean()).isTrue();
    }

    @Test
    void anElectionChangesNothingIfTheSearchHasSeenEveryRecord() {
        erase(ErasureSearch.getDefaultInstance());
        confirmRepository(0);
        cluster.fence(0);

        assertThat(isRepositoryClean()).isTrue();
    }
}
