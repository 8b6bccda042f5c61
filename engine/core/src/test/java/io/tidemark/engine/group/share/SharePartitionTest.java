// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group.share;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_RECORD_STATE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_REQUEST;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_ACCEPT;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_REJECT;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_RELEASE;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_RENEW;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_UNSEEN;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_UNSPECIFIED;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ShareAcknowledgeType;
import io.tidemark.v1.ShareAcknowledgement;
import io.tidemark.v1.ShareEpochStart;
import io.tidemark.v1.ShareState;
import io.tidemark.v1.SkippedOffsets;
import io.tidemark.wire.ShareStates;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SharePartitionTest {
    private static final ShareSettings.DeadLetterTopic DEAD_LETTERS =
            new ShareSettings.DeadLetterTopic("dlq.t", false, List.of(), false);
    private static final int LOCK_MS = 1_000;

    private final List<ReadBatch> log = new ArrayList<>();
    private ShareSettings settings = settings(5, 2_000, null);
    private SharePartition partition = new SharePartition(0, ShareStates.EMPTY, history(0, 1_000_000, 0, 0));
    private long nowMs;

    static ShareSettings settings(
            int deliveryLimit, int maxLocks, ShareSettings.@Nullable DeadLetterTopic deadLetters) {
        return new ShareSettings(
                ShareSettings.Start.EARLIEST, false, LOCK_MS, deliveryLimit, maxLocks, true, 5_000, deadLetters);
    }

    /** The epochs alternate with their start offsets. */
    static LogHistory history(long startOffset, long endOffset, long... epochs) {
        List<ShareEpochStart> starts = new ArrayList<>();
        for (int i = 0; i < epochs.length; i += 2) {
            starts.add(ShareEpochStart.newBuilder()
                    .setLeaderEpoch((int) epochs[i])
                    .setStartOffset(epochs[i + 1])
                    .build());
        }
        return new LogHistory(startOffset, endOffset, starts, -1, List.of());
    }

    static ShareAcknowledgement range(long first, long end, ShareAcknowledgeType type) {
        return ShareAcknowledgement.newBuilder()
                .setFirstOffset(first)
                .setEndOffset(end)
                .setType(type)
                .build();
    }

    /** A negative size appends a batch without records. */
    private void append(int... sizes) {
        for (int size : sizes) {
            long base = log.isEmpty() ? 0 : log.get(log.size() - 1).endOffset();
            log.add(new ReadBatch(base, base + Math.abs(size), -1, size > 0));
        }
    }

    /** As "first-last#count", separated by spaces. */
    private String acquire(String member, int maxRecords, boolean isExact) {
        long offset = partition.nextOffset(settings, ShareStates.WINDOW_MAX);
        List<ReadBatch> read = log.stream()
                .filter(batch -> offset >= 0 && batch.endOffset() > offset)
                .toList();
        return partition
                .acquire(new Claim(member, maxRecords, isExact, ShareStates.WINDOW_MAX), offset, read, settings, nowMs)
                .stream()
                .map(range ->
                        range.getFirstOffset() + "-" + (range.getEndOffset() - 1) + "#" + range.getDeliveryCount())
                .collect(Collectors.joining(" "));
    }

    private String acquire(String member) {
        return acquire(member, 500, false);
    }

    private ErrorCode acknowledge(String member, ShareAcknowledgement... ranges) {
        SharePartition.Refused refused = partition.acknowledge(member, List.of(ranges), settings, nowMs);
        return refused == null ? ERROR_CODE_UNSPECIFIED : refused.error();
    }

    private void accept(String member, long first, long end) {
        assertThat(acknowledge(member, range(first, end, SHARE_ACKNOWLEDGE_TYPE_ACCEPT)))
                .isEqualTo(ERROR_CODE_UNSPECIFIED);
    }

    private void failOver(LogHistory next) {
        assertThat(ShareStates.problem(partition.startOffset(), partition.state()))
                .isNull();
        partition = new SharePartition(partition.startOffset(), partition.state(), next);
    }

    private void failOver() {
        failOver(history(0, 1_000_000, 0, 0));
    }

    @Test
    void aFetchCompletesItsLastBatchUnlessItsLimitIsExact() {
        append(10, 10, 10);
        assertThat(acquire("a", 11, false)).isEqualTo("0-19#1");
        assertThat(acquire("b", 3, true)).isEqualTo("20-22#1");
        assertThat(acquire("c", 1, false)).isEqualTo("23-29#1");
        assertThat(acquire("d")).isEmpty();
    }

    @Test
    void theWindowHoldsTheLockLimitAndOneBatchButNeverMoreThanItsMaximum() {
        settings = settings(5, 100, null);
        append(60, 60, 30_000);
        assertThat(acquire("a")).isEqualTo("0-119#1");
        accept("a", 1, 120);
        assertThat(acquire("a")).isEmpty();
        accept("a", 0, 1);
        assertThat(acquire("a")).isEqualTo("120-10119#1");
        assertThat(partition.sizeBytes()).isPositive();
        accept("a", 120, 10_120);
        partition.shrink();
        assertThat(partition.sizeBytes()).isZero();
    }

    @Test
    void withoutMemoryTheSmallestWindowStillAdvances() {
        assertThat(partition.windowMax(bytes -> false)).isEqualTo(Window.MIN_SLOTS);
        assertThat(partition.windowMax(bytes -> bytes <= 4_000)).isEqualTo(256);
        assertThat(partition.windowMax(bytes -> true)).isEqualTo(ShareStates.WINDOW_MAX);
    }

    @Test
    void acknowledgementsApplyTogetherOrNotAtAll() {
        append(5, 5);
        acquire("a", 5, false);
        acquire("b", 5, false);
        ShareAcknowledgement own = range(0, 5, SHARE_ACKNOWLEDGE_TYPE_ACCEPT);
        assertThat(acknowledge("a", own, range(5, 6, SHARE_ACKNOWLEDGE_TYPE_ACCEPT)))
                .isEqualTo(ERROR_CODE_INVALID_RECORD_STATE);
        assertThat(acknowledge("a", own, range(10, Long.MAX_VALUE, SHARE_ACKNOWLEDGE_TYPE_ACCEPT)))
                .isEqualTo(ERROR_CODE_INVALID_REQUEST);
        assertThat(acknowledge("a", own, own)).isEqualTo(ERROR_CODE_INVALID_REQUEST);
        assertThat(acknowledge("a", range(-1, 1, SHARE_ACKNOWLEDGE_TYPE_ACCEPT)))
                .isEqualTo(ERROR_CODE_INVALID_REQUEST);
        assertThat(acknowledge("a", range(0, 1, SHARE_ACKNOWLEDGE_TYPE_UNSPECIFIED)))
                .isEqualTo(ERROR_CODE_INVALID_REQUEST);
        assertThat(partition.acquiredCount()).isEqualTo(10);
    }

    @Test
    void aRenewalRestartsTheLockAndStoresNothing() {
        append(2);
        acquire("a");
        long version = partition.version();
        nowMs = LOCK_MS - 1;
        assertThat(acknowledge("a", range(0, 1, SHARE_ACKNOWLEDGE_TYPE_RENEW))).isEqualTo(ERROR_CODE_UNSPECIFIED);
        assertThat(partition.version()).isEqualTo(version);
        partition.expireLocks(settings, LOCK_MS);
        assertThat(acquire("b")).isEqualTo("1-1#2");
        settings = new ShareSettings(settings.start(), false, LOCK_MS, 5, 2_000, false, 5_000, null);
        assertThat(acknowledge("a", range(0, 1, SHARE_ACKNOWLEDGE_TYPE_RENEW)))
                .isEqualTo(ERROR_CODE_INVALID_RECORD_STATE);
    }

    /** KAFKA-19954. */
    @Test
    void aStateThatStartsInsideABatchIsLoadedWithoutOverlaps() {
        append(10, 10);
        acquire("a");
        accept("a", 0, 4);
        accept("a", 8, 13);
        failOver();
        assertThat(acquire("b")).isEqualTo("4-7#1 13-19#1");
    }

    /** KAFKA-18494. */
    @Test
    void theRecordsBetweenStoredRangesAreDeliveredAgain() {
        append(5, 5, 5, 5);
        acquire("a");
        accept("a", 5, 10);
        acknowledge("a", range(15, 20, SHARE_ACKNOWLEDGE_TYPE_RELEASE));
        failOver();
        assertThat(acknowledge("a", range(0, 5, SHARE_ACKNOWLEDGE_TYPE_ACCEPT)))
                .isEqualTo(ERROR_CODE_INVALID_RECORD_STATE);
        assertThat(acquire("b")).isEqualTo("0-4#1 10-14#1 15-19#2");
    }

    /** KAFKA-19953. */
    @Test
    void closingASessionReleasesItsRecordsOnBothSidesOfAnotherMembers() {
        append(9);
        acquire("a", 3, true);
        acquire("b", 3, true);
        acquire("a", 3, true);
        partition.releaseAll("a", settings);
        assertThat(acquire("c")).isEqualTo("0-2#2 6-8#2");
    }

    /** KAFKA-19476. An acknowledgement does not wait for its write to take effect, so nothing is left for the lock to undo. */
    @Test
    void aLockExpiresEitherBeforeAnAcknowledgementOrNotAtAll() {
        append(3);
        acquire("a");
        nowMs = LOCK_MS - 1;
        accept("a", 1, 2);
        nowMs = LOCK_MS;
        assertThat(acknowledge("a", range(2, 3, SHARE_ACKNOWLEDGE_TYPE_ACCEPT)))
                .isEqualTo(ERROR_CODE_INVALID_RECORD_STATE);
        assertThat(acquire("b")).isEqualTo("0-0#2 2-2#2");
    }

    /** KAFKA-19859. */
    @Test
    void anAcknowledgementAfterRetentionDoesNotMoveTheStartBack() {
        append(10, 10, 10);
        acquire("a", 10, false);
        partition.onLogStart(25);
        assertThat(acknowledge("a", range(0, 10, SHARE_ACKNOWLEDGE_TYPE_RELEASE)))
                .isEqualTo(ERROR_CODE_UNSPECIFIED);
        assertThat(partition.startOffset()).isEqualTo(25);
        assertThat(partition.totals().get(ShareTotals.Kind.LOST_TO_RETENTION)).isEqualTo(15);
        assertThat(acquire("a")).isEqualTo("25-29#1");
    }

    @Test
    void anOffsetGapIsNotLostToRetention() {
        List<SkippedOffsets> gap = List.of(SkippedOffsets.newBuilder()
                .setStartOffset(10)
                .setEndOffset(1_010)
                .build());
        partition = new SharePartition(
                4,
                ShareStates.EMPTY,
                new LogHistory(500, 1_020, history(500, 1_020, 0, 0).epochs(), -1, gap));
        assertThat(partition.totals().get(ShareTotals.Kind.LOST_TO_RETENTION)).isEqualTo(6);

        partition.onLogStart(1_010);
        assertThat(partition.startOffset()).isEqualTo(1_010);
        assertThat(partition.totals().get(ShareTotals.Kind.LOST_TO_RETENTION)).isEqualTo(6);

        partition.onLogStart(1_012);
        assertThat(partition.totals().get(ShareTotals.Kind.LOST_TO_RETENTION)).isEqualTo(8);
    }

    /** KAFKA-17351. */
    @Test
    void aReleasedBatchThatCompactionRemovesIsFinished() {
        append(5, 5, 5);
        acquire("a");
        partition.releaseAll("a", settings);
        log.set(1, new ReadBatch(5, 10, -1, false));
        log.remove(0);
        assertThat(acquire("a")).isEqualTo("10-14#2");
        assertThat(partition.startOffset()).isEqualTo(10);
    }

    @Test
    void aGapOfAnyLengthIsCrossedOnceTheRecordsBeforeItAreFinished() {
        append(1, -900_000, 1, -1);
        assertThat(acquire("a")).isEqualTo("0-0#1");
        accept("a", 0, 1);
        assertThat(acquire("a")).isEqualTo("900001-900001#1");
        accept("a", 900_001, 900_002);
        assertThat(partition.startOffset()).isEqualTo(900_003);
    }

    @Test
    void aRecordThatIsNeverAcknowledgedDelaysThoseBehindAGapOnlyUntilItIsExhausted() {
        append(1, -900_000, 1);
        for (int count = 1; count <= 5; count++) {
            assertThat(acquire("a")).isEqualTo("0-0#" + count);
            assertThat(acquire("b")).isEmpty();
            partition.expireLocks(settings, Long.MAX_VALUE - 1);
        }
        assertThat(acquire("b")).isEqualTo("900001-900001#1");
    }

    /** KAFKA-19972. */
    @Test
    void aConsumerThatCrashesOnARecordExhaustsIt() {
        append(1);
        for (int count = 1; count <= 5; count++) {
            assertThat(acquire("a")).isEqualTo("0-0#" + count);
            partition.releaseAll("a", settings);
            failOver();
        }
        assertThat(partition.startOffset()).isEqualTo(1);
    }

    /** KAFKA-17541. */
    @Test
    void onePoisonRecordDoesNotExhaustItsBatch() {
        append(100);
        for (String held = acquire("a"); !held.isEmpty(); held = acquire("a")) {
            if (acknowledge("a", range(37, 38, SHARE_ACKNOWLEDGE_TYPE_RENEW)) != ERROR_CODE_UNSPECIFIED
                    || partition.startOffset() > 37) {
                LongStream.range(0, 100)
                        .forEach(offset -> acknowledge("a", range(offset, offset + 1, SHARE_ACKNOWLEDGE_TYPE_ACCEPT)));
            }
            partition.releaseAll("a", settings);
        }
        assertThat(partition.totals().get(ShareTotals.Kind.EXHAUSTED)).isEqualTo(1);
        assertThat(partition.totals().get(ShareTotals.Kind.ACCEPTED)).isEqualTo(99);
    }

    /** KAFKA-20672. */
    @Test
    void aRecordAwaitsItsDeadLetterThroughAFailoverAndRetention() {
        settings = settings(2, 2_000, DEAD_LETTERS);
        append(2, 1, 10);
        acquire("a", 2, false);
        acknowledge("a", range(0, 1, SHARE_ACKNOWLEDGE_TYPE_REJECT), range(1, 2, SHARE_ACKNOWLEDGE_TYPE_RELEASE));
        acquire("a", 1, true);
        partition.releaseAll("a", settings);
        failOver(history(3, 13, 0, 3));
        assertThat(partition.state().getRangesList())
                .extracting(range -> range.getState() + " " + range.getDeliveryCount())
                .containsExactly("SHARE_RECORD_STATE_REJECTED 1", "SHARE_RECORD_STATE_EXHAUSTED 2");
        partition.onDeadLetterDone(1);
        assertThat(partition.startOffset()).isZero();
        partition.onDeadLetterDone(0);
        assertThat(acquire("a")).isEqualTo("3-12#1");
    }

    static Stream<Object[]> truncations() {
        return Stream.of(
                new Object[] {history(0, 30, 1, 0, 3, 5, 4, 10), 10},
                new Object[] {history(0, 30, 1, 0, 3, 5, 4, 7), 7},
                // The new leader has more of epoch 1 than the old one, and nothing of epoch 3.
                new Object[] {history(0, 30, 1, 0, 4, 8), 5},
                new Object[] {history(0, 30, 1, 0, 2, 3, 4, 20), 3},
                new Object[] {history(0, 30, 0, 0, 4, 20), 0},
                new Object[] {history(0, 2, 1, 0, 4, 2), 2},
                new Object[] {history(6, 30, 3, 6, 4, 12), 10},
                new Object[] {history(12, 30, 4, 12), 12});
    }

    @ParameterizedTest
    @MethodSource("truncations")
    void recordsThatReplaceTruncatedOnesAreNotFinished(LogHistory next, long expectedStart) {
        partition = new SharePartition(0, ShareStates.EMPTY, history(0, 10, 1, 0, 3, 5));
        append(5, 5);
        acquire("a");
        accept("a", 0, 10);
        failOver(next);
        assertThat(partition.startOffset()).isEqualTo(expectedStart);
    }

    @Test
    void anUnseenRecordUsesNoDeliveryEvenIfTheOtherVerdictsAreRefused() {
        append(4);
        acquire("a", 2, true);
        acquire("b", 2, true);

        assertThat(acknowledge(
                        "a", range(0, 1, SHARE_ACKNOWLEDGE_TYPE_UNSEEN), range(2, 3, SHARE_ACKNOWLEDGE_TYPE_ACCEPT)))
                .isEqualTo(ErrorCode.ERROR_CODE_INVALID_RECORD_STATE);
        assertThat(acquire("c")).isEqualTo("0-0#1");
        assertThat(acknowledge("a", range(0, Long.MAX_VALUE, SHARE_ACKNOWLEDGE_TYPE_UNSEEN)))
                .isEqualTo(ERROR_CODE_UNSPECIFIED);
        assertThat(acquire("c")).as("only the member's own records").isEqualTo("1-1#1");
    }

    @Test
    void aTruncationClipsTheRangesAndAStartAtTheLogEnd() {
        partition = new SharePartition(4, ShareStates.EMPTY, history(0, 4, 1, 0));
        assertThat(partition.version()).as("the epochs must be stored").isPositive();
        ShareState atTheEnd = partition.state();
        append(4, 6);
        acquire("a");
        accept("a", 5, 10);
        failOver(history(0, 20, 1, 0, 2, 7));
        assertThat(acquire("a")).isEqualTo("4-4#1 7-9#1");
        assertThat(new SharePartition(4, atTheEnd, history(0, 20, 1, 0, 2, 1)).startOffset())
                .isEqualTo(1);
    }

    @Test
    void recordsOfALeadersNextEpochAreNotTakenForTruncated() {
        partition = new SharePartition(0, ShareStates.EMPTY, history(0, 5, 1, 0));
        partition.onNextEpoch(history(0, 5, 1, 0, 2, 5));
        append(5, 5);
        acquire("a");
        accept("a", 0, 10);
        failOver(history(0, 10, 1, 0, 2, 5, 3, 10));
        assertThat(partition.startOffset()).isEqualTo(10);
        assertThat(partition.version()).isZero();
    }
}
