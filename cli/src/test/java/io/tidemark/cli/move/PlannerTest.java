// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.TopicPartition;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.Reassignment;
import io.tidemark.v1.TopicDescription;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("scaled")
class PlannerTest {
    /** One broker per letter, with that letter as its rack and its position as its id. */
    private static List<BrokerDescription> brokers(String racks) {
        return IntStream.range(0, racks.length())
                .mapToObj(id -> BrokerDescription.newBuilder()
                        .setBrokerId(id)
                        .setRack(racks.substring(id, id + 1))
                        .build())
                .toList();
    }

    private static List<TopicDescription> topic(List<List<Integer>> assignment) {
        TopicDescription.Builder topic = TopicDescription.newBuilder().setName("t");
        for (List<Integer> replicas : assignment) {
            topic.addPartitions(PartitionRecord.newBuilder()
                    .setPartition(topic.getPartitionsCount())
                    .setLeader(replicas.get(0))
                    .addAllReplicas(replicas)
                    .addAllIsr(replicas));
        }
        return List.of(topic.build());
    }

    private static List<List<Integer>> rebalanced(String racks, List<List<Integer>> before) {
        List<List<Integer>> after = new ArrayList<>(before);
        new Planner(
                        DescribeClusterResponse.newBuilder()
                                .addAllBrokers(brokers(racks))
                                .build(),
                        topic(before))
                .rebalance(Map.of())
                .forEach(move -> after.set(move.getPartition(), move.getReplicasList()));
        return after;
    }

    @Test
    void aFourthBrokerGetsAQuarterOfTheReplicasAndLeaders() {
        List<List<Integer>> before = IntStream.range(0, 8)
                .mapToObj(p -> List.of(p % 3, (p + 1) % 3, (p + 2) % 3))
                .toList();

        List<List<Integer>> after = rebalanced("aaaa", before);

        assertThat(after).filteredOn(replicas -> replicas.contains(3)).hasSize(6);
        assertThat(after).filteredOn(replicas -> replicas.get(0) == 3).hasSize(2);
    }

    private static Planner acrossSites(String racks, List<List<Integer>> assignment) {
        return new Planner(
                DescribeClusterResponse.newBuilder()
                        .addAllBrokers(brokers(racks))
                        .setPrimaryRack("e")
                        .build(),
                topic(assignment));
    }

    @Test
    void twoSitesKeepTheirHalvesAndThePrimaryComesFirst() {
        List<List<Integer>> before =
                List.of(List.of(0, 1, 2, 3), List.of(0, 1, 2, 3), List.of(2, 3, 4, 0), List.of(4, 1));
        List<List<Integer>> after = new ArrayList<>(before);

        acrossSites("eewwww", before)
                .rebalance(Map.of())
                .forEach(move -> after.set(move.getPartition(), move.getReplicasList()));

        assertThat(after)
                .map(replicas -> replicas.stream().map(id -> id < 2 ? "e" : "w").collect(Collectors.joining()))
                .containsExactly("eeww", "eeww", "eeww", "ew");
        assertThat(after).anyMatch(replicas -> replicas.contains(5));
        assertThat(acrossSites("eewwww", after).rebalance(Map.of())).isEmpty();
    }

    @Test
    void aNewReplicationFactorIsSharedByTwoSites() {
        assertThat(acrossSites("eeeww", List.of(List.of(0, 1, 3)))
                        .resize("t", 4)
                        .get(0)
                        .getReplicasList())
                .containsExactly(0, 1, 3, 4);
        assertThat(acrossSites("eeww", List.of(List.of(0, 2)))
                        .resize("t", 3)
                        .get(0)
                        .getReplicasList())
                .containsExactly(0, 1, 2);
        assertThat(acrossSites("eeww", List.of(List.of(0, 1, 2, 3)))
                        .resize("t", 2)
                        .get(0)
                        .getReplicasList())
                .containsExactly(0, 2);
    }

    @Test
    void theSmallerPartitionMoves() {
        Map<TopicPartition, Long> sizes = Map.of(new TopicPartition("t", 0), 9L, new TopicPartition("t", 1), 1L);

        assertThat(new Planner(
                                DescribeClusterResponse.newBuilder()
                                        .addAllBrokers(brokers("aa"))
                                        .build(),
                                topic(List.of(List.of(0), List.of(0))))
                        .rebalance(sizes))
                .extracting(Reassignment::getPartition)
                .containsExactly(1);
    }

    @Test
    void plansAreAsGoodAsAnExhaustiveSearchAndStable() {
        for (int seed = 0; seed < (Boolean.getBoolean("tidemark.full") ? 2_000 : 200); seed++) {
            Random random = new Random(seed);
            String racks = random.ints(3 + random.nextInt(4), 0, 3)
                    .mapToObj(String::valueOf)
                    .collect(Collectors.joining());
            int used = 3 + random.nextInt(racks.length() - 2);
            List<List<Integer>> before = Stream.generate(() -> random.ints(0, used)
                            .distinct()
                            .limit(1 + random.nextInt(3))
                            .boxed()
                            .toList())
                    .limit(4)
                    .toList();

            List<List<Integer>> after = rebalanced(racks, before);

            int penalty = 0;
            int[] load = new int[racks.length()];
            for (int p = 0; p < before.size(); p++) {
                assertThat(after.get(p)).doesNotHaveDuplicates().hasSameSizeAs(before.get(p));
                penalty += place(
                        racks,
                        before.get(p),
                        after.get(p).stream().mapToInt(id -> 1 << id).sum(),
                        load);
            }
            assertThat(penalty)
                    .as("seed %d", seed)
                    .isEqualTo(lowestPenalty(racks, before, new int[load.length], new HashMap<>()));
            assertThat(rebalanced(racks, after)).isEqualTo(after);
        }
    }

    private static int lowestPenalty(String racks, List<List<Integer>> before, int[] load, Map<Integer, Integer> memo) {
        if (before.isEmpty()) {
            return 0;
        }
        int state = 0;
        for (int count : load) {
            state = state * 8 + count;
        }
        if (memo.containsKey(state)) {
            return memo.get(state);
        }
        int lowest = Integer.MAX_VALUE;
        for (int mask = 1; mask < 1 << load.length; mask++) {
            if (Integer.bitCount(mask) == before.get(0).size()) {
                int[] next = load.clone();
                int penalty = place(racks, before.get(0), mask, next);
                lowest = Math.min(lowest, penalty + lowestPenalty(racks, before.subList(1, before.size()), next, memo));
            }
        }
        memo.put(state, lowest);
        return lowest;
    }

    /** Places a partition on the brokers in a bit mask. Racks outweigh balance, which outweighs copies. */
    private static int place(String racks, List<Integer> before, int mask, int[] load) {
        int penalty = 0;
        int rackMask = 0;
        for (int id = 0; id < load.length; id++) {
            if ((mask & (1 << id)) != 0) {
                penalty += 100 * load[id]++ + (before.contains(id) ? 0 : 1);
                rackMask |= 1 << (racks.charAt(id) - '0');
            }
        }
        return penalty - 100_000 * Integer.bitCount(rackMask);
    }
}
