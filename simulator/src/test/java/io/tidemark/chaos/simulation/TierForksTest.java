// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.simulation;

import static io.tidemark.chaos.simulation.TieredCluster.EAGER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.simulation.TieredCluster.Partition;
import io.tidemark.engine.tier.internal.TierException;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.image.internal.Tiers;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster that runs on an old copy of another's disks. Two runs with the same seed and steps are such copies. */
@Tag("full")
class TierForksTest {
    @Test
    void anOldCopyOfAClusterDeletesNothingThatTheOriginalHasUploaded() throws TierException {
        TieredCluster original = new TieredCluster();
        Partition kept = original.tiered("orders", EAGER);
        kept.tierUntil(20);
        kept.tierUntil(40);
        kept.tierUntil(60);
        original.await(
                "the old roots are deleted", () -> original.tier.model.garbage().isEmpty());
        TieredCluster copy = new TieredCluster();
        Partition orders = copy.tiered("orders", EAGER);
        orders.tierUntil(20);
        copy.tier.stopChecking();
        List.of(0, 1, 2).forEach(id -> copy.stage.machines().get(id).crash(false, 2_000));
        orders.objects().forEach(copy.store::delete);
        for (String key : kept.objects()) {
            copy.store.put(key, original.store.get(key));
        }

        orders.awaitLeader();
        orders.tierUntil(30);
        copy.pass(4 * SimTier.DELETE_DELAY_MS);

        assertThat(orders.read(0, 30)).hasSize(15);
        assertThat(orders.objects()).containsAll(kept.objects());
        copy.submit(new ClusterCommand.DeleteTopic(orders.key.topicId()));
        copy.await("the row is forgotten", () -> copy.image().rows(Tiers.TABLE).isEmpty());
        assertThat(orders.objects()).containsAll(kept.objects());
    }
}
