// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tidemark.client.transfer.ReadPosition;
import io.tidemark.client.transfer.ReadResult;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.OffsetsAtCut;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.Compression;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.GroupOffsetKey;
import io.tidemark.v1.GroupOffsetValue;
import io.tidemark.v1.GroupRecordKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The source's offsets topic changes its history while a link reads it. */
class OffsetsHistoryTest {
    private static final TransferPartition PARTITION =
            new TransferPartition(OffsetsTopic.NAME, ByteString.copyFromUtf8("0123456789abcdef"), 0);

    private final OffsetsAtCut offsets = new OffsetsAtCut(0);
    private final SourceOffsetsPartition reader = new SourceOffsetsPartition(group -> true, offsets);
    private final List<ByteBuffer> log = new ArrayList<>();
    private final List<Long> arrivalsMs = new ArrayList<>();
    private long nowMs = 1_000;
    private long startedMs = 1;
    private long compactedEndOffset;

    OffsetsHistoryTest() {
        commit("a", "b", "c");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aRollbackIsNoticedWhileLoadingAndAfterwards(int readsBefore) {
        read(readsBefore);
        log.subList(1, 3).clear();
        arrivalsMs.subList(1, 3).clear();
        startedMs = ++nowMs;
        commit("x", "y", "z");

        assertThatThrownBy(() -> read(5)).isInstanceOf(LinkException.class);
    }

    @Test
    void aTombstoneThatExpiresWhileLoadingIsNoticed() {
        read(1);
        expireTombstone();

        assertThatThrownBy(() -> read(5)).isInstanceOf(LinkException.class);
    }

    @Test
    void oneThatExpiredBeforeIsHarmless() {
        expireTombstone();
        read(5);

        assertThat(reader.isLoaded()).isTrue();
    }

    @Test
    void aRestartThatLostNothingKeepsTheOffsets() {
        read(3);
        startedMs = ++nowMs;
        commit("d");
        read(5);

        assertThat(offsets.groups()).containsExactly("a", "b", "c", "d");
    }

    private void expireTombstone() {
        log.add(CompactedBatches.placeholder(log.size(), log.size() + 1L, 0, true));
        arrivalsMs.add(++nowMs);
        compactedEndOffset = log.size();
    }

    private void commit(String... groups) {
        for (String group : groups) {
            GroupRecordKey key = GroupRecordKey.newBuilder()
                    .setOffset(GroupOffsetKey.newBuilder().setGroupId(group))
                    .build();
            BatchBuilder batch = new BatchBuilder(Compression.NONE);
            batch.append(
                    0,
                    key.toByteArray(),
                    GroupOffsetValue.newBuilder().setOffset(1).build().toByteArray(),
                    List.of());
            log.add(batch.build(log.size(), 0));
            arrivalsMs.add(++nowMs);
        }
    }

    /** Each response has one batch. */
    private void read(int responses) {
        for (int i = 0; i < responses; i++) {
            ReadPosition from = reader.position(PARTITION);
            ReadPosition next = from;
            FetchedPartition.Builder response = FetchedPartition.newBuilder().setHighWatermark(log.size());
            int index = (int) from.offset();
            if (index < log.size()) {
                response.setBatches(ByteString.copyFrom(log.get(index).duplicate()));
                response.getTransferBuilder().addArrivalTimesMs(arrivalsMs.get(index));
                next = new ReadPosition(PARTITION, index + 1L, 0);
            }
            response.getTransferBuilder()
                    .setBrokerStartedMs(startedMs)
                    .setCompactedEndOffset(compactedEndOffset)
                    .setCompleteUntilMs(next.offset() == log.size() ? nowMs : arrivalsMs.get(index) - 1);
            reader.accept(new ReadResult(ReadResult.Status.OK, from, next, response.build()));
        }
    }
}
