// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transaction;

import static io.tidemark.engine.transaction.CoordinatorDriver.ID;
import static io.tidemark.engine.transaction.CoordinatorDriver.addOn;
import static io.tidemark.engine.transaction.CoordinatorDriver.endOn;
import static io.tidemark.engine.transaction.CoordinatorDriver.grant;
import static io.tidemark.engine.transaction.CoordinatorDriver.partition;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.transaction.CoordinatorDriver.Reply;
import io.tidemark.v1.ProducerEpoch;
import io.tidemark.v1.TransactionMarker;
import java.util.List;
import org.junit.jupiter.api.Test;

class FloorOffsetsTest {
    private static final long NOT_OPEN = -1;

    private final CoordinatorDriver driver = new CoordinatorDriver();
    private final ProducerEpoch producer = driver.start();

    private void add(int partition) {
        driver.call(addOn(1, producer, List.of(partition(partition))));
    }

    private Reply verify(int partition, long endOffset, long openOffset) {
        return driver.send(new TransactionRequest.Verify(ID, producer, partition(partition), endOffset, openOffset));
    }

    private List<Long> floorsOfCommit() {
        driver.sent.clear();
        driver.call(endOn(1, producer, true));
        return driver.sent.stream().map(TransactionMarker::getFloorOffset).toList();
    }

    @Test
    void aLaterLeaderKeepsTheRecordsOfAnEarlierGrant() {
        add(0);
        verify(0, 10, NOT_OPEN);
        add(0);

        Reply again = verify(0, 15, 10);

        assertThat(again.result().getFloorOffset()).isZero();
        assertThat(again.needsLeadership()).isFalse();
        assertThat(floorsOfCommit()).containsExactly(10L);
    }

    @Test
    void recordsOfThePreviousTransactionAreBelowTheFloorAndOnlyTheCurrentCoordinatorMaySaySo() {
        add(0);
        verify(0, 10, NOT_OPEN);
        driver.call(endOn(1, producer, false));
        add(0);

        Reply next = verify(0, 11, 10);

        assertThat(next.result().getFloorOffset()).isEqualTo(11);
        assertThat(next.needsLeadership()).isTrue();
    }

    @Test
    void aLeaderWithAShorterLogLowersTheFloor() {
        add(0);
        verify(0, 20, NOT_OPEN);

        assertThat(verify(0, 12, 10).result().getFloorOffset()).isEqualTo(12);
        assertThat(floorsOfCommit()).containsExactly(12L);
    }

    @Test
    void aPartitionWithoutAGrantHasNoRecordsOfTheTransaction() {
        add(0);

        assertThat(floorsOfCommit()).containsExactly(Long.MAX_VALUE);
    }

    @Test
    void aGrantWithoutAnOffsetLeavesNoFloor() {
        add(0);
        add(1);
        driver.call(new TransactionRequest.Verify(ID, producer, partition(0), 0, -1));
        driver.call(grant(producer, partition(1)));
        driver.call(grant(producer, partition(2)));
        add(2);

        assertThat(floorsOfCommit()).containsExactly(0L, 0L, 0L);
    }

    @Test
    void aNewCoordinatorKnowsOnlyTheFloorsOfPartitionsThatItAdds() {
        add(0);
        verify(0, 10, NOT_OPEN);
        driver.failOver();
        add(0);
        add(1);

        assertThat(verify(0, 15, 10).result().getFloorOffset()).isZero();
        assertThat(verify(1, 15, 10).result().getFloorOffset()).isEqualTo(15);
        assertThat(floorsOfCommit()).containsExactly(0L, 15L);
    }

    @Test
    void aNewCoordinatorStillKnowsWhetherACommitKeptItsEpoch() {
        assertThat(repeatedMarker(endOn(1, producer, true)).getKeepsEpoch()).isTrue();
    }

    @Test
    void aCommitOfVersionTwoDoesNotKeepItsEpoch() {
        assertThat(repeatedMarker(CoordinatorDriver.end(producer, true)).getKeepsEpoch())
                .isFalse();
    }

    private TransactionMarker repeatedMarker(TransactionRequest end) {
        add(0);
        driver.send(end);
        driver.commitAppends();
        driver.sent.clear();
        driver.failOver();
        driver.commitAppends();
        assertThat(driver.sent).hasSize(1);
        return driver.sent.get(0);
    }

    @Test
    void aCoordinatorThatLoadsAgainMayHaveMissedGrants() {
        add(0);
        driver.send(addOn(1, producer, List.of(partition(1))));
        driver.failAppend(true);
        driver.load();

        assertThat(floorsOfCommit()).containsExactly(0L, 0L);
    }
}
