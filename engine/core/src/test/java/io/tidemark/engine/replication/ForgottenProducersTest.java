// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import static io.tidemark.engine.replication.ReplicaError.INVALID_PRODUCER_ID_MAPPING;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The producers that a copy has given up for lack of room. */
class ForgottenProducersTest {
    private static final int LIMIT = 64;
    private static final long ARRIVAL_MS = 5_000;

    private final ProducerStates states = new ProducerStates();
    private long endOffset;

    @Test
    void aForgottenProducerIsRefusedInEveryEpochAndByEveryReplica() {
        copy(7, 0);
        displaceAll();

        for (ProducerStates replica : List.of(states, states.copy(), ProducerStates.of(states.snapshots()))) {
            assertThat(replica.knownCount()).isEqualTo(LIMIT);
            for (ByteBuffer batch : List.of(batch(7, 0, 0), batch(7, 0, 1), batch(7, 1, 0))) {
                assertThat(replica.check(batch, endOffset).error()).isEqualTo(INVALID_PRODUCER_ID_MAPPING);
            }
            assertThat(replica.check(batch(8, 0, 0), endOffset)).isEqualTo(SequenceCheck.next());
        }
    }

    @Test
    void aProducerThatReturnsIsRefusedOnlyWhereItCouldRepeatAForgottenBatch() {
        copy(7, 0);
        displaceAll();
        copy(7, 1);

        assertThat(check(7, 0, 0).error()).isEqualTo(INVALID_PRODUCER_ID_MAPPING);
        assertThat(check(7, 1, 0).error()).isEqualTo(INVALID_PRODUCER_ID_MAPPING);
        assertThat(check(7, 0, 1).isDuplicate()).isTrue();
        assertThat(check(7, 0, 2)).isEqualTo(SequenceCheck.next());
        assertThat(check(7, 0, 9).error()).as("after lost batches").isEqualTo(ReplicaError.UNKNOWN_PRODUCER_ID);

        for (int sequence = 2; sequence <= ProducerWindow.CAPACITY; sequence++) {
            copy(7, sequence);
        }
        assertThat(check(7, 1, 0)).isEqualTo(SequenceCheck.next());
    }

    @Test
    void theRefusalEndsWhenTheStateWouldHaveExpired() {
        copy(7, 0);
        displaceAll();

        states.expire(0, ARRIVAL_MS + 999, 1_000);
        assertThat(check(7, 0, 0).error()).isEqualTo(INVALID_PRODUCER_ID_MAPPING);
        states.expire(1, ARRIVAL_MS + 1_000, 1_000);
        assertThat(states.snapshots()).isEmpty();
    }

    @Test
    void idsBetweenTwoBlocksAreNotIncluded() {
        ForgottenProducers forgotten = new ForgottenProducers();
        LongStream.range(0, 1_000).forEach(id -> forgotten.add(id, ARRIVAL_MS));
        LongStream.range(0, 1_000).forEach(id -> forgotten.add(3_000 - id, ARRIVAL_MS));

        assertThat(forgotten.size()).isEqualTo(2);
        assertThat(LongStream.rangeClosed(1_000, 2_000)).noneMatch(forgotten::mayInclude);
    }

    @Test
    void noIdIsOmittedWhenTheRangesAreFull() {
        ForgottenProducers forgotten = new ForgottenProducers();
        List<Long> ids = new Random(1).longs(5_000).boxed().toList();
        ids.forEach(id -> forgotten.add(id, ARRIVAL_MS));

        assertThat(forgotten.size()).isEqualTo(ForgottenProducers.RANGES_MAX);
        assertThat(ids).allMatch(forgotten::mayInclude);
    }

    private void displaceAll() {
        LongStream.range(0, LIMIT).forEach(number -> copy(1_000_000 + number, 0));
    }

    private void copy(long producerId, int sequence) {
        states.replay(batch(producerId, 0, sequence), ARRIVAL_MS);
        states.applyLimit(ArrivalStamp.withProducerLimit(ArrivalStamp.of(ARRIVAL_MS, 0), LIMIT));
        endOffset++;
    }

    private SequenceCheck check(long producerId, int epoch, int sequence) {
        return states.check(batch(producerId, epoch, sequence), endOffset);
    }

    private ByteBuffer batch(long producerId, int epoch, int sequence) {
        BatchBuilder batch = new BatchBuilder(Compression.NONE);
        batch.producer(producerId, (short) epoch, sequence);
        batch.append(1, (byte[]) null, new byte[1], List.of());
        return batch.build(endOffset, 0);
    }
}
