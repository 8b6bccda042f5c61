// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control.internal;

import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Demotion;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.internal.Sites;
import io.tidemark.metadata.image.internal.VoterRacks;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Decides to which voter the controller of a cluster with two sites hands over. When the link between the sites fails, the controller
 * fences the site that it is not in, so it belongs in a site that could lead every partition. A controller in the third site would hear
 * all brokers and fence none.
 *
 * <p>One instance outlives the terms of its node. Used by one thread.
 */
public final class SiteHandover {
    /** Lets a new controller fence the lost site first, since its successor would grant new leases. */
    private static final int URGENT_WAIT_LEASES = 2;

    private static final int RETURN_WAIT_LEASES = 10;
    private static final int FIRST_BACKOFF_LEASES = 5;
    private static final int URGENT_BACKOFF_MAX_LEASES = 10;
    private static final int BACKOFF_MAX_LEASES = 200;
    private static final int LOOKS_PER_LEASE = 4;

    /** Where a voter is, best first. A complete site has a candidate for every partition that has a leader and spans the sites. */
    private enum Place {
        COMPLETE_PRIMARY,
        COMPLETE_OTHER,
        ELSEWHERE
    }

    private record Attempt(long atMs, long backoffMs) {}

    private final int nodeId;
    private final long leaseMs;
    private final Map<Integer, Long> betterSinceMs = new HashMap<>();
    private final Map<Integer, Attempt> attempts = new HashMap<>();
    private long lookDueMs;

    /** The policy of the voter with this node id. */
    public SiteHandover(int nodeId, int leaseMs) {
        this.nodeId = nodeId;
        this.leaseMs = leaseMs;
    }

    /** This node has become the active controller. */
    public void onActive(long nowMs) {
        betterSinceMs.clear();
        lookDueMs = nowMs;
    }

    /**
     * The voter to hand over to now, if any. The controller continues its duties meanwhile, and stays if the handover fails.
     *
     * @param ready the other voters that respond, have caught up with the log and do not decline the leadership
     */
    public OptionalInt successor(ClusterImage image, Supplier<Set<Integer>> ready, long nowMs) {
        String primary = Sites.primary(image);
        if (primary == null) {
            betterSinceMs.clear();
            return OptionalInt.empty();
        } else if (nowMs - lookDueMs < 0) {
            return OptionalInt.empty();
        }
        lookDueMs = nowMs + leaseMs / LOOKS_PER_LEASE;
        Set<String> complete = completeSites(image);
        Place own = place(VoterRacks.of(image, nodeId), primary, complete);
        Map<Integer, Place> better = new HashMap<>();
        for (int voter : own == Place.COMPLETE_PRIMARY ? Set.<Integer>of() : ready.get()) {
            Place place = place(VoterRacks.of(image, voter), primary, complete);
            if (place.compareTo(own) < 0 && !hasUnfitBroker(image, voter)) {
                better.put(voter, place);
                betterSinceMs.putIfAbsent(voter, nowMs);
            }
        }
        betterSinceMs.keySet().retainAll(better.keySet());
        attempts.values().removeIf(attempt -> nowMs - attempt.atMs() >= 2 * BACKOFF_MAX_LEASES * leaseMs);
        return choose(better, own == Place.ELSEWHERE, nowMs);
    }

    private OptionalInt choose(Map<Integer, Place> better, boolean isUrgent, long nowMs) {
        long waitMs = (isUrgent ? URGENT_WAIT_LEASES : RETURN_WAIT_LEASES) * leaseMs;
        Optional<Integer> best = better.entrySet().stream()
                .filter(voter -> nowMs - betterSinceMs.getOrDefault(voter.getKey(), nowMs) >= waitMs)
                .filter(voter -> !isBackingOff(voter.getKey(), isUrgent, nowMs))
                .min(Map.Entry.<Integer, Place>comparingByValue()
                        .thenComparing(Map.Entry::getKey, Comparator.naturalOrder()))
                .map(Map.Entry::getKey);
        if (best.isEmpty()) {
            return OptionalInt.empty();
        }
        Attempt last = attempts.get(best.get());
        long backoffMs = last == null ? FIRST_BACKOFF_LEASES * leaseMs : 2 * last.backoffMs();
        attempts.put(best.get(), new Attempt(nowMs, Math.min(backoffMs, BACKOFF_MAX_LEASES * leaseMs)));
        // The next choice must wait for the outcome of this one.
        betterSinceMs.clear();
        return OptionalInt.of(best.get());
    }

    private boolean isBackingOff(int voter, boolean isUrgent, long nowMs) {
        Attempt last = attempts.get(voter);
        long maxMs = (isUrgent ? URGENT_BACKOFF_MAX_LEASES : BACKOFF_MAX_LEASES) * leaseMs;
        return last != null && nowMs - last.atMs() < Math.min(last.backoffMs(), maxMs);
    }

    private static Place place(String rack, String primary, Set<String> complete) {
        if (!complete.contains(rack)) {
            return Place.ELSEWHERE;
        }
        return rack.equals(primary) ? Place.COMPLETE_PRIMARY : Place.COMPLETE_OTHER;
    }

    /** Such a voter would hand over again for its gray failure, or is starting or stopping. */
    private static boolean hasUnfitBroker(ClusterImage image, int voter) {
        BrokerImage broker = image.brokers().get(voter);
        Demotion demotion = Demotion.of(image, voter);
        return (broker != null && !broker.isEligible()) || (demotion != null && demotion.isFailing());
    }

    private static Set<String> completeSites(ClusterImage image) {
        Map<Integer, BrokerImage> brokers = new HashMap<>(image.brokers());
        Set<String> complete = new HashSet<>();
        brokers.values().stream().filter(BrokerImage::isEligible).forEach(broker -> complete.add(broker.rack()));
        complete.remove("");
        for (TopicImage topic : image.topics().values()) {
            for (PartitionImage partition : topic.partitions()) {
                if (partition.hasLeader() && !partition.isr().containsAll(partition.replicas())) {
                    complete.removeIf(rack -> isBehind(brokers, partition, rack));
                }
            }
        }
        return complete;
    }

    /** A site without a replica of the partition is not behind: no place for the controller would make that partition survive. */
    private static boolean isBehind(Map<Integer, BrokerImage> brokers, PartitionImage partition, String rack) {
        List<BrokerImage> replicas = partition.replicas().stream()
                .map(brokers::get)
                .filter(broker -> broker != null && broker.rack().equals(rack))
                .toList();
        return !replicas.isEmpty()
                && replicas.stream()
                        .filter(BrokerImage::isEligible)
                        .map(BrokerImage::brokerId)
                        .noneMatch(id ->
                                partition.isr().contains(id) || partition.elr().contains(id));
    }
}
