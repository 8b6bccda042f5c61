// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import static io.tidemark.engine.replication.ReplicaFixture.FAR;
import static io.tidemark.engine.replication.ReplicaFixture.OWNER;
import static io.tidemark.engine.replication.ReplicaFixture.assigned;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.replication.WriteAccess.Mode;
import io.tidemark.record.ArrivalStamp;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ArrivalTimeTest {
    private final ReplicaFixture node = ReplicaFixture.overEmptyLog();

    ArrivalTimeTest() {
        node.replica.onWallClock(50_000);
    }

    @Test
    void timesDoNotFollowAClockThatStepsBack() {
        node.assign(assigned().mode(Mode.PRODUCE));
        assertThat(produce()).isEqualTo(ArrivalStamp.of(50_000, ArrivalStamp.EXACT));
        node.replica.onWallClock(49_900);
        assertThat(produce()).isEqualTo(ArrivalStamp.of(50_000, ArrivalStamp.EXACT));
        node.replica.onWallClock(10_000);
        assertThat(produce()).isEqualTo(ArrivalStamp.of(50_000, 0));
    }

    @Test
    void completenessWaitsForEveryInSyncReplicaToAdoptTheFloor() {
        node.assign(assigned().mode(Mode.PRODUCE));
        assertThat(read().completeUntilMs()).isZero();
        assertThat(node.fetch(node.fetchOf(3, 0).waiting()))
                .as("the floor is sent at once")
                .hasSize(1);
        node.fetch(node.fetchOf(2, 0).floor(49_999));
        assertThat(read().completeUntilMs()).isZero();
        node.fetch(node.fetchOf(3, 0).floor(49_999));
        assertThat(read().completeUntilMs()).isEqualTo(49_999);
    }

    @Test
    void completenessWaitsForEarlierAppendsToCommit() {
        node.assign(assigned().isr(1, 2).mode(Mode.PRODUCE));
        node.write(1);
        node.replica.onWallClock(60_000);
        read();
        node.fetch(node.fetchOf(2, 0).floor(59_999));
        assertThat(read().completeUntilMs()).isZero();
        node.fetch(node.fetchOf(2, 1).floor(59_999));
        assertThat(read().completeUntilMs()).isEqualTo(59_999);
    }

    @Test
    void aSuccessorWithASlowClockStaysAboveTheFloor() {
        node.assign(assigned().leader(2).mode(Mode.PRODUCE));
        List<Effect> effects = node.reply(
                new FetchReply(1, null, 1, 0, 0, 0, null, List.of(), ByteBuffer.allocate(0), List.of(), 52_000));
        assertThat(((Effect.SendFetch) effects.get(0)).arrivalFloorMs()).isEqualTo(52_000);
        node.assign(assigned().epochs(2, 2).mode(Mode.PRODUCE));
        assertThat(ArrivalStamp.timeMs(produce())).isEqualTo(52_001);
    }

    @Test
    void aMirrorIsOnlyAsCompleteAsItsSourceReported() {
        node.assign(assigned().isr(1).minIsr(1).mode(Mode.IMPORT));
        assertThat(read().completeUntilMs()).isZero();
        node.importing(new ImportInput.Append(
                1, OWNER, OptionalInt.empty(), OptionalLong.of(0), List.of(), 0, 30_000, 0, FAR, 0));
        assertThat(read().completeUntilMs()).isEqualTo(30_000);
        node.assign(assigned().epochs(2, 2).isr(1).minIsr(1).mode(Mode.PROMOTING));
        assertThat(read().arrivalFloorMs()).isEqualTo(30_000);
    }

    private long produce() {
        return ((Effect.AppendBatch) node.produce(1, Batches.ofRecords(1), -1).get(0)).stamp();
    }

    private Effect.ServeFetch read() {
        return (Effect.ServeFetch) node.fetch(new FetchInput.Consumer(
                        9, 0, 1_000, 1, OptionalInt.empty(), 0, List.of(), true, OptionalInt.empty()))
                .get(0);
    }
}
