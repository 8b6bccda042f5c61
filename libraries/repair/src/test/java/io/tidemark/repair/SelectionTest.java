// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SelectionTest {
    private static final ByteBuffer KEY = StandardCharsets.UTF_8.encode("a");
    private static final Selection OF_KEY = Selection.ofAll(Set.of()).with(new Content(Set.of(KEY), Map.of(), null));

    private final FakeLog log = new FakeLog();

    private long[] selected(Selection selection) {
        return log.batches.stream()
                .map(selection.in(FakeLog.PARTITION)::offsetsIn)
                .flatMapToLong(Arrays::stream)
                .toArray();
    }

    @Test
    void anArrivalLimitLeavesOutLaterRecordsUnlessTheirTimeIsApproximate() {
        log.write(1, 10, "a=1");
        log.write(1, 11, "a=2");
        log.write(1, 12, "a=3");
        log.raiseLast();

        assertThat(selected(OF_KEY.arrivedUntil(10))).containsExactly(0, 2);
        assertThat(selected(Selection.ofAll(Set.of(1L)).arrivedUntil(10))).containsExactly(0, 2);
    }

    @Test
    void aRevertsRecordIsAsOldAsTheWriteThatItRepeats() {
        LogBatch earlier = log.write(1, 10, "a=1");
        LogBatch later = log.write(1, 11, "a=2");
        log.revert(12, KEY, FakeLog.valueOf(earlier), 2);
        log.revert(13, KEY, FakeLog.valueOf(later), 3);
        log.revert(14, "a", 4);

        assertThat(selected(OF_KEY.arrivedUntil(10))).containsExactly(0, 2);
    }
}
