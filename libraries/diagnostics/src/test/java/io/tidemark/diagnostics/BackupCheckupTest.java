// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.client.admin.ErasureProof;
import io.tidemark.v1.BackupLocation;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.DescribeBackupsResponse;
import io.tidemark.v1.MirrorReceipt;
import io.tidemark.v1.RestoreDrillResult;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicState;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackupCheckupTest {
    private static final TopicDescription ORDERS = TopicDescription.newBuilder()
            .setName("orders")
            .setTopicId(ByteString.copyFromUtf8("id"))
            .build();

    private static BackupStatus.Builder until(long timeMs) {
        return BackupStatus.newBuilder().setTopicId(ORDERS.getTopicId()).setRestorableUntilMs(timeMs);
    }

    private static Stream<FindingCode> codes(BackupStatus.Builder status) {
        DescribeBackupsResponse backups = DescribeBackupsResponse.newBuilder()
                .setSupported(true)
                .setWallTimeMs(10_000)
                .addStatuses(status)
                .build();
        return new BackupCheckup(backups, Duration.ofSeconds(1))
                .run(ORDERS).stream().map(Finding::code);
    }

    @Test
    void aBackupIsRecentUpToTheMaximumAge() {
        assertThat(codes(until(9_000))).containsExactly(FindingCode.TOPIC_BACKED_UP);
        assertThat(codes(until(8_999))).containsExactly(FindingCode.TOPIC_NO_RECENT_BACKUP);
    }

    @Test
    void aBackupThatEndsInTheFutureIsNotKnownToBeRecent() {
        assertThat(codes(until(15_000))).containsExactly(FindingCode.TOPIC_BACKED_UP);
        assertThat(codes(until(15_001))).containsExactly(FindingCode.TOPIC_NO_RECENT_BACKUP);
    }

    @Test
    void anErasureThatIsPendingForMoreThanTwoDaysIsReported() {
        long nowMs = 10_000 + Duration.ofDays(2).toMillis();
        List<ErasureProof.Erasure> erasures = List.of(
                new ErasureProof.Erasure("a", "clean", 1, 9_999, "", "", true, List.of()),
                new ErasureProof.Erasure("a", "late", 1, 9_999, "", "", false, List.of()),
                new ErasureProof.Erasure("b", "recent", 1, 10_000, "", "", false, List.of()));

        assertThat(ErasureCheckup.run(erasures, List.of(), nowMs))
                .extracting(Finding::resource)
                .containsExactly(Resource.topic("late"));
        assertThat(ErasureCheckup.run(erasures, List.of("recent"), nowMs)).isEmpty();
    }

    @Test
    void everyCopyThatLacksARetractionIsReported() {
        FindingCode lacks = FindingCode.TOPIC_COPY_LACKS_RETRACTION;
        BackupLocation.Builder older = BackupLocation.newBuilder().setRestorableUntilMs(9_100);
        MirrorReceipt.Builder mirror = MirrorReceipt.newBuilder().setTimeMs(9_900);

        assertThat(codes(until(9_499).setRetractedMs(9_500))).contains(lacks);
        assertThat(codes(until(9_500).setRetractedMs(9_500))).doesNotContain(lacks);
        assertThat(codes(until(9_900).setRetractedMs(9_500).addOtherLocations(older)))
                .contains(lacks);
        assertThat(codes(until(0).setRetractedMs(9_500))).doesNotContain(lacks);
        assertThat(codes(until(9_900).setRetractedMs(9_500).setShowingMirror(mirror)))
                .contains(lacks);
        assertThat(codes(until(9_900).setShowingMirror(mirror))).doesNotContain(lacks);
    }

    @Test
    void aRecentBackupNeedsRecentGroupOffsets() {
        assertThat(lacksGroups(9_000, 9_000)).isFalse();
        assertThat(lacksGroups(9_000, 8_999)).isTrue();
        assertThat(lacksGroups(9_000, 0)).isTrue();
        assertThat(lacksGroups(0, 0)).isFalse();
    }

    @Test
    void aCallerThatCannotSeeTheGroupOffsetsGetsNoApproval() {
        DescribeBackupsResponse backups = DescribeBackupsResponse.newBuilder()
                .setSupported(true)
                .setWallTimeMs(10_000)
                .addStatuses(until(9_000))
                .build();

        assertThat(new BackupCheckup(backups, Duration.ofSeconds(1)).hiddenGroups(ORDERS))
                .map(Finding::code)
                .contains(FindingCode.TOPIC_BACKUP_LACKS_GROUPS);
    }

    @Test
    void groupOffsetsCountOnlyInARepositoryThatHasTheTopic() {
        ByteString east = ByteString.copyFromUtf8("east");
        ByteString west = ByteString.copyFromUtf8("west");
        BackupLocation.Builder alsoEast = BackupLocation.newBuilder().setLocationId(east);
        BackupStatus.Builder topic = until(9_000).setLocationId(east);
        BackupStatus.Builder groups = until(9_500).setLocationId(west);

        assertThat(lacksGroups(topic, groups)).isTrue();
        assertThat(lacksGroups(topic, groups.clone().addOtherLocations(alsoEast.setRestorableUntilMs(8_999))))
                .isTrue();
        assertThat(lacksGroups(topic, groups.clone().addOtherLocations(alsoEast.setRestorableUntilMs(9_000))))
                .isFalse();
    }

    @Test
    void aLocationThatWasNeverReportedOrIsForgottenRaisesNoAlarm() {
        BackupStatus.Builder groups = until(9_500).setLocationId(ByteString.copyFromUtf8("west"));
        assertThat(lacksGroups(until(9_000), groups)).isFalse();

        for (int i = 0; i < 7; i++) {
            groups.addOtherLocationsBuilder().setLocationId(ByteString.copyFromUtf8("team-" + i));
        }

        assertThat(lacksGroups(until(9_000).setLocationId(ByteString.copyFromUtf8("east")), groups))
                .isFalse();
    }

    private static boolean lacksGroups(long topicUntilMs, long groupsUntilMs) {
        return lacksGroups(until(topicUntilMs), until(groupsUntilMs));
    }

    private static boolean lacksGroups(BackupStatus.Builder topic, BackupStatus.Builder groups) {
        TopicDescription offsets = TopicDescription.newBuilder()
                .setName(BackupCheckup.GROUP_OFFSETS)
                .setTopicId(ByteString.copyFromUtf8("offsets"))
                .build();
        DescribeBackupsResponse backups = DescribeBackupsResponse.newBuilder()
                .setSupported(true)
                .setWallTimeMs(10_000)
                .addStatuses(topic)
                .addStatuses(groups.setTopicId(offsets.getTopicId()))
                .build();
        return new BackupCheckup(backups, Duration.ofSeconds(1))
                .groups(ORDERS, offsets)
                .isPresent();
    }

    @Test
    void theBackupOfAnotherTopicIdDoesNotCount() {
        assertThat(codes(until(9_000).setTopicId(ByteString.copyFromUtf8("old"))))
                .containsExactly(FindingCode.TOPIC_NO_RECENT_BACKUP);
    }

    @Test
    void problemsAreWarningsSoTheExitCodeStaysZero() {
        assertThat(codes(until(0).setDrill(RestoreDrillResult.getDefaultInstance())))
                .containsExactly(FindingCode.TOPIC_NO_RECENT_BACKUP, FindingCode.TOPIC_RESTORE_DRILL_FAILED)
                .allMatch(code -> code.severity() == Severity.WARNING);
    }

    @Test
    void anUnfinishedRestoreAndAForgottenHoldAreReported() {
        BackupCheckup checkup = new BackupCheckup(
                DescribeBackupsResponse.newBuilder().setSupported(true).build(), Duration.ZERO);
        TopicDescription.Builder topic = ORDERS.toBuilder();
        topic.getStatusBuilder().setCleanupHeld(true);
        assertThat(checkup.run(topic.build())).extracting(Finding::code).contains(FindingCode.TOPIC_CLEANUP_HELD);
        topic.getStatusBuilder().setState(TopicState.TOPIC_STATE_RESTORING);
        assertThat(checkup.run(topic.build()))
                .extracting(Finding::code)
                .containsExactly(FindingCode.TOPIC_RESTORE_UNFINISHED);
    }

    @Test
    void aClusterThatCannotRecordBackupsHasNoFindings() {
        assertThat(new BackupCheckup(DescribeBackupsResponse.getDefaultInstance(), Duration.ZERO).run(ORDERS))
                .isEmpty();
    }
}
