// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.v1.MirrorPartitionState;
import io.tidemark.v1.MirrorPartitionStatus;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReceiptsTest {
    private static final List<SourceTopic> TOPICS = List.of(new SourceTopic("orders", new UUID(1, 1), 2, List.of()));

    private final Receipts receipts = new Receipts("west", "dr");

    @Test
    void aTopicIsReportedOncePerIntervalWithItsOldestRecoveryPoint() {
        assertThat(due(0, 5, 70)).containsExactly(70L);
        assertThat(due(Receipts.INTERVAL_MS - 1, 5, 70)).isEmpty();
        assertThat(due(Receipts.INTERVAL_MS, 5, 9)).containsExactly(9L);
    }

    @Test
    void aTopicIsNotReportedUntilEveryPartitionHasARecoveryPoint() {
        assertThat(due(0, 5)).isEmpty();
        assertThat(due(1, 5, -1)).isEmpty();
        assertThat(due(2, 5, 0)).containsExactly(5L);
    }

    private Stream<Long> due(long nowMs, long... agesMs) {
        List<MirrorPartitionStatus> partitions = Arrays.stream(agesMs)
                .mapToObj(age -> MirrorPartitionStatus.newBuilder()
                        .setSourceTopic("orders")
                        .setState(MirrorPartitionState.MIRROR_PARTITION_STATE_COPYING)
                        .setRecoveryPointMs(age)
                        .build())
                .toList();
        return receipts.due(TOPICS, partitions, nowMs).stream()
                .map(status -> status.getMirror().getRecoveryPointMs());
    }
}
