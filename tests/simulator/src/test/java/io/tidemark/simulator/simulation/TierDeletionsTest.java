// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static io.tidemark.simulator.simulation.TieredCluster.EAGER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.tier.Heartbeat;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.simulator.simulation.TieredCluster.Partition;
import io.tidemark.v1.TierDeletionFailure;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Objects that cannot be deleted. */
class TierDeletionsTest {
    private final TieredCluster cluster = new TieredCluster();
    private final Partition orders = cluster.tiered("orders", EAGER);

    TierDeletionsTest() {
        orders.tierUntil(40);
    }

    private List<TierDeletionFailure> failures() {
        return IntStream.range(0, 4)
                .mapToObj(id -> cluster.broker(id).tier().deletionFailures())
                .flatMap(List::stream)
                .toList();
    }

    @Test
    void aHeldObjectStopsNoOtherAndIsReportedUntilItIsDeleted() {
        String held = orders.objects().get(0);
        cluster.store.deny(held::equals);

        orders.deleteBefore(40);

        cluster.await("the others are deleted", () -> orders.objects().equals(List.of(held)));
        for (int i = 0; i < 10; i++) {
            cluster.pass(SimTier.DELETE_DELAY_MS / 3);
            assertThat(failures()).singleElement().satisfies(failure -> {
                assertThat(failure.getTopic()).isEqualTo("orders");
                assertThat(failure.getReason()).contains(held);
            });
        }
        cluster.store.deny(key -> false);
        cluster.await("the failure ends", () -> failures().isEmpty());
        assertThat(orders.objects()).isEmpty();
    }

    @Test
    void aPurgeDeletesWhatItCanAndKeepsItsRowAndItsReport() {
        cluster.await("there is a head", () -> orders.objects().stream().anyMatch(key -> key.endsWith("/head")));
        cluster.store.deny(key -> key.endsWith("/head"));

        cluster.submit(new ClusterCommand.DeleteTopic(orders.key.topicId(), 0L));

        cluster.await("only the head is left", () -> orders.objects().size() == 1);
        assertThat(failures()).extracting(TierDeletionFailure::getTopic).containsExactly("");
        assertThat(cluster.image().rows(Tiers.TABLE)).containsKey(orders.key);
        cluster.store.deny(key -> false);
        cluster.await("the failure ends", () -> failures().isEmpty());
        assertThat(orders.objects()).isEmpty();
    }

    @Test
    void aPurgeThatWaitsForAnotherClusterIsReported() {
        cluster.store.put(Heartbeat.sharedKey(Tiers.id(cluster.image())), new byte[1]);
        cluster.await("the objects are shared", () -> Tiers.isShared(Tiers.identity(cluster.image())));

        cluster.submit(new ClusterCommand.DeleteTopic(orders.key.topicId(), 0L));

        cluster.await("the report", () -> !failures().isEmpty());
        assertThat(failures().get(0).getReason()).contains("/shared");
    }
}
