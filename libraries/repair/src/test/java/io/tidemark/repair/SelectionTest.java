// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.ErasureSearch;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.SearchedPartition;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SelectionTest {
    private static final ByteBuffer KEY = StandardCharsets.UTF_8.encode("a");
    private static final Selection OF_KEY = Selection.ofAll(Set.of()).with(new Content(Set.of(KEY), Map.of(), null));
    private static final Cutoff AT_10 = Cutoff.at("first", 10);

    private final FakeLog log = new FakeLog();

    private long[] selected(Selection selection) {
        return log.batches.stream()
                .map(selection.in(FakeLog.PARTITION)::offsetsIn)
                .flatMapToLong(Arrays::stream)
                .toArray();
    }

    private long[] selectedAfter(String rowId, SearchedPartition.Builder unseen) {
        return selected(OF_KEY.until(after(rowId, unseen)));
    }

    private static Cutoff after(String rowId, SearchedPartition.Builder unseen) {
        Retraction row = Retraction.newBuilder()
                .setId(rowId)
                .setSearch(ErasureSearch.newBuilder().addPartitions(unseen))
                .build();
        return AT_10.with(FakeLog.PARTITION.topicId(), List.of(row));
    }

    private static SearchedPartition.Builder deletedBelow(long offset) {
        return SearchedPartition.newBuilder().setStartOffset(offset);
    }

    @Test
    void anApproximateTimeCountsOnlyAtAnOffsetThatTheFirstSearchHasNotSeen() {
        log.write(1, 11, "a=1");
        log.raiseLast();
        log.write(1, 12, "a=2");
        log.raiseLast();

        assertThat(selectedAfter("first", deletedBelow(1).setArrivedUntilMs(9))).containsExactly(0);
        assertThat(selectedAfter("first", deletedBelow(0).setCompactedEndOffset(1)))
                .containsExactly(0);
        assertThat(selectedAfter("first", deletedBelow(2).setPartition(1))).isEmpty();
    }

    @Test
    void aLeadersClockThatWasAheadHidesNoEarlierRecord() {
        log.write(1, 600, "a=1");
        log.write(1, 600, "a=2");

        assertThat(selectedAfter("first", deletedBelow(1).setArrivedUntilMs(600)))
                .containsExactly(0);
    }

    @Test
    void theSearchedLogKeepsALaterRecordWhoseLeadersClockWasBehind() {
        log.write(1, 5, "a=1");
        log.write(1, 6, "a=2");
        Cutoff inOriginal = after("first", deletedBelow(1)).withOriginals(Set.of(FakeLog.PARTITION.topicId()));

        assertThat(selected(OF_KEY.until(inOriginal))).containsExactly(0);
        assertThat(selected(OF_KEY.until(inOriginal.inOtherHistory()))).containsExactly(0, 1);
    }

    @Test
    void aLaterRecordStaysAtAnOffsetThatAForkHasReused() {
        log.write(1, 8, "a=1");
        log.write(1, 11, "a=2");

        assertThat(selectedAfter("first", deletedBelow(5).setArrivedUntilMs(9))).containsExactly(0);
        assertThat(selectedAfter("first", deletedBelow(5))).containsExactly(0);
    }

    @Test
    void whatARepetitionHasNotSeenMayBeLater() {
        log.write(1, 11, "a=1");

        assertThat(selectedAfter("second", deletedBelow(1).setArrivedUntilMs(20)))
                .isEmpty();
    }

    @Test
    void withoutTheFirstSearchLaterRecordsStayUnlessTheirTimeIsApproximate() {
        log.write(1, 10, "a=1");
        log.write(1, 11, "a=2");
        log.write(1, 12, "a=3");
        log.raiseLast();

        assertThat(selected(OF_KEY.until(AT_10))).containsExactly(0, 2);
        assertThat(selected(Selection.ofAll(Set.of(1L)).until(AT_10))).containsExactly(0, 2);
    }

    @Test
    void aRevertsRecordIsAsOldAsTheWriteThatItRepeats() {
        LogBatch earlier = log.write(1, 10, "a=1");
        LogBatch later = log.write(1, 11, "a=2");
        log.revert(12, KEY, FakeLog.valueOf(earlier), 2);
        log.revert(13, KEY, FakeLog.valueOf(later), 3);
        log.revert(14, "a", 4);

        assertThat(selected(OF_KEY.until(AT_10))).containsExactly(0, 2);
    }
}
