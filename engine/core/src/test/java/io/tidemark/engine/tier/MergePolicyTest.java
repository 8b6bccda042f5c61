// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.RetentionPolicy;
import io.tidemark.v1.TierExtent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MergePolicyTest {
    private static final long HOUR_MS = 3_600_000;
    private static final int BYTES = 200;

    @Test
    void aYearOfHourlyObjectsBecomesAFewForEachWeek() {
        MergePolicy policy = policy(-1, 365 * 24 * HOUR_MS);
        List<TierExtent> extents = new ArrayList<>();
        long rewrittenBytes = 0;
        int merges = 0;

        for (int hour = 0; hour < 365 * 24; hour++) {
            List<TierExtent> run =
                    policy.run(extents.subList(Math.max(0, extents.size() - 24), extents.size()), any -> true);
            if (!run.isEmpty()) {
                int from = Collections.indexOfSubList(extents, run);
                extents.subList(from, from + run.size()).clear();
                extents.add(from, TierFormat.summary(run).build());
                rewrittenBytes += extents.get(from).getSizeBytes();
                merges++;
            }
            extents.add(object(hour, hour * HOUR_MS));
        }

        assertThat(extents.size()).isLessThan(100);
        assertThat(merges).isLessThan(365 * 24 / 6);
        assertThat(rewrittenBytes).isLessThan(6L * BYTES * 365 * 24);
    }

    @Test
    void noRecordExpiresEarlierOrMuchLater() {
        List<TierExtent> hourly = objects(hour -> hour * HOUR_MS);

        assertThat(policy(-1, 20 * 7 * HOUR_MS).run(hourly, any -> true)).isEqualTo(hourly);
        assertThat(policy(-1, 20 * 6 * HOUR_MS).run(hourly, any -> true)).isEmpty();
        assertThat(policy(20 * 7 * BYTES, -1).run(hourly, any -> true)).isEmpty();
        assertThat(policy(-1, -1).run(objects(hour -> hour == 0 ? 0 : -1), any -> true))
                .isEmpty();
    }

    private static MergePolicy policy(long retentionBytes, long retentionMs) {
        return MergePolicy.of(new RetentionPolicy(retentionBytes, retentionMs), 4 << 20);
    }

    private static List<TierExtent> objects(IntToLongFunction timestampMs) {
        return IntStream.range(0, MergePolicy.OBJECTS_MIN)
                .mapToObj(hour -> object(hour, timestampMs.applyAsLong(hour)))
                .toList();
    }

    private static TierExtent object(int hour, long timestampMs) {
        return TierExtent.newBuilder()
                .setBaseOffset(hour)
                .setEndOffset(hour + 1)
                .setSizeBytes(BYTES)
                .setMaxTimestampMs(timestampMs)
                .setLastArrivalMs(hour * HOUR_MS)
                .build();
    }
}
