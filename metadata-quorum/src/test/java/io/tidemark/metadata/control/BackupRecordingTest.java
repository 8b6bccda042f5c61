// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.metadata.command.BackupCommands;
import io.tidemark.metadata.command.BackupCommands.Drill;
import io.tidemark.metadata.command.BackupCommands.Result;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.command.MetadataFormatException;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ClusterImages;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.v1.BackupLocation;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.RecordBackupsRequest;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BackupRecordingTest {
    private static final long NOW_MS = 5_000;

    private ClusterImage image = DemotingTest.partition(1, 0).image;
    private final UUID topicId = image.topics().firstKey();

    private Decision apply(ClusterCommand command) {
        Decision decision =
                ClusterController.decide(image, command, new CommandContext(image.index() + 1, 0, NOW_MS, 0));
        assertThat(decision.answer().isOk()).isTrue();
        if (decision.delta() != null) {
            image = ClusterImages.apply(image, decision.delta());
        }
        return decision;
    }

    private Decision record(UUID id, long untilMs, @Nullable Drill drill) {
        return apply(new BackupCommands.RecordBackups(
                List.of(new Result(id, untilMs, drill, null, null, null, null, null, null, 0))));
    }

    private BackupStatus row() {
        return Objects.requireNonNull(image.rows(BackupCommands.TABLE).get(topicId));
    }

    @Test
    void backupsAndDrillsKeepEachOthersResults() {
        record(topicId, 100, new Drill(true, 7));
        record(topicId, 0, new Drill(false, 0));
        assertThat(row().getRestorableUntilMs()).isEqualTo(100);
        record(topicId, 200, null);
        assertThat(row().getDrill().getTimeMs()).isEqualTo(NOW_MS);
        assertThat(row().getDrill().getPassed()).isFalse();
    }

    @Test
    void theRestorablePointNeitherGoesBackNorPassesTheClock() {
        record(topicId, 200, null);
        assertThat(record(topicId, 100, null).delta()).isNull();
        record(topicId, Long.MAX_VALUE, null);
        assertThat(row().getRestorableUntilMs()).isEqualTo(NOW_MS);
    }

    @Test
    void aLocationLowersOrWithdrawsOnlyItsOwnRestorablePoint() {
        recordFrom(1, 300);
        recordFrom(2, 200);
        recordFrom(2, 0);
        record(topicId, 0, new Drill(true, 7));
        assertThat(row().getRestorableUntilMs()).isEqualTo(300);

        recordFrom(1, 100);
        assertThat(row().getRestorableUntilMs()).isEqualTo(100);
        recordFrom(1, 0);
        assertThat(row().getRestorableUntilMs()).isZero();
        assertThat(row().getLocationId()).isNotEmpty();

        recordFrom(2, 200);
        recordFrom(1, 0);
        assertThat(row().getRestorableUntilMs()).isEqualTo(200);
    }

    @Test
    void theLastReportsOfEightLocationsAreKept() {
        recordFrom(1, 300);
        recordFrom(2, 200);
        recordFrom(3, 400);
        recordFrom(2, 0);
        assertThat(row().getOtherLocationsList())
                .extracting(BackupLocation::getRestorableUntilMs)
                .containsExactly(0L, 300L);

        for (int location = 1; location <= 9; location++) {
            recordFrom(location, 400 + location);
        }
        assertThat(row().getRestorableUntilMs()).isEqualTo(409);
        assertThat(row().getOtherLocationsList())
                .extracting(BackupLocation::getRestorableUntilMs)
                .containsExactly(408L, 407L, 406L, 405L, 404L, 403L, 402L);
    }

    @Test
    void aLocationIsIgnoredWhileAVoterMayNotKnowIt() {
        TestCluster older = TestCluster.withPartition(1, 0);
        older.ok(new ClusterCommand.UpgradeFeatures(FeatureLevel.BACKUP_LOCATIONS - 1));
        image = older.image;
        recordFrom(1, 300);
        recordFrom(1, 0);

        assertThat(row().getRestorableUntilMs()).isEqualTo(300);
        assertThat(row().getLocationId()).isEmpty();
    }

    private void recordFrom(int location, long untilMs) {
        apply(new BackupCommands.RecordBackups(
                List.of(new Result(topicId, untilMs, null, null, null, null, new UUID(7, location), null, null, 0))));
    }

    @Test
    void onlyAContinuousBackupMovesItsDeadline() throws MetadataFormatException {
        BackupStatus report = BackupStatus.newBuilder()
                .setTopicId(new Result(topicId, 0, null, null, null, null, null, null, null, 0)
                        .toRow()
                        .getTopicId())
                .setRestorableUntilMs(100)
                .setNextReportWithinMs(300)
                .build();
        apply(BackupCommands.read(
                RecordBackupsRequest.newBuilder().addStatuses(report).build()));
        recordFrom(1, 200);

        assertThat(row().getNextReportDueMs()).isEqualTo(NOW_MS + 300);
    }

    @Test
    void theMostCompleteMirrorIsKept() {
        record(topicId, 100, null);
        recordCopy("west", 10);
        recordCopy("north", 500);
        assertThat(row().getMirror().getClusterId()).isEqualTo("west");
        recordCopy("west", 900);
        recordCopy("north", 500);
        assertThat(row().getMirror().getClusterId()).isEqualTo("north");
        assertThat(row().getRestorableUntilMs()).isEqualTo(100);
    }

    @Test
    void aTargetThatCannotHideRecordsIsRememberedUntilItCan() {
        BackupCommands.Copy old = new BackupCommands.Copy("west", "dr", 10, false);
        apply(new BackupCommands.RecordBackups(
                List.of(new Result(topicId, 0, null, old, null, null, null, null, null, 0))));
        recordCopy("north", 1);
        assertThat(row().getShowingMirror().getClusterId()).isEqualTo("west");

        recordCopy("west", 10);
        assertThat(row().hasShowingMirror()).isFalse();
    }

    @Test
    void anOversizedReceiptIsRefused() {
        Result result = new Result(
                topicId,
                0,
                null,
                new BackupCommands.Copy("x".repeat(256), "dr", 0, true),
                null,
                null,
                null,
                null,
                null,
                0);
        assertThatThrownBy(() -> BackupCommands.read(RecordBackupsRequest.newBuilder()
                        .addStatuses(result.toRow())
                        .build()))
                .hasMessageContaining("1 to 255");
    }

    private void recordCopy(String clusterId, long ageMs) {
        apply(new BackupCommands.RecordBackups(List.of(new Result(
                topicId,
                0,
                null,
                new BackupCommands.Copy(clusterId, "dr", ageMs, true),
                null,
                null,
                null,
                null,
                null,
                0))));
    }

    @Test
    void onlyExistingTopicsHaveRows() {
        record(new UUID(404, 404), 100, null);
        record(topicId, 100, null);
        apply(new ClusterCommand.DeleteTopic(topicId, 0L));
        assertThat(image.rows(BackupCommands.TABLE)).isEmpty();
    }
}
