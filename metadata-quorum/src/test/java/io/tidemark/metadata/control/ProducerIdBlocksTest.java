// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand.AllocateProducerIds;
import io.tidemark.metadata.command.ClusterCommand.FormatCluster;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ClusterImages;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ProducerIdBlocksTest {
    private static final long NOW_MS = 1_800_000_000_000L;
    private static final int COUNT = 1_000;

    private final Random random = new Random(1);
    private final TreeSet<Long> starts = new TreeSet<>();

    /** A cluster that has counted from 0 so far, as Kafka does. */
    private static ClusterImage counting() {
        TestCluster cluster = new TestCluster();
        cluster.ok(new FormatCluster("alpha", 0));
        return cluster.image;
    }

    /** Allocates a block, and checks that it overlaps none of any cluster before. */
    private ClusterImage allocate(ClusterImage image, long timeMs) {
        CommandContext context = new CommandContext(image.index() + 1, 0, timeMs, random.nextLong());
        Decision decision = ClusterController.decide(image, new AllocateProducerIds(COUNT), context);
        long first = decision.answer().firstProducerId();
        assertThat(first).isGreaterThanOrEqualTo(image.nextProducerId());
        assertThat(starts.subSet(first - COUNT + 1, first + COUNT)).isEmpty();
        starts.add(first);
        return ClusterImages.apply(image, requireNonNull(decision.delta()));
    }

    @Test
    void copiesOfOneClusterHandOutDifferentIdsEvenAtTheSameTime() {
        ClusterImage original = counting();
        ClusterImage copy = original;
        for (int i = 0; i < 100; i++) {
            original = allocate(original, NOW_MS);
            copy = allocate(copy, NOW_MS);
        }

        assertThat(starts.first()).isGreaterThan(1L << 50);
    }

    @Test
    void aClusterThatWasRolledBackContinuesAboveTheIdsThatItForgot() {
        ClusterImage backup = allocate(counting(), NOW_MS);
        long forgottenEnd = allocate(backup, NOW_MS + 600_000).nextProducerId();

        assertThat(allocate(backup, NOW_MS + 1_200_000).nextProducerId() - COUNT)
                .isGreaterThan(forgottenEnd);
    }

    @Test
    void aWrongClockNeitherRepeatsIdsNorUsesThemUp() {
        ClusterImage image = counting();
        for (long timeMs : new long[] {NOW_MS, -1, Long.MAX_VALUE, 0, Long.MIN_VALUE, NOW_MS}) {
            image = allocate(image, timeMs);
        }

        assertThat(image.nextProducerId()).isLessThan(1L << 53);
    }
}
