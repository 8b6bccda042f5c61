// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Demotion;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.VoterRacks;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decides to which voter the controller of a cluster with two sites hands over. When the link between the sites fails, the controller
 * fences the site that it is not in, so it belongs in a site that could lead every partition and write to it. A controller in the third
 * site would hear all brokers and fence none.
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

    /** What a site could do without the other, best first. Only partitions that have a leader and a replica in the site count. */
    private enum Reach {
        /** Enough of its replicas are in sync to continue writing. */
        WRITES,
        /** It is complete, which means that it has a candidate for every partition. */
        LEADS,
        NOTHING
    }

    /** Where a voter is. */
    private record Place(Reach reach, boolean isPrimary) {
        static final Place BEST = new Place(Reach.WRITES, true);
        static final Place ELSEWHERE = new Place(Reach.NOTHING, false);
        static final Comparator<Place> BEST_FIRST =
                Comparator.comparing(Place::reach).thenComparing(place -> !place.isPrimary());
    }

    private record Attempt(long atMs, long backoffMs) {}

    private final int nodeId;
    private final long leaseMs;
    private final Map<Integer, Long> betterSinceMs = new HashMap<>();
    private final Map<Integer, Attempt> attempts = new HashMap<>();
    private long lookDueMs;
    private List<Integer> judged = List.of();

    /** The policy of the voter with this node id. */
    public SiteHandover(int nodeId, int leaseMs) {
        this.nodeId = nodeId;
        this.leaseMs = leaseMs;
    }

    /** This node has become the active controller. */
    public void onActive(long nowMs) {
        betterSinceMs.clear();
        lookDueMs = nowMs;
        judged = List.of();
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
        Map<String, Reach> sites = reaches(image, BrokerImage::isEligible);
        Place own = place(VoterRacks.of(image, nodeId), primary, sites);
        Map<Integer, Place> better = new HashMap<>();
        for (int voter : own.equals(Place.BEST) ? Collections.<Integer>emptySet() : ready.get()) {
            Place place = place(VoterRacks.of(image, voter), primary, sites);
            if (Place.BEST_FIRST.compare(place, own) < 0 && !hasUnfitBroker(image, voter)) {
                better.put(voter, place);
                betterSinceMs.putIfAbsent(voter, nowMs);
            }
        }
        betterSinceMs.keySet().retainAll(better.keySet());
        attempts.values().removeIf(attempt -> nowMs - attempt.atMs() >= 2 * BACKOFF_MAX_LEASES * leaseMs);
        return choose(better, own.equals(Place.ELSEWHERE), nowMs);
    }

    /**
     * The voter in the third site to hand over to instead of fencing, if the silent brokers are in the site that could do more alone. Only
     * that voter can tell a cut link from a lost site: it either hands over to the better site, or fences the brokers itself. The
     * controller must fence nobody until this handover has failed.
     *
     * @param timedOut the brokers that the controller is about to fence for their silence
     */
    public OptionalInt arbiter(ClusterImage image, List<Integer> timedOut, Supplier<Set<Integer>> ready, long nowMs) {
        boolean isNew = !judged.containsAll(timedOut);
        judged = timedOut;
        if (!isNew || Sites.primary(image) == null || !wouldFenceTheBetterSite(image, timedOut)) {
            return OptionalInt.empty();
        }
        OptionalInt third = ready.get().stream()
                .filter(voter -> !hasBrokers(image, VoterRacks.of(image, voter)) && !isBackingOff(voter, true, nowMs))
                .mapToInt(Integer::intValue)
                .min();
        third.ifPresent(voter -> {
            attempt(voter, nowMs);
            betterSinceMs.clear();
        });
        return third;
    }

    private boolean wouldFenceTheBetterSite(ClusterImage image, List<Integer> timedOut) {
        String rack = VoterRacks.of(image, nodeId);
        if (!hasBrokers(image, rack)) {
            return false;
        }
        Map<String, Reach> sites = reaches(
                image,
                broker -> broker.isEligible() && !(broker.rack().equals(rack) && timedOut.contains(broker.brokerId())));
        Reach own = sites.getOrDefault(rack, Reach.NOTHING);
        return image.brokers().values().stream()
                .filter(broker -> timedOut.contains(broker.brokerId()))
                .anyMatch(broker ->
                        sites.getOrDefault(broker.rack(), Reach.NOTHING).compareTo(own) < 0);
    }

    private static boolean hasBrokers(ClusterImage image, String rack) {
        return image.brokers().values().stream()
                .anyMatch(broker -> broker.rack().equals(rack));
    }

    private OptionalInt choose(Map<Integer, Place> better, boolean isUrgent, long nowMs) {
        long waitMs = (isUrgent ? URGENT_WAIT_LEASES : RETURN_WAIT_LEASES) * leaseMs;
        Optional<Integer> best = better.entrySet().stream()
                .filter(voter -> nowMs - betterSinceMs.getOrDefault(voter.getKey(), nowMs) >= waitMs)
                .filter(voter -> !isBackingOff(voter.getKey(), isUrgent, nowMs))
                .min(Map.Entry.<Integer, Place>comparingByValue(Place.BEST_FIRST)
                        .thenComparing(Map.Entry::getKey, Comparator.naturalOrder()))
                .map(Map.Entry::getKey);
        if (best.isEmpty()) {
            return OptionalInt.empty();
        }
        attempt(best.get(), nowMs);
        if (isUrgent) {
            // The outcome is known within a lease, and the other site has already waited its turn.
            lookDueMs = nowMs + leaseMs;
        } else {
            betterSinceMs.clear();
        }
        return OptionalInt.of(best.get());
    }

    private void attempt(int voter, long nowMs) {
        Attempt last = attempts.get(voter);
        long backoffMs = last == null ? FIRST_BACKOFF_LEASES * leaseMs : 2 * last.backoffMs();
        attempts.put(voter, new Attempt(nowMs, Math.min(backoffMs, BACKOFF_MAX_LEASES * leaseMs)));
    }

    private boolean isBackingOff(int voter, boolean isUrgent, long nowMs) {
        Attempt last = attempts.get(voter);
        long maxMs = (isUrgent ? URGENT_BACKOFF_MAX_LEASES : BACKOFF_MAX_LEASES) * leaseMs;
        return last != null && nowMs - last.atMs() < Math.min(last.backoffMs(), maxMs);
    }

    private static Place place(String rack, String primary, Map<String, Reach> sites) {
        Reach reach = sites.getOrDefault(rack, Reach.NOTHING);
        return reach == Reach.NOTHING ? Place.ELSEWHERE : new Place(reach, rack.equals(primary));
    }

    /** Such a voter would hand over again for its gray failure, or is starting or stopping. */
    private static boolean hasUnfitBroker(ClusterImage image, int voter) {
        BrokerImage broker = image.brokers().get(voter);
        Demotion demotion = Demotion.of(image, voter);
        return (broker != null && !broker.isEligible()) || (demotion != null && demotion.isFailing());
    }

    private static Map<String, Reach> reaches(ClusterImage image, Predicate<BrokerImage> isUp) {
        Map<Integer, BrokerImage> brokers = new HashMap<>(image.brokers());
        Map<String, Reach> sites = new HashMap<>();
        brokers.values().stream().filter(isUp).forEach(broker -> sites.put(broker.rack(), Reach.WRITES));
        sites.remove("");
        boolean areAllUp =
                brokers.values().stream().filter(BrokerImage::isEligible).allMatch(isUp);
        for (TopicImage topic : image.topics().values()) {
            for (PartitionImage partition : topic.partitions()) {
                if (partition.hasLeader() && !(areAllUp && partition.isr().containsAll(partition.replicas()))) {
                    sites.replaceAll(
                            (rack, reach) -> Collections.max(List.of(reach, reach(brokers, isUp, partition, rack))));
                }
            }
        }
        return sites;
    }

    /** A site is not blamed for replicas that it does not have yet, or at all: no place for the controller would make up for them. */
    private static Reach reach(
            Map<Integer, BrokerImage> brokers, Predicate<BrokerImage> isUp, PartitionImage partition, String rack) {
        List<BrokerImage> replicas = partition.replicas().stream()
                .map(brokers::get)
                .filter(broker -> broker != null && broker.rack().equals(rack))
                .toList();
        long candidates = replicas.stream()
                .filter(isUp)
                .map(BrokerImage::brokerId)
                .filter(id -> partition.isr().contains(id) || partition.elr().contains(id))
                .count();
        if (candidates == 0 && !replicas.isEmpty()) {
            return Reach.NOTHING;
        }
        long settled = replicas.stream()
                .filter(broker -> !partition.adding().contains(broker.brokerId()))
                .count();
        return candidates >= Math.min(partition.minIsr(), settled) ? Reach.WRITES : Reach.LEADS;
    }
}
