// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.TopicOrigin;
import io.tidemark.v1.TopicStatus;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LineageTest {
    private static final Selection WINDOW = Selection.ofTimes(1_000_000, 2_000_000, Set.of());

    private final TopicStatus.Builder status = TopicStatus.newBuilder();

    private LogWalk.Range range(boolean isCompacted, boolean skipsCopies) {
        return new Lineage(status.build(), 0, isCompacted, false).range(WINDOW, skipsCopies);
    }

    @Test
    void onlyCopiedRecordsThatMayCommitInTheWindowLackMarkers() {
        assertThat(range(false, false).unmarkedEndOffset()).isZero();
        status.addOrigins(TopicOrigin.getDefaultInstance()).addForkOffsets(50);
        assertThat(range(false, false).unmarkedEndOffset())
                .as("not promoted here")
                .isEqualTo(Long.MAX_VALUE);
        status.addForkEpochs(3).setFailedOverMs(WINDOW.fromMs());
        assertThat(range(false, false).unmarkedEndOffset()).isEqualTo(50);
        assertThat(range(false, true).unmarkedEndOffset()).isZero();
        status.setFailedOverMs(1);
        assertThat(range(false, false).unmarkedEndOffset()).isZero();
    }

    @Test
    void aCompactedLogIsAlwaysReadFromItsStart() {
        assertThat(range(true, true).fromMs()).isZero();
    }

    @Test
    void aBatchMayHaveLostItsCommitTimeToAnotherReplicasCompaction() {
        FakeLog log = new FakeLog();
        log.markerOffset = 1;
        UndatedRecords undated = new UndatedRecords(new Lineage(status.build(), 0, true, false));
        undated.accept(log.write(1, 10, "a=1"));
        log.write(2, 20, "b=1");
        log.write(2, 30, "b=2");
        undated.onEnd(log.run(new LogWalk(FakeLog.PARTITION, LogWalk.Range.ofOffsets(0, 1), batch -> true)));
        assertThat(undated.mayHaveTransactions(FakeLog.PARTITION, log::run)).isFalse();

        log.compact(3);
        assertThat(undated.mayHaveTransactions(FakeLog.PARTITION, log::run)).isTrue();
    }
}
