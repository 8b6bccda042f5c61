// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.mirror.source.SourceRead;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.SkippedOffsets;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class CopyLoopTest {
    private final CopyRig rig = new CopyRig(8);
    private final ModelLog source = rig.sources.get(0);
    private final ModelLog target = rig.targets.get(0);

    private void copy(int batches) {
        source.append(batches, 100);
        rig.run(1_000);
    }

    @Test
    void manyPartitionsWithABacklogFitTheMemoryLimit() {
        CopyRig wide = new CopyRig(600);
        wide.sources.forEach(log -> log.append(3, 900));
        wide.run(1_000);
        wide.assertCopied();

        wide.configure(true, 0);
        wide.run(300);
        assertThat(wide.bufferedBytes()).isZero();
    }

    @Test
    void everyPartitionGetsItsCheckpointFromAQuorumThatCannotKeepUp() {
        CopyRig wide = new CopyRig(100);
        wide.throttleCheckpoints(300, 4_000);
        wide.sources.forEach(log -> log.append(1, 10));

        wide.run(240_000);

        wide.assertCopied();
    }

    @Test
    void thousandsOfIdlePartitionsArePolledAtALimitedRate() {
        CopyRig wide = new CopyRig(8_000);

        wide.run(100);
        assertThat(wide.polledPartitions).isBetween(1L, 3_500L);

        wide.run(1_900);
        assertThat(wide.polledPartitions).isBetween(8_000L, 22_500L);
    }

    @Test
    void lostAndLateImportsNeitherSkipNorRepeatABatch() {
        rig.importLoss = 0.3;
        rig.sources.forEach(log -> log.append(100, 300));
        rig.run(20_000);
        rig.assertCopied();
    }

    @Test
    void theLogStartFollowsAnIdleSource() {
        copy(10);
        source.start = 7;
        rig.changeTargetLeader();
        rig.run(1_000);
        assertThat(target.start).isEqualTo(7);

        source.start = 10;
        rig.run(1_000);
        assertThat(target.start).isEqualTo(10);
        assertThat(rig.status().skippedOffsets()).isZero();
    }

    @Test
    void recordsDeletedBeforeTheLinkExistedAreNoGap() {
        source.start = 5;
        copy(10);
        rig.assertCopied();
        assertThat(rig.status().skippedOffsets()).isZero();
    }

    @Test
    void retentionThatOvertakesTheMirrorIsRecordedOnceAndCopyingContinues() {
        copy(10);
        rig.importLoss = 0.5;
        source.epoch++;
        source.start = 25;
        copy(20);
        rig.importLoss = 0;
        rig.changeTargetLeader();
        rig.run(1_000);

        rig.assertCopied();
        assertThat(rig.status().skippedOffsets()).isEqualTo(15);
    }

    @Test
    void anOffsetGapThatRetentionPassesCountsAsNoSkippedRecords() {
        rig.skipped = List.of(
                SkippedOffsets.newBuilder().setStartOffset(12).setEndOffset(22).build());
        rig.configure(false, 0);
        copy(10);
        source.start = 25;
        copy(20);

        rig.assertCopied();
        assertThat(rig.status().skippedOffsets()).isEqualTo(5);
    }

    @ParameterizedTest
    @EnumSource(names = {"DELETED", "RECREATED", "UNAVAILABLE", "UNREADABLE", "RESOLVING"})
    void aCopyWhoseSourceIsGoneCountsAsCompleteButItsRecoveryPointAges(SourceRead.Cause cause) {
        copy(10);
        rig.sourceFailure = cause;
        long goneMs = rig.wallMs();
        rig.run(2_000);
        assertThat(target.completeUntilMs).isLessThanOrEqualTo(goneMs);
        rig.run(10_000);

        assertThat(target.completeUntilMs).isGreaterThan(goneMs + 10_000);
        assertThat(rig.recoveryPointMs()).isGreaterThanOrEqualTo(12_000);
    }

    @Test
    void aCopyWhoseSourceIsFrozenCountsAsComplete() {
        copy(10);
        rig.frozenBroker = rig.sourceLeader;
        long frozenMs = rig.wallMs();
        rig.run(12_000);

        assertThat(target.completeUntilMs).isGreaterThan(frozenMs + 10_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStuckTransactionShowsInTheRecoveryPointAndTheStatus(boolean keepsHistory) {
        copy(10);
        rig.keepsHistory = keepsHistory;
        source.openOffset = source.end;
        source.append(5, 10);
        long openedMs = rig.wallMs();
        rig.run(12_000);

        assertThat(target.end).isEqualTo(source.openOffset);
        assertThat(target.completeUntilMs).isLessThanOrEqualTo(openedMs);
        assertThat(rig.recoveryPointMs()).isGreaterThanOrEqualTo(12_000);
        assertThat(rig.status().message()).contains("open transaction", "offset " + source.openOffset);

        source.openOffset = Long.MAX_VALUE;
        rig.run(1_000);
        rig.assertCopied();
        assertThat(rig.status().message()).isEmpty();
    }

    @Test
    void theCutAppliesBeforeTheFirstTransactionIsImportedAndThenFollowsIt() {
        rig.cutMs = 0;
        rig.keepsHistory = true;
        copy(10);
        rig.quorumDown = true;
        source.append(1, 10);
        RecordBatch.setProducer(source.batches.get(10), 7, (short) 0, 0);
        CommitTimes.stamp(source.batches.get(10), rig.wallMs());

        rig.run(1_000);
        assertThat(target.end).isEqualTo(10);

        rig.quorumDown = false;
        rig.run(10_000);
        assertThat(target.end).isEqualTo(11);
        assertThat(rig.status().transactions()).isEqualTo(CopyStatus.Transactions.BEYOND_CUT);
        assertThat(cutFromOffset()).isEqualTo(10);
        rig.changeTargetLeader();
        rig.run(1_000);
        assertThat(rig.status().transactions()).isEqualTo(CopyStatus.Transactions.BEYOND_CUT);

        rig.cutMs = rig.wallMs() + 1_000;
        rig.run(10_000);
        assertThat(rig.status().transactions()).isEqualTo(CopyStatus.Transactions.VISIBLE);
        assertThat(cutFromOffset()).isEqualTo(11);
        rig.changeTargetLeader();
        rig.run(1_000);
        assertThat(rig.status().transactions()).isEqualTo(CopyStatus.Transactions.VISIBLE);
    }

    @Test
    void theRecoveryPointStaysBeforeATransactionWhoseCommitTimeIsAhead() {
        rig.cutMs = 0;
        rig.confirmsCompleteness = true;
        rig.keepsHistory = true;
        copy(10);
        source.append(1, 10);
        long committedMs = rig.wallMs();
        RecordBatch.setProducer(source.batches.get(10), 7, (short) 0, 0);
        CommitTimes.stamp(source.batches.get(10), committedMs + 30_000);
        rig.run(10_000);
        rig.cutMs = rig.wallMs();
        rig.run(1_000);

        assertThat(rig.status().completeUntilMs()).isBetween(committedMs - 1_000, committedMs + 1_000);
        assertThat(rig.status().message()).contains("clock");

        rig.run(20_000);
        rig.cutMs = rig.wallMs();
        rig.run(1_000);
        assertThat(rig.status().completeUntilMs()).isGreaterThan(committedMs + 20_000);
        assertThat(rig.status().message()).isEmpty();
    }

    @Test
    void aCommitTimeThatIsDaysAheadIsReportedAsMisdated() {
        rig.cutMs = 0;
        rig.keepsHistory = true;
        source.append(1, 10);
        RecordBatch.setProducer(source.batches.get(0), 7, (short) 0, 0);
        CommitTimes.stamp(source.batches.get(0), rig.wallMs() + 2 * CommitTimes.AHEAD_MAX_MS);
        rig.run(1_000);

        assertThat(rig.status().transactions()).isEqualTo(CopyStatus.Transactions.MISDATED);
    }

    private long cutFromOffset() {
        return Objects.requireNonNull(rig.stored(rig.status().partition())).getCutFromOffset();
    }

    @Test
    void aStoppedCopyCountsAsComplete() {
        copy(10);
        source.electUncleanly(5);
        long stoppedMs = rig.wallMs();
        rig.run(5_000);

        assertThat(target.completeUntilMs).isGreaterThan(stoppedMs + 3_000);
    }

    @Test
    void aPausedCopyCountsAsCompleteUntilItIsResumed() {
        copy(10);
        rig.configure(true, 0);
        long pausedMs = rig.wallMs();
        rig.run(5_000);
        assertThat(target.completeUntilMs).isGreaterThan(pausedMs + 3_000);
        assertThat(rig.recoveryPointMs()).isGreaterThanOrEqualTo(5_000);

        rig.sourceFailure = SourceRead.Cause.UNAVAILABLE;
        rig.configure(false, 0);
        long resumedMs = rig.wallMs();
        rig.run(4_000);
        assertThat(target.completeUntilMs).isLessThanOrEqualTo(resumedMs);
    }

    @Test
    void aRecreatedSourceIsNotRead() {
        copy(10);
        rig.sourceFailure = SourceRead.Cause.RECREATED;
        copy(10);
        assertThat(rig.status().state()).isEqualTo(CopyState.SOURCE_RECREATED);
        assertThat(target.live()).hasSize(10);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5, 20})
    void aNewLeaderDetectsATruncatedSourceHoweverFarItHasRegrown(int regrown) {
        copy(10);
        List<ByteBuffer> copied = target.live();
        source.electUncleanly(5);
        rig.changeTargetLeader();
        copy(regrown);
        assertThat(rig.status().state()).isEqualTo(CopyState.SOURCE_TRUNCATED);

        source.start = source.end;
        rig.changeTargetLeader();
        rig.run(1_000);
        assertThat(rig.status().state()).isEqualTo(CopyState.SOURCE_TRUNCATED);
        assertThat(target.live()).isEqualTo(copied);
    }

    private void skipToAnEmptySourceThatThenEndsEarlier() {
        copy(10);
        source.end = 25;
        source.start = 25;
        rig.run(1_000);
        source.endsEarlier = true;
    }

    @Test
    void aDeposedLeaderDoesNotStopACopyThatHasSkippedPastItsLogEnd() {
        skipToAnEmptySourceThatThenEndsEarlier();
        for (int election = 0; election < 2; election++) {
            source.endsEarlier = true;
            rig.run(Divergence.CONFIRMATION_MS / 2);
            assertThat(rig.status().state()).isEqualTo(CopyState.SOURCE_UNAVAILABLE);
            source.endsEarlier = false;
            rig.run(Divergence.CONFIRMATION_MS);
        }

        copy(5);

        rig.assertCopied();
    }

    @Test
    void anUnconfirmedTruncationIsStoredForAFailbackAndAnOutageDoesNotConfirmIt() {
        skipToAnEmptySourceThatThenEndsEarlier();
        rig.run(1_000);
        rig.sourceFailure = SourceRead.Cause.UNAVAILABLE;
        rig.run(2 * Divergence.CONFIRMATION_MS);
        rig.sourceFailure = null;
        rig.run(Divergence.CONFIRMATION_MS / 2);

        assertThat(rig.status().state()).isEqualTo(CopyState.SOURCE_UNAVAILABLE);
        assertThat(Objects.requireNonNull(rig.rows.get(0)).getUnverifiedEndOffset())
                .isEqualTo(25);
    }

    @Test
    void aSourceThatKeepsEndingBelowASkippedRangeStopsTheCopy() {
        skipToAnEmptySourceThatThenEndsEarlier();

        rig.run(3 * Divergence.CONFIRMATION_MS);

        assertThat(rig.status().state()).isEqualTo(CopyState.SOURCE_TRUNCATED);
    }

    @Test
    void aSourceThatEndsBelowCopiedRecordsStopsTheCopyAtOnce() {
        copy(10);
        source.endsEarlier = true;

        rig.run(1_000);

        assertThat(rig.status().state()).isEqualTo(CopyState.SOURCE_TRUNCATED);
    }

    @Test
    void theLagFollowsASourceThatIsTruncatedAboveTheCopiedOffset() {
        source.append(1_000, 430);
        rig.configure(false, 10_000);
        rig.run(1_000);
        assertThat(rig.status().sourceEndOffset()).isEqualTo(1_000);

        source.electUncleanly(200);
        rig.configure(false, 0);
        rig.run(31_000);
        rig.assertCopied();
        assertThat(rig.status().lagRecords()).isZero();
        // Without history, a lower high watermark does not prove that the copy is complete.
        assertThat(rig.recoveryPointMs()).isEqualTo(-1);

        rig.sourceFailure = SourceRead.Cause.UNAVAILABLE;
        rig.changeTargetLeader();
        rig.run(1_000);
        assertThat(rig.status().lagRecords()).isZero();
    }

    @Test
    void onlyANewSourceEpochWaitsForTheQuorum() {
        copy(10);
        rig.quorumDown = true;
        rig.run(31_000);
        copy(5);
        source.epoch++;
        copy(5);
        assertThat(target.end).isEqualTo(15);

        rig.quorumDown = false;
        rig.run(1_000);
        rig.assertCopied();
    }

    @Test
    void moreEpochsThanARowHoldsAreCopied() {
        for (; source.epoch < 300; source.epoch++) {
            source.append(1, 1);
        }
        rig.run(1_000);
        rig.assertCopied();
    }

    @Test
    void anOversizedBatchStopsOnlyItsPartition() {
        copy(3);
        source.append(1, CopyRig.LIMITS.batchMaxBytes());
        rig.sources.get(1).append(2, CopyRig.LIMITS.batchMaxBytes() - 100);
        copy(1);
        assertThat(rig.status().state()).isEqualTo(CopyState.BATCH_REJECTED);
        assertThat(rig.status().message()).contains("offset 3", "exceeds");
        assertThat(rig.targets.get(1).end).isEqualTo(2);

        source.start = 4;
        rig.run(11_000);
        rig.assertCopied();
    }

    @Test
    void everythingBeforeACorruptBatchIsCopied() {
        source.append(5, 10);
        source.batches.get(3).put(RecordBatch.HEADER_BYTES, (byte) 0);
        rig.run(1_000);
        assertThat(rig.status().state()).isEqualTo(CopyState.BATCH_REJECTED);
        assertThat(rig.status().message()).contains("offset 3");
        assertThat(target.end).isEqualTo(3);
    }

    @Test
    void onlyTombstonesThatExpiredAfterTheCopyBeganStopIt() {
        rig.keepsHistory = true;
        source.append(100, 100);
        source.appendExpiredTombstone();
        copy(1);
        rig.assertCopied();

        source.appendExpiredTombstone();
        rig.changeTargetLeader();
        copy(1);
        assertThat(rig.status().state()).isEqualTo(CopyState.TOMBSTONES_EXPIRED);
        assertThat(target.end).isEqualTo(102);
    }

    @Test
    void withoutMarksACompactedGapStopsTheCopyOnlyAfterTheTombstoneRetention() {
        copy(1);
        source.end++;
        copy(1);
        rig.assertCopied();

        rig.configure(true, 0);
        rig.run(CopyRig.TOMBSTONE_RETENTION_MS + 1);
        rig.configure(false, 0);
        source.end++;
        copy(1);
        assertThat(rig.status().state()).isEqualTo(CopyState.TOMBSTONES_EXPIRED);
        assertThat(rig.status().message()).contains("Raise delete.retention.ms on the source topic");
    }

    @Test
    void theRecoveryPointIsNearZeroWhenIdleAndGrowsAcrossALeaderChangeWhileTheLinkIsDown() {
        assertThat(rig.recoveryPointMs()).isEqualTo(-1);
        copy(10);
        rig.run(10_000);
        assertThat(rig.recoveryPointMs()).isBetween(0L, 500L);

        rig.sourceFailure = SourceRead.Cause.UNAVAILABLE;
        rig.run(5_000);
        rig.changeTargetLeader();
        rig.run(5_000);
        assertThat(rig.status().state()).isEqualTo(CopyState.SOURCE_UNAVAILABLE);
        assertThat(rig.recoveryPointMs()).isBetween(10_000L, 10_600L);
        assertThat(rig.status().lagRecords()).isZero();

        target.electUncleanly(4);
        rig.changeTargetLeader();
        rig.run(100);
        assertThat(rig.recoveryPointMs()).isEqualTo(-1);
        assertThat(rig.status().lagRecords()).isEqualTo(6);
    }

    @Test
    void aFrozenSourceLeaderIsReportedAndItsSuccessorIsUsedAtOnce() {
        copy(1);
        rig.frozenBroker = rig.sourceLeader;
        rig.run(6_000);
        assertThat(rig.status().state()).isEqualTo(CopyState.SOURCE_UNAVAILABLE);

        rig.sourceLeader++;
        copy(1);
        rig.assertCopied();
    }

    @Test
    void partitionsShareTheThrottle() {
        rig.sources.forEach(log -> log.append(100, 430));
        rig.configure(false, 10_000);
        rig.run(10_000);

        assertThat(rig.targets.stream().mapToLong(log -> log.end * 500).sum()).isBetween(90_000L, 105_000L);
        assertThat(rig.targets).allMatch(log -> log.end >= 15);
    }

    @Test
    void aLongRoundTripCarriesSeveralFullFetches() {
        rig.roundTripMs = 100;
        rig.sources.forEach(log -> log.append(200, 930));
        rig.run(2_000);

        long bytesPerRoundTrip =
                rig.targets.stream().mapToLong(log -> log.end * 1_000).sum() / 20;
        assertThat(bytesPerRoundTrip).isGreaterThan(3L * CopyRig.LIMITS.batchMaxBytes());
    }
}
