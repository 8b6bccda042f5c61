// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control.balance;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Evens out the replica counts of brokers with the fewest copies, without reducing the racks of any partition.
 *
 * <p>This is a minimum-cost flow, solved by successive shortest paths. Brokers are the nodes. There is an edge wherever some
 * replica may move, and its cost is the change in the number of copies: -1, 0 or 1. Single moves are not enough, because
 * rack constraints can require a chain of moves through a third broker.
 */
public final class Balancer {
    private static final int UNREACHABLE = Integer.MAX_VALUE / 2;
    private static final int COSTS = 3;

    private final List<Integer> brokers;
    private final List<ReplicaSet> sets;
    private final long[] sizes;
    private final int[] load;
    /** For each set, its topic's replicas per broker. The sets of one topic share an array. */
    private final int[][] topicLoads;
    /** For each source, target and cost, the indexes of the sets that allow such a move. */
    private final BitSet[] edges;

    /** Within this class, a broker is its index in {@code brokers}. Replicas on other brokers do not move. */
    public Balancer(List<Integer> brokers, List<ReplicaSet> sets) {
        this.brokers = brokers;
        this.sets = sets;
        this.sizes = sets.stream().mapToLong(set -> set.subject().sizeBytes()).toArray();
        this.load = new int[brokers.size()];
        Map<String, int[]> byTopic = new HashMap<>();
        this.topicLoads = sets.stream()
                .map(set -> byTopic.computeIfAbsent(set.subject().topic(), unused -> new int[brokers.size()]))
                .toArray(int[][]::new);
        this.edges = new BitSet[load.length * load.length * COSTS];
        Arrays.setAll(edges, unused -> new BitSet());
    }

    /** Fills and balances the sets in place. */
    public void run() {
        run(chain -> true);
    }

    /** One replica's move. */
    record Move(ReplicaSet set, int from, int to) {}

    /** The same, until a chain of moves is not admitted. Each chain improves the balance, so the plan is useful that far. */
    void run(Predicate<List<Move>> admit) {
        for (int index = 0; index < sets.size(); index++) {
            int[] topicLoad = topicLoads[index];
            sets.get(index).fill(id -> brokers.contains(id) ? topicLoad[brokers.indexOf(id)] : Integer.MAX_VALUE);
            account(index, 1);
        }
        for (List<Step> chain = nextChain(); !chain.isEmpty(); chain = nextChain()) {
            if (!admit.test(chain.stream()
                    .map(step -> new Move(sets.get(step.set()), brokers.get(step.from()), brokers.get(step.to())))
                    .toList())) {
                return;
            }
            for (Step step : chain) {
                account(step.set(), -1);
                sets.get(step.set()).move(brokers.get(step.from()), brokers.get(step.to()));
                account(step.set(), 1);
            }
        }
    }

    /**
     * Reorders the partitions that change anyway, so that a new broker also becomes a preferred leader.
     *
     * @param leaders for each broker, the partitions that prefer it once the plan is done; updated
     */
    public static void spreadLeaders(
            Map<Integer, Integer> leaders, Collection<List<Integer>> changed, Collection<Integer> available) {
        boolean improved = true;
        while (improved) {
            improved = false;
            for (List<Integer> replicas : changed) {
                int first = replicas.get(0);
                int best = replicas.stream()
                        .filter(available::contains)
                        .min(Comparator.comparingInt(id -> leaders.getOrDefault(id, 0)))
                        .orElse(first);
                if (leaders.getOrDefault(first, 0) - leaders.getOrDefault(best, 0) > 1) {
                    Collections.swap(replicas, 0, replicas.indexOf(best));
                    leaders.merge(first, -1, Integer::sum);
                    leaders.merge(best, 1, Integer::sum);
                    improved = true;
                }
            }
        }
    }

    private record Step(int set, int from, int to) {}

    /** Adds a set to the loads and edges ({@code sign} 1) or removes it (-1). */
    private void account(int index, int sign) {
        ReplicaSet set = sets.get(index);
        for (int id : set.planned()) {
            int from = brokers.indexOf(id);
            if (from < 0) {
                continue;
            }
            load[from] += sign;
            topicLoads[index][from] += sign;
            if (set.isPinned(id)) {
                continue;
            }
            for (int to = 0; to < load.length; to++) {
                if (set.canMove(id, brokers.get(to))) {
                    edge(from, to, set.copies(brokers.get(to)) - set.copies(id)).set(index, sign > 0);
                }
            }
        }
    }

    /** Returns moves that improve the balance, or keep it and save a copy; empty if the plan is optimal. */
    private List<Step> nextChain() {
        List<Integer> fullestFirst = IntStream.range(0, load.length)
                .boxed()
                .sorted(Comparator.comparingInt(broker -> -load[broker]))
                .toList();
        for (int source : fullestFirst) {
            int[] previous = new int[load.length];
            int[] distance = distancesFrom(source, previous);
            for (int rank = load.length - 1; rank >= 0; rank--) {
                int target = fullestFirst.get(rank);
                int gap = load[source] - load[target];
                if ((gap > 1 && distance[target] < UNREACHABLE) || (gap == 1 && distance[target] < 0)) {
                    List<Step> chain = new ArrayList<>();
                    for (int to = target; to != source; to = previous[to]) {
                        chain.add(step(previous[to], to));
                    }
                    return chain;
                }
            }
        }
        return List.of();
    }

    /**
     * Bellman-Ford by cost, then by number of moves. A path without shortcuts stays valid even if it moves two replicas of one
     * partition.
     */
    private int[] distancesFrom(int source, int[] previous) {
        int[] distance = new int[load.length];
        Arrays.fill(distance, UNREACHABLE);
        distance[source] = 0;
        Deque<Integer> queue = new ArrayDeque<>(List.of(source));
        while (!queue.isEmpty()) {
            int from = queue.removeFirst();
            for (int to = 0; to < load.length; to++) {
                int cost = cost(from, to);
                int through = cost == UNREACHABLE ? UNREACHABLE : distance[from] + cost * load.length + 1;
                if (through < distance[to]) {
                    distance[to] = through;
                    previous[to] = from;
                    queue.addLast(to);
                }
            }
        }
        return distance;
    }

    /** Of the cheapest moves, takes one that evens out its topic the most, and of those the smallest partition. */
    private Step step(int from, int to) {
        BitSet movable = edge(from, to, cost(from, to));
        int best = -1;
        int bestGap = Integer.MIN_VALUE;
        for (int index = movable.nextSetBit(0); index >= 0; index = movable.nextSetBit(index + 1)) {
            int gap = topicLoads[index][from] - topicLoads[index][to];
            if (gap > bestGap || (gap == bestGap && sizes[index] < sizes[best])) {
                best = index;
                bestGap = gap;
            }
        }
        return new Step(best, from, to);
    }

    private int cost(int from, int to) {
        for (int cost = -1; cost <= 1; cost++) {
            if (!edge(from, to, cost).isEmpty()) {
                return cost;
            }
        }
        return UNREACHABLE;
    }

    private BitSet edge(int from, int to, int cost) {
        return edges[(from * load.length + to) * COSTS + cost + 1];
    }
}
