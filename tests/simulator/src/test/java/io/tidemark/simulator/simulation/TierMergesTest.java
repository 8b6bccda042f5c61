// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static io.tidemark.simulator.simulation.TieredCluster.EAGER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.tier.TierKey;
import io.tidemark.simulator.simulation.TieredCluster.Partition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A partition with eight objects of one record, which its next upload merges. */
class TierMergesTest {
    private static final int SMALL = 8;

    private final TieredCluster cluster = new TieredCluster();
    private final Partition orders = cluster.tiered("orders", EAGER);
    private final List<ByteBuffer> written = new ArrayList<>();

    TierMergesTest() {
        for (int offset = 0; offset < SMALL; offset++) {
            write();
            written.addAll(orders.read(offset, offset + 1));
            orders.awaitTiered(offset + 1);
        }
    }

    private void write() {
        orders.write(TieredCluster.batch(-1, 0, cluster.wallMs()));
    }

    private List<String> data() {
        return orders.objects().stream().filter(key -> key.contains("/data-")).toList();
    }

    private static boolean isMerged(String key) {
        TierKey parsed = TierKey.parse(key);
        return parsed != null && parsed.version() > SMALL && parsed.endOffset() == SMALL;
    }

    @Test
    void readersGetTheSameBatchesAndTheOldObjectsStayForTheDeletionDelay() {
        List<String> small = data();

        write();
        orders.awaitTiered(SMALL + 1);

        assertThat(data()).containsAll(small).anyMatch(TierMergesTest::isMerged);
        cluster.await("the old objects are deleted", () -> data().size() == 2);
        assertThat(orders.read(0, SMALL)).isEqualTo(written);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void aLeaderMayDieAfterAnyWrite(int lastWrite) {
        cluster.pass(2_000);
        int epoch = orders.metadata().leaderEpoch();
        List<String> writes = new ArrayList<>();
        cluster.store.afterPut(key -> {
            if (key.contains("/0/") && writes.add(key) && writes.size() == lastWrite) {
                orders.leader().machine().crash(false, 3_000);
            }
        });

        write();
        cluster.await("an election", () -> orders.metadata().leaderEpoch() > epoch);
        orders.awaitLeader();

        cluster.await("only the merged object and the last one are left", () -> data().size() == 2);
        assertThat(orders.read(0, SMALL + 1)).startsWith(written.toArray(ByteBuffer[]::new));
    }

    @Test
    void aMergeThatFailsDelaysNoUpload() {
        cluster.store.deny(TierMergesTest::isMerged);

        write();

        orders.awaitTiered(SMALL + 1);
        assertThat(data()).hasSize(SMALL + 1);
        assertThat(orders.status().getError()).isEmpty();
    }
}
