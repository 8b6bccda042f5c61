// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.metadata.OffsetReset;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class FetchStateTest {
    private static final ByteString OLD = ByteString.copyFromUtf8("old");
    private static final ByteString NEW = ByteString.copyFromUtf8("new");

    @Test
    void anIdThatABrokerRefusedIsNotTakenFromOldMetadataAfterASeek() {
        FetchState state = new FetchState(new TopicPartition("orders", 0), OffsetReset.NONE, null);
        state.onTopicId(OLD);

        state.onTopicIdRefused(1_000);
        state.seek(0);

        assertThat(state.isRefused(OLD, 999)).isTrue();
        assertThat(state.isRefused(NEW, 999)).isFalse();
    }

    @Test
    void aPartitionThatIsHeldBackKeepsItsRecordsAndNothingOfTheAnswerThatTheyCameWith() {
        TopicPartition partition = new TopicPartition("orders", 0);
        FetchState state = new FetchState(partition, OffsetReset.NONE, null);
        state.seek(0);
        ByteBuffer answer = batches(0, 3, 2);
        state.onChunk(Objects.requireNonNull(RecordChunk.of(partition, List.of(answer))));
        ByteBuffer onItsWay = batches(5, 1);
        List<ConsumerRecord> records = new ArrayList<>();
        state.take(2, records);

        state.hold(true);
        state.onChunk(Objects.requireNonNull(RecordChunk.of(partition, List.of(onItsWay))));
        // The checksum would fail if any record still referred to this memory.
        zero(answer);
        zero(onItsWay);
        state.hold(false);
        state.take(100, records);

        assertThat(records).extracting(ConsumerRecord::offset).containsExactly(0L, 1L, 2L, 3L, 4L, 5L);
        assertThat(state.position()).isEqualTo(6);
    }

    private static ByteBuffer batches(long baseOffset, int... recordCounts) {
        ByteBuffer all = ByteBuffer.allocate(1_000);
        long offset = baseOffset;
        for (int count : recordCounts) {
            BatchBuilder builder = new BatchBuilder(Compression.NONE);
            for (int i = 0; i < count; i++) {
                builder.append(1, null, new byte[10], List.of());
            }
            all.put(builder.build(offset, 0));
            offset += count;
        }
        return all.flip();
    }

    private static void zero(ByteBuffer bytes) {
        for (int i = 0; i < bytes.limit(); i++) {
            bytes.put(i, (byte) 0);
        }
    }

    @Test
    void aBrokerThatWasBehindItselfDoesNotBarTheRightIdForEver() {
        FetchState state = new FetchState(new TopicPartition("orders", 0), OffsetReset.NONE, null);
        state.onTopicId(NEW);

        state.onTopicIdRefused(1_000);

        assertThat(state.isRefused(NEW, 1_000)).isFalse();
    }
}
