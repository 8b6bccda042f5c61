// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.RetainedSegment;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RetentionBasisTest {
    private static final long DAY_MS = 86_400_000;
    private static final long ARRIVAL_MS = 1_000 * DAY_MS;

    @Test
    void backfilledRecordsStayForTheRetentionTimeAfterTheirArrival() {
        assertThat(isKept(Map.of(), ARRIVAL_MS - 8 * DAY_MS, 7 * DAY_MS)).isTrue();
        assertThat(isKept(Map.of(), ARRIVAL_MS - 8 * DAY_MS, 7 * DAY_MS + 1)).isFalse();
    }

    @Test
    void aLaterTimestampCountsUnlessItIsFarInTheFuture() {
        assertThat(isKept(Map.of(), ARRIVAL_MS + 1_000, 7 * DAY_MS + 1_000)).isTrue();
        assertThat(isKept(Map.of(), ARRIVAL_MS + 900 * DAY_MS, 7 * DAY_MS + 1)).isFalse();
    }

    @Test
    void aTopicCanChooseKafkasRule() {
        assertThat(isKept(Map.of("retention.basis", "timestamp"), ARRIVAL_MS - 8 * DAY_MS, 0))
                .isFalse();
    }

    private static boolean isKept(Map<String, String> configs, long timestampMs, long afterArrivalMs) {
        TopicDefaults defaults = new TopicDefaults(1 << 20, DAY_MS, 7 * DAY_MS, -1, 1 << 20);
        TopicImage topic = new TopicImage(new UUID(1, 1), "events", List.of(), new TreeMap<>(configs));
        RetainedSegment segment = new RetainedSegment(100, 1_000, timestampMs, ARRIVAL_MS);
        return new TopicSettings(defaults, () -> ClusterImage.EMPTY)
                        .retention(topic)
                        .retainedStart(List.of(segment), 0, ARRIVAL_MS + afterArrivalMs, 100)
                == 0;
    }
}
