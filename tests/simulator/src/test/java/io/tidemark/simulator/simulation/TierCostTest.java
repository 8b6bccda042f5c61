// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static io.tidemark.simulator.simulation.TieredCluster.EAGER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.tier.Head;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierKey;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.simulator.simulation.TieredCluster.Partition;
import io.tidemark.v1.TierContent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How often a partition writes to the store. */
class TierCostTest {
    private static final long PACE_MS = 10_000;
    private static final long DAY_MS = 86_400_000;

    private final TieredCluster cluster = new TieredCluster(PACE_MS);
    private final List<String> written = new ArrayList<>();

    TierCostTest() {
        cluster.store.afterPut(written::add);
    }

    private long writes(String kind) {
        return written.stream().filter(key -> key.contains("/0/" + kind)).count();
    }

    /** Five small batches, all within one pace. */
    private void trickle(Partition partition, long aheadMs) {
        for (int i = 0; i < 5; i++) {
            partition.write(TieredCluster.batch(-1, 0, cluster.wallMs() + aheadMs));
            cluster.pass(1_600);
        }
    }

    @Test
    void oldTimestampsDoNotMakeAnUploadDue() {
        trickle(cluster.tiered("orders", "local.retention.ms=21600000"), -DAY_MS);

        assertThat(writes("data-")).isZero();
    }

    @ParameterizedTest
    @CsvSource({"local.retention.ms=1, 0", "local.retention.ms=1, 86400000", "segment.ms=1, 0"})
    void smallUploadsKeepThePaceAndAreNotOverdueMeanwhile(String config, long aheadMs) {
        Partition orders = cluster.tiered("orders", config, "local.retention.bytes=0");

        trickle(orders, aheadMs);

        assertThat(writes("data-")).isOne();
        assertThat(orders.status().getOverdueMs()).isZero();
        cluster.await("the rest is uploaded", () -> orders.content().getEndOffset() == 5);
    }

    @Test
    void aBacklogThatFillsObjectsDoesNotWait() {
        Partition orders = cluster.tiered("orders", EAGER);
        orders.tierUntil(2);

        orders.writeUntil(60);
        cluster.pass(PACE_MS / 2);

        assertThat(orders.content().getEndOffset()).isEqualTo(60);
    }

    @Test
    void trimsInsideAnObjectKeepThePaceAndOneThatFreesObjectsDoesNotWait() throws TierException {
        Partition orders = cluster.tiered("orders", "local.retention.bytes=0");
        orders.writeUntil(60);
        cluster.pass(3_000);
        written.clear();

        for (int offset = 1; offset <= 5; offset++) {
            orders.deleteBefore(offset);
            cluster.pass(1_600);
        }
        assertThat(writes("root-")).isOne();
        assertThat(writes("head")).isLessThanOrEqualTo(2);
        cluster.pass(PACE_MS / 2);
        assertThat(head(cluster, orders)).isEqualTo(orders.content());
        assertThat(writes("root-")).isEqualTo(2);

        orders.deleteBefore(30);
        cluster.pass(2_000);
        assertThat(writes("root-")).isEqualTo(3);
    }

    @Test
    void aVersionedStoreGetsFewerHeadsThanRootsAndThenTheLast() throws TierException {
        TieredCluster versioned = new TieredCluster(PACE_MS, 40_000);
        versioned.store.keepVersions();
        versioned.store.afterPut(written::add);
        Partition orders = versioned.tiered("orders", EAGER);
        for (int round = 1; round <= 8; round++) {
            orders.writeUntil(60L * round);
            versioned.pass(1_200);
        }

        assertThat(writes("root-")).isGreaterThanOrEqualTo(8);
        assertThat(writes("head")).isLessThanOrEqualTo(4);
        versioned.pass(40_000);
        assertThat(head(versioned, orders)).isEqualTo(orders.content());
    }

    @Test
    void recordsThatExpireOnArrivalKeepThePace() {
        Partition orders = cluster.tiered("orders", EAGER);
        orders.tierUntil(2);
        orders.configure("retention.ms=100");
        cluster.await("the tier is empty", () -> orders.earliest() == 2);
        written.clear();

        trickle(orders, -DAY_MS);

        assertThat(written).filteredOn(key -> key.contains("/0/")).hasSizeLessThanOrEqualTo(3);
    }

    @Test
    void segmentsThatExpireOneByOneDoNotReadTheirObjectEachTime() {
        Partition orders = cluster.tiered("orders", "segment.ms=1", "local.retention.ms=20000");
        trickle(orders, 0);
        cluster.await("the first segment is gone", () -> orders.disk(0).logStartOffset() > 0);
        Set<Long> starts = new TreeSet<>();

        cluster.await("the disk is empty", () -> {
            starts.add(orders.disk(0).logStartOffset());
            return starts.contains(5L);
        });

        assertThat(starts).hasSizeLessThanOrEqualTo(3);
    }

    @Test
    void aRefusedHeadIsRetriedLessAndLessOften() {
        List<String> refused = new ArrayList<>();
        cluster.store.deny(key -> key.endsWith("/head") && refused.add(key));

        cluster.tiered("orders", EAGER).tierUntil(2);
        cluster.pass(PACE_MS);

        assertThat(refused).hasSizeBetween(2, 4);
    }

    private static TierContent head(TieredCluster cluster, Partition partition) throws TierException {
        return Objects.requireNonNull(
                new Head(cluster.store, TierKey.prefix(Tiers.id(cluster.image()), partition.key)).read());
    }
}
