// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.catalog.Window;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SortedChunksTest {
    private static Chunk chunk(int timeline, int pack) {
        return new Chunk(timeline, pack, pack + 1L, 3, new Window(4, 5), 6, 7, "digest" + pack, timeline, 9);
    }

    private static Pack pack(int number) {
        return new Pack("packs/" + number, List.of(chunk(0, number), chunk(1, number), chunk(2, number)));
    }

    @Test
    void onePassServesEveryTimelineAnyNumberOfTimes() {
        Iterator<Pack> once =
                IntStream.range(0, 1_000).mapToObj(SortedChunksTest::pack).iterator();
        try (SortedChunks chunks = new SortedChunks(() -> once, Set.of(0, 2))) {
            for (int timeline : List.of(2, 0, 2)) {
                List<Pack> seen = new ArrayList<>();
                chunks.forEach(timeline, (pack, chunk) -> seen.add(pack) && seen.size() < 900);
                assertThat(seen)
                        .isEqualTo(IntStream.range(0, 900)
                                .mapToObj(number -> new Pack("packs/" + number, List.of(chunk(timeline, number))))
                                .toList());
            }
            chunks.forEach(1, (pack, chunk) -> {
                throw new AssertionError("timeline 1 was not wanted");
            });
        }
    }
}
