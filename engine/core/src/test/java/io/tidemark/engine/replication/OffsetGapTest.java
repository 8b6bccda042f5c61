// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import static io.tidemark.engine.replication.ReplicaFixture.assigned;
import static io.tidemark.engine.replication.ReplicaFixture.log;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.replication.ReplicaFixture.AssignmentBuilder;
import io.tidemark.engine.replication.WriteAccess.Mode;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader whose log was copied up to offset 10, and resumes at 1,000. */
class OffsetGapTest {
    private static final long FORK = 10;
    private static final long RESUME = 1_000;

    private final ReplicaFixture leader = ReplicaFixture.over(log(0, FORK, FORK, 0, 0));

    @Test
    void withholdsItsEndUntilThePlaceholderIsCommitted() {
        assertThat(appends(leader.assign(assigned().resumingAt(Mode.PROMOTING, 0, Long.MAX_VALUE))))
                .isEmpty();
        leader.lease(true);
        assertThat(error(leader.offsets(OffsetInput.Spec.LATEST))).isEqualTo(ReplicaError.OFFSET_NOT_AVAILABLE);
        assertThat(error(fetch(50, 1))).isEqualTo(ReplicaError.OFFSET_NOT_AVAILABLE);

        assertThat(appends(leader.assign(promoted(2)))).containsExactly("10..1000");
        assertThat(error(fetch(50, 2))).isEqualTo(ReplicaError.OFFSET_NOT_AVAILABLE);
        leader.appended(RESUME);
        assertThat(error(leader.offsets(OffsetInput.Spec.LATEST))).isEqualTo(ReplicaError.OFFSET_NOT_AVAILABLE);
        leader.fetch(leader.fetchOf(2, RESUME).epochs(2, 2));
        leader.fetch(leader.fetchOf(3, RESUME).epochs(2, 2));

        assertThat(leader.offsets(OffsetInput.Spec.LATEST)).containsExactly(new Effect.AnswerOffset(77, RESUME, 2));
        assertThat(error(fetch(RESUME + 1, 2))).isEqualTo(ReplicaError.OFFSET_OUT_OF_RANGE);
        assertThat(appends(leader.produce(1, Batches.ofRecords(1), -1))).containsExactly("1000..1001");
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 4, FORK, 500})
    void aLeaderAfterACrashOrAnUncleanElectionAppendsWhatItsLogLacks(long logEnd) {
        ReplicaFixture successor = ReplicaFixture.over(log(0, logEnd, 0, 0, 0));

        assertThat(appends(successor.assign(promoted(5).lastUnclean(5)))).containsExactly(logEnd + "..1000");
    }

    @Test
    void aLeaderThatHasThePlaceholderAppendsNothing() {
        assertThat(appends(ReplicaFixture.over(log(0, RESUME, FORK, 0, 0)).assign(promoted(5))))
                .isEmpty();
    }

    @Test
    void repeatsAPlaceholderThatAFullDiskRefusedAtEachTickAndBeforeAWrite() {
        leader.assign(promoted(1));
        leader.refused(FORK);
        assertThat(appends(leader.tick(1))).containsExactly("10..1000");
        leader.refused(FORK);

        assertThat(appends(leader.produce(1, Batches.ofRecords(1), 1))).containsExactly("10..1000", "1000..1001");
        assertThat(error(leader.refused(FORK))).isEqualTo(ReplicaError.DISK_FULL);

        leader.produce(2, Batches.ofRecords(1), 1);
        assertThat(acknowledged(leader.appended(RESUME + 1))).isEqualTo(RESUME);
    }

    @Test
    void splitsAGapThatOneBatchCannotSpan() {
        assertThat(appends(leader.assign(assigned().resumingAt(Mode.PRODUCE, FORK, 3_000_000_000L))))
                .containsExactly("10..2147483657", "2147483657..3000000000");
    }

    @ParameterizedTest
    @EnumSource(names = {"IMPORT", "SEALED"})
    void aPartitionThatTakesNoWritesKeepsItsEnd(Mode mode) {
        assertThat(appends(leader.assign(assigned().resumingAt(mode, FORK, RESUME))))
                .isEmpty();
    }

    @Test
    void acknowledgesTheRetryOfACopiedBatchWithItsOldOffset() {
        leader.assign(assigned().mode(Mode.PRODUCE));
        leader.produce(1, sequenced(), 1);
        leader.appended(FORK + 1);
        leader.assign(assigned().epochs(2, 2).resumingAt(Mode.PRODUCE, FORK + 1, RESUME));
        leader.appended(RESUME);

        List<Effect> retry = leader.produce(2, sequenced(), 1);

        assertThat(appends(retry)).isEmpty();
        assertThat(acknowledged(retry)).isEqualTo(FORK);
    }

    private static ByteBuffer sequenced() {
        return Batches.ofProducer(1, 7, 0, 0);
    }

    private static AssignmentBuilder promoted(int epoch) {
        return assigned().epochs(epoch, epoch).resumingAt(Mode.PRODUCE, FORK, RESUME);
    }

    private List<Effect> fetch(long offset, int leaderEpoch) {
        return leader.fetch(new FetchInput.Consumer(5, offset, 1_000, 1, OptionalInt.of(leaderEpoch), 0));
    }

    private static List<String> appends(List<Effect> effects) {
        return only(Effect.AppendBatch.class, effects).stream()
                .map(append -> RecordBatch.baseOffset(append.batch()) + ".." + RecordBatch.endOffset(append.batch()))
                .toList();
    }

    private static ReplicaError error(List<Effect> effects) {
        return only(Effect.RejectRequest.class, effects).get(0).error();
    }

    private static long acknowledged(List<Effect> effects) {
        return only(Effect.CompleteProduce.class, effects).get(0).baseOffset();
    }

    private static <T> List<T> only(Class<T> type, List<Effect> effects) {
        return effects.stream().filter(type::isInstance).map(type::cast).toList();
    }
}
