// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import static io.tidemark.engine.replication.ReplicaFixture.FAR;
import static io.tidemark.engine.replication.ReplicaFixture.OWNER;
import static io.tidemark.engine.replication.ReplicaFixture.assigned;
import static io.tidemark.engine.replication.ReplicaFixture.rejected;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.replication.WriteAccess.Mode;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.StampedBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class LeaderImportsTest {
    private final ReplicaFixture node = ReplicaFixture.overEmptyLog();

    LeaderImportsTest() {
        node.assign(assigned().mode(Mode.IMPORT));
    }

    @Test
    void anImportGetsTheLocalEpochAndCompletesWhenCommitted() {
        Effect.AppendBatch append =
                (Effect.AppendBatch) send(1, Batches.stored(0, 3, 77), 500).get(0);
        assertThat(RecordBatch.leaderEpoch(append.batch())).isEqualTo(1);
        assertThat(append.stamp()).isEqualTo(ArrivalStamp.of(500, ArrivalStamp.EXACT | ArrivalStamp.IMPORTED));
        assertThat(node.appended(3)).isEmpty();
        assertThat(node.fetch(node.fetchOf(2, 3).waiting())).isEmpty();
        assertThat(node.fetch(node.fetchOf(3, 3))).contains(completed(1, 3, 0));
    }

    @Test
    void aRepeatedImportWritesNothingAndReturnsTheEnd() {
        send(1, Batches.stored(0, 3, 0), 500);
        node.appended(3);
        assertThat(send(2, Batches.stored(0, 3, 0), 500))
                .containsExactly(rejected(2, ReplicaError.UNEXPECTED_LOG_END, false, 1, 1, 0, 3));
    }

    @Test
    void anOvertakingImportWaitsForItsPredecessorButNotForever() {
        assertThat(send(2, Batches.stored(3, 1, 0), 500)).isEmpty();
        assertThat(send(3, Batches.stored(9, 1, 0), 500)).isEmpty();
        assertThat(send(1, Batches.stored(0, 3, 0), 500))
                .extracting(effect -> ((Effect.AppendBatch) effect).baseOffset())
                .containsExactly(0L, 3L);
        node.appended(4);
        assertThat(node.tick(100)).containsExactly(rejected(3, ReplicaError.UNEXPECTED_LOG_END, false, 1, 1, 0, 4));
    }

    @Test
    void aDecreasingTimeIsRaisedAndMarkedApproximate() {
        send(1, Batches.stored(0, 1, 0), 500);
        assertThat(((Effect.AppendBatch) send(2, Batches.stored(1, 1, 0), 400).get(0)).stamp())
                .isEqualTo(ArrivalStamp.of(500, ArrivalStamp.IMPORTED));
    }

    @Test
    void aRetryAfterAFullDiskKeepsItsTimes() {
        List<Effect> first = send(1, Batches.stored(0, 1, 0), 500);
        send(2, Batches.stored(1, 1, 0), 900);
        assertThat(node.refused(0)).hasSize(2).contains(rejected(1, ReplicaError.DISK_FULL, true, 1, 1, 0, 0));
        assertThat(send(3, Batches.stored(0, 1, 0), 500)).isEqualTo(first);
    }

    @Test
    void aLogStartIsConfirmedOnceEveryInSyncReplicaHasIt() {
        send(1, Batches.stored(0, 3, 0), 500);
        node.appended(3);
        node.importing(
                new ImportInput.Append(2, OWNER, OptionalInt.empty(), OptionalLong.of(3), List.of(), 2, 0, 0, FAR, 0));
        node.fetch(node.fetchOf(2, 3));
        assertThat(node.fetch(node.fetchOf(3, 3)))
                .contains(new Effect.TrimLog(2))
                .doesNotContain(completed(2, 3, 2));
        node.fetch(node.fetchOf(2, 3).knows(3, 2));
        assertThat(node.fetch(node.fetchOf(3, 3).knows(3, 2))).contains(completed(2, 3, 2));
    }

    @Test
    void onlyTheOwnerChangesTheLog() {
        assertThat(node.importing(new ImportInput.Append(
                        1, "other", OptionalInt.empty(), OptionalLong.of(0), List.of(), 0, 0, 0, FAR, 0)))
                .containsExactly(rejected(1, ReplicaError.IMPORT_FENCED, false, 1, 1, 0, 0));
        assertThat(node.produce(2, Batches.ofRecords(1), 1))
                .containsExactly(rejected(2, ReplicaError.TOPIC_NOT_WRITABLE, false, 1, 1, 0, 0));
        assertThat(node.delete(3, 0)).containsExactly(rejected(3, ReplicaError.TOPIC_NOT_WRITABLE, false, 1, 1, 0, 0));
    }

    @Test
    void aStateChangeEndsWaitingImportsAndFencesNewOnes() {
        send(1, Batches.stored(0, 3, 0), 500);
        node.appended(3);
        assertThat(node.assign(assigned().epochs(2, 2).mode(Mode.SEALED)))
                .contains(rejected(1, ReplicaError.NOT_LEADER_OR_FOLLOWER, true, 1, 2, 0, 3));
        assertThat(send(2, Batches.stored(3, 1, 0), 500))
                .containsExactly(rejected(2, ReplicaError.IMPORT_FENCED, false, 1, 2, 0, 3));
    }

    @Test
    void theEndIsSealedWhenAtLeastTheMinimumHasFetchedInTheNewEpoch() {
        node.assign(assigned().epochs(2, 2).isr(1, 2).minIsr(3).mode(Mode.SEALED));
        assertThat(node.importing(new ImportInput.SealedEnd(1, OptionalInt.of(2), FAR)))
                .isEmpty();
        assertThat(node.fetch(node.fetchOf(2, 0).current(2).waiting())).isEmpty();
        node.assign(assigned().epochs(3, 3).mode(Mode.SEALED));
        assertThat(node.importing(new ImportInput.SealedEnd(1, OptionalInt.of(3), FAR)))
                .isEmpty();
        assertThat(node.fetch(node.fetchOf(2, 0).current(3).waiting())).isEmpty();
        assertThat(node.fetch(node.fetchOf(3, 0).current(3).waiting())).containsExactly(completed(1, 0, 0));
    }

    @Test
    void aReadOnlyTopicStillRecognizesTheRetryOfAWrittenBatch() {
        node.assign(assigned().epochs(2, 2).mode(Mode.PRODUCE));
        node.produce(1, Batches.ofProducer(2, 7, 0, 0), -1);
        node.appended(2);
        node.assign(assigned().epochs(3, 3).mode(Mode.SEALED));
        assertThat(node.produce(2, Batches.ofProducer(2, 7, 0, 0), 1))
                .containsExactly(new Effect.CompleteProduce(2, 0, 0, 1, false, true));
    }

    @Test
    void anInSyncFollowerKeepsItsLogWhenExpiredTombstonesAreImported() {
        ReplicaFixture follower = ReplicaFixture.over(ReplicaFixture.log(0, 5, 5, 1, 0));
        follower.assign(assigned().leader(2).mode(Mode.IMPORT));
        FetchReply reply = new FetchReply(
                1,
                null,
                1,
                5,
                0,
                9,
                null,
                List.of(),
                CompactedBatches.placeholder(5, 9, 1, true),
                List.of(ArrivalStamp.of(1, ArrivalStamp.IMPORTED)),
                0);
        assertThat(follower.reply(reply)).singleElement().isInstanceOf(Effect.AppendBatch.class);
    }

    private List<Effect> send(long token, ByteBuffer batch, long arrivalMs) {
        return node.importing(new ImportInput.Append(
                token,
                OWNER,
                OptionalInt.empty(),
                OptionalLong.of(RecordBatch.baseOffset(batch)),
                List.of(new StampedBatch(batch, ArrivalStamp.of(arrivalMs, ArrivalStamp.EXACT))),
                0,
                0,
                100,
                FAR,
                0));
    }

    private static Effect completed(long token, long endOffset, long logStartOffset) {
        return new Effect.CompleteProduce(token, endOffset, logStartOffset, 3, false, false);
    }
}
