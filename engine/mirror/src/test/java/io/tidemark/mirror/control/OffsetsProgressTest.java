// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.record.CommitTimes.CLOCK_ERROR_MS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.client.transfer.ReadPosition;
import io.tidemark.client.transfer.ReadResult;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.mirror.sync.OffsetsAtCut;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.GroupOffsetKey;
import io.tidemark.v1.GroupOffsetValue;
import io.tidemark.v1.GroupPendingValue;
import io.tidemark.v1.GroupProducerKey;
import io.tidemark.v1.GroupRecordKey;
import io.tidemark.v1.MirrorCutHold;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which of the source's group offsets hold back the cut of a link that selects the group "bank" and one topic. */
class OffsetsProgressTest {
    private static final ByteString SELECTED = ByteString.copyFromUtf8("selected topic..");
    private static final ByteString OTHER = ByteString.copyFromUtf8("another topic...");
    private static final long EARLY_MS = 10_000;
    private static final long NOW_MS = 100_000;

    private final OffsetsAtCut offsets = new OffsetsAtCut(0);
    private final SourceOffsetsPartition first = new SourceOffsetsPartition("bank"::equals, offsets);
    private final SourceOffsetsPartition second = new SourceOffsetsPartition("bank"::equals, offsets);
    private final OffsetsProgress progress =
            new OffsetsProgress(new TreeMap<>(Map.of(0, first, 1, second)), Set.of(SELECTED), NOW_MS);

    @Test
    void pendingOffsetsHoldItOnlyForASelectedGroupInASelectedTopic() {
        send("shop", SELECTED);
        send("bank", OTHER);
        readUntil(first, NOW_MS);
        readUntil(second, NOW_MS);
        assertThat(progress.untilMs()).isEqualTo(NOW_MS);
        assertThat(progress.holds(NOW_MS)).isEmpty();

        send("bank", OTHER, SELECTED);
        assertThat(progress.untilMs()).isLessThan(EARLY_MS - CLOCK_ERROR_MS);
        assertThat(progress.holds(NOW_MS)).singleElement().asString().contains("teller", "group bank");

        send("bank");
        assertThat(progress.untilMs()).isEqualTo(NOW_MS);
    }

    @Test
    void aStalledPartitionIsLeftBehindOnlyIfItIsKnownToHaveNoSelectedGroup() {
        commit(first, "bank");
        readUntil(first, NOW_MS);
        assertThat(progress.untilMs()).as("never read").isZero();

        commit(second, "shop");
        readUntil(second, EARLY_MS);
        assertThat(progress.untilMs()).isEqualTo(NOW_MS);
        assertThat(progress.problem()).contains("__consumer_offsets-1");
        assertThat(progress.holds(NOW_MS)).isEmpty();

        commit(second, "bank");
        assertThat(progress.untilMs()).isEqualTo(EARLY_MS);
        assertThat(progress.problem()).isEmpty();
        assertThat(progress.holds(NOW_MS))
                .extracting(MirrorCutHold::getSubject)
                .containsExactly("__consumer_offsets-1");
    }

    @Test
    void noneIsLeftBehindWhenAllStopTogether() {
        commit(first, "bank");
        readUntil(first, EARLY_MS + 100);
        readUntil(second, EARLY_MS);

        assertThat(progress.untilMs()).isEqualTo(EARLY_MS);
        assertThat(progress.problem()).isEmpty();
    }

    @Test
    void plainNamesNeedOnlyTheirOwnPartitions() {
        assertThat(GroupPartitions.of(List.of("bank|shop-1", "a\\.b", "\\Qc.d\\E"), 1_000))
                .containsExactlyInAnyOrderElementsOf(List.of("bank", "shop-1", "a.b", "c.d").stream()
                        .map(name -> OffsetsTopic.partitionOf(name, 1_000))
                        .toList());
        assertThat(GroupPartitions.of(List.of(), 5)).hasSize(5);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "bank.*",
                "a.b",
                "(a|b)",
                "a\\|b",
                "\\d",
                "(?i)bank",
                "[a|b]",
                "\\Qa|b\\E",
                "\\Qa\\E.\\Qb\\E",
                "\\Q"
            })
    void anyOtherExpressionNeedsAll(String expression) {
        assertThat(GroupPartitions.of(List.of("bank", expression), 50)).hasSize(50);
    }

    /** Without topics, the transaction ends. */
    private void send(String groupId, ByteString... topics) {
        GroupPendingValue.Builder value =
                GroupPendingValue.newBuilder().setTransactionalId("teller").setSinceMs(EARLY_MS);
        List.of(topics).forEach(topic -> value.addOffsetsBuilder().setTopicId(topic));
        write(
                first,
                GroupRecordKey.newBuilder()
                        .setPending(GroupProducerKey.newBuilder().setGroupId(groupId)),
                topics.length == 0 ? null : value.build().toByteArray());
    }

    private static void commit(SourceOffsetsPartition partition, String groupId) {
        GroupOffsetKey.Builder key =
                GroupOffsetKey.newBuilder().setGroupId(groupId).setTopicId(SELECTED);
        write(
                partition,
                GroupRecordKey.newBuilder().setOffset(key),
                GroupOffsetValue.newBuilder().setOffset(1).build().toByteArray());
    }

    private static void write(SourceOffsetsPartition partition, GroupRecordKey.Builder key, byte @Nullable [] value) {
        BatchBuilder batch = new BatchBuilder(Compression.NONE);
        batch.append(EARLY_MS, key.build().toByteArray(), value, List.of());
        FetchedPartition.Builder response =
                FetchedPartition.newBuilder().setHighWatermark(1).setBatches(ByteString.copyFrom(batch.build(0, 0)));
        response.getTransferBuilder().addArrivalTimesMs(EARLY_MS);
        accept(partition, response);
    }

    private static void readUntil(SourceOffsetsPartition partition, long timeMs) {
        FetchedPartition.Builder response = FetchedPartition.newBuilder();
        response.getTransferBuilder().setCompleteUntilMs(timeMs + CLOCK_ERROR_MS);
        accept(partition, response);
    }

    private static void accept(SourceOffsetsPartition partition, FetchedPartition.Builder response) {
        ReadPosition position = new ReadPosition(new TransferPartition(OffsetsTopic.NAME, OTHER, 0), 0);
        partition.accept(new ReadResult(ReadResult.Status.OK, position, position, response.build()));
    }
}
