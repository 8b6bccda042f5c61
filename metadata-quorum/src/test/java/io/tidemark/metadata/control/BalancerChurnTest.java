// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.v1.BalancerMode.BALANCER_MODE_BALANCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.PartitionKey;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The balancer must come to rest although its inputs never do. */
@Tag("full")
class BalancerChurnTest {
    private static final int ROUNDS = 60;

    static IntStream seeds() {
        return IntStream.range(0, 20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void movesEndWhileSizesSwingAndBrokersAndControllersRestart(int seed) {
        Random random = new Random(seed);
        int brokers = 4 + random.nextInt(4);
        int racks = 1 + random.nextInt(3);
        BalancedCluster cluster = new BalancedCluster(
                BALANCER_MODE_BALANCE,
                IntStream.range(0, brokers)
                        .mapToObj(id -> "r" + random.nextInt(racks))
                        .toArray(String[]::new));
        Map<PartitionKey, Long> peaks = new TreeMap<>();
        for (int number = 0; number < 24; number++) {
            var key = new PartitionKey(cluster.topic("t" + number, 1, 1 + random.nextInt(3)), 0);
            peaks.put(key, 1_000L + random.nextInt(9_000));
        }
        IntStream.range(0, brokers).forEach(id -> cluster.diskBytes.put(id, 30_000L + random.nextInt(70_000)));

        churn(cluster, peaks, random);
        churn(cluster, peaks, random);
        int moves = cluster.moves.size();
        churn(cluster, peaks, random);

        // A rare combination of sizes may still allow a last move, but a loop moves a replica every few rounds.
        assertThat(cluster.moves.size() - moves).isLessThanOrEqualTo(2);
    }

    /** Retention deletes a segment of up to a tenth of each log at a time. */
    private static void churn(BalancedCluster cluster, Map<PartitionKey, Long> peaks, Random random) {
        for (int round = 0; round < ROUNDS; round++) {
            peaks.forEach((key, bytes) -> cluster.sizes.put(key, bytes - random.nextLong(bytes / 10)));
            switch (random.nextInt(8)) {
                case 0 -> cluster.changeController();
                case 1 -> cluster.cluster.restartKilled(random.nextInt(cluster.diskBytes.size()));
                default -> cluster.nowMs += 60_000;
            }
            cluster.run(3);
        }
    }
}
