// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.kafka.data.RefusedSequences.Sequence;
import io.tidemark.v1.ErrorCode;
import java.util.UUID;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RefusedSequencesTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final Sequence FIRST = new Sequence(7, (short) 0, 40);
    private static final Sequence SECOND = new Sequence(7, (short) 0, 41);

    private long nowMs;
    private @Nullable UUID topicId = new UUID(0, 1);
    private final RefusedSequences refused =
            new RefusedSequences(new MemoryPool("open", 1 << 24, 1).lease("peer"), () -> nowMs, name -> topicId);

    @ParameterizedTest
    @EnumSource(names = {"ERROR_CODE_DISK_FULL", "ERROR_CODE_OVERLOADED", "ERROR_CODE_NOT_ENOUGH_REPLICAS"})
    void onlyTheRefusedBatchResumes(ErrorCode code) {
        refused.onOutcome(PARTITION, FIRST, DataErrors.produce(code, (short) 11, "orders"));

        assertThat(refused.mayResume(PARTITION, SECOND, false)).isFalse();
        assertThat(refused.onOutcome(PARTITION, SECOND, Errors.UNKNOWN_PRODUCER_ID))
                .isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(refused.mayResume(PARTITION, SECOND, false)).isFalse();
        assertThat(refused.mayResume(PARTITION, FIRST, false)).isTrue();
    }

    /** Another leader may have written the refused batch, so the client never repeats it. */
    @Test
    void aRefusalInADeletedTopicCostsOneRetryInItsSuccessor() {
        refused.onOutcome(PARTITION, FIRST, Errors.NOT_LEADER_OR_FOLLOWER);
        topicId = new UUID(0, 2);

        assertThat(refused.mayResume(PARTITION, SECOND, false)).isFalse();
        assertThat(refused.onOutcome(PARTITION, SECOND, Errors.UNKNOWN_PRODUCER_ID))
                .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(refused.mayResume(PARTITION, new Sequence(7, (short) 0, 42), false))
                .isFalse();
        assertThat(refused.mayResume(PARTITION, FIRST, false)).isTrue();
        assertThat(refused.mayResume(PARTITION, SECOND, false)).isTrue();
    }

    @Test
    void aBatchThatWasRefusedWhileItsTopicWasMissingIsNotOvertaken() {
        topicId = null;
        refused.onOutcome(PARTITION, FIRST, Errors.UNKNOWN_TOPIC_OR_PARTITION);
        topicId = new UUID(0, 2);

        assertThat(refused.onOutcome(PARTITION, SECOND, Errors.UNKNOWN_PRODUCER_ID))
                .isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(refused.mayResume(PARTITION, SECOND, false)).isFalse();
        assertThat(refused.mayResume(PARTITION, FIRST, false)).isTrue();
    }

    @Test
    void aRefusalThatWasEvictedIsNotOvertaken() {
        for (int partition = 0; partition < 5_000; partition++) {
            refused.onOutcome(new TopicPartition("orders", partition), FIRST, Errors.KAFKA_STORAGE_ERROR);
        }

        assertThat(refused.mayResume(PARTITION, SECOND, false)).isFalse();
    }

    @Test
    void aBatchOfAClosedConnectionDoesNotResume() {
        refused.onOutcome(PARTITION, FIRST, Errors.KAFKA_STORAGE_ERROR);
        refused.close();

        assertThat(refused.mayResume(PARTITION, SECOND, false)).isFalse();
    }

    @Test
    void anOldRefusalDoesNotBlockAProducerThatWasIdle() {
        refused.onOutcome(PARTITION, FIRST, Errors.NOT_LEADER_OR_FOLLOWER);
        nowMs += 86_400_000;

        assertThat(refused.mayResume(PARTITION, SECOND, false)).isTrue();
    }
}
