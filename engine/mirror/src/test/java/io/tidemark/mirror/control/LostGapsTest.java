// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.OffsetGap;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LostGapsTest {
    private static final TopicImage PLAIN = new TopicImage(new UUID(1, 1), "orders", List.of(), new TreeMap<>());
    private static final TopicImage CHANGELOG = PLAIN.withName("totals-changelog")
            .withStatus(TopicStatus.newBuilder()
                    .addGaps(OffsetGap.newBuilder().setSize(1_000))
                    .build());

    @Test
    void aReversalNamesTheGapsThatAnOlderClusterIgnores() {
        assertThat(ForkSync.lostGaps(List.of(PLAIN, CHANGELOG), 11))
                .singleElement()
                .satisfies(warning -> {
                    assertThat(warning.getCode()).isEqualTo("OLD_SOURCE_LEVEL_TOO_LOW");
                    assertThat(warning.getSubjectsList()).containsExactly("totals-changelog");
                });
        assertThat(ForkSync.lostGaps(List.of(PLAIN, CHANGELOG), 12)).isEmpty();
        assertThat(ForkSync.lostGaps(List.of(PLAIN), 11)).isEmpty();
    }
}
