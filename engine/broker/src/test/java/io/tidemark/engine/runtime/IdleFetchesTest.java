// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.FetchReply;
import io.tidemark.engine.request.ReplicaWire;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.ReplicaFetchedPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class IdleFetchesTest {
    private static final PartitionKey FIRST = new PartitionKey(TestCluster.TOPIC_ID, 0);
    private static final PartitionKey SECOND = new PartitionKey(TestCluster.TOPIC_ID, 1);
    private static final FetchReply EMPTY = ReplicaWire.toReply(ReplicaFetchedPartition.getDefaultInstance());

    private final IdleFetches idle = new IdleFetches();

    private int[] poll(PartitionKey key, long offset, int times) {
        return IntStream.range(0, times)
                .map(id -> {
                    idle.onReply(key, EMPTY);
                    return idle.onSend(
                            key,
                            new Effect.SendFetch(id, 2, 0, offset, 0, OptionalInt.empty(), 0, offset, false, false, 0));
                })
                .toArray();
    }

    @Test
    void allButOneIdlePartitionWaitLongerUntilTheyMove() {
        assertThat(poll(FIRST, 0, 4)).containsOnly(1);
        assertThat(poll(SECOND, 0, 3)).containsExactly(1, 64, 64);
        assertThat(poll(SECOND, 1, 2)).containsExactly(1, 64);
    }

    @Test
    void anIdlePartitionRelievesAPacerThatStallsOnItsRecords() {
        poll(FIRST, 0, 2);
        poll(SECOND, 0, 2);

        idle.onReply(FIRST, new FetchReply(1, null, 0, 1, 0, 1, null, List.of(), ByteBuffer.allocate(1), List.of(), 0));

        assertThat(poll(SECOND, 0, 3)).containsOnly(1);
        assertThat(poll(FIRST, 1, 2)).containsExactly(1, 64);
    }

    @Test
    void aParkedPartitionTakesOverWhenThePacerLeaves() {
        poll(FIRST, 0, 2);
        poll(SECOND, 0, 4);

        assertThat(idle.forget(FIRST, key -> true)).isEqualTo(SECOND);
        assertThat(poll(SECOND, 0, 3)).containsOnly(1);
    }
}
