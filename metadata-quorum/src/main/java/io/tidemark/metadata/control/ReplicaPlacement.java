// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.SiteLayout;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Chooses the replicas of a new topic's partitions. The replicas of a partition lie in as many racks as there are;
 * leaders are spread evenly over the brokers and, where these are even, over the racks; followers are spread evenly, and
 * so are the brokers that come after a given leader, so that its load spreads when it fails. What is even within the
 * topic goes first, then what evens out the cluster. The same image and entropy give the same choice.
 *
 * <p>Brokers that are fenced, shut down or drained are used only when there are too few others. Only a drained one can then be
 * the preferred leader, and only when all are drained.
 *
 * <p>With {@code primary.rack}, each site's half is placed by itself, on stopped brokers if the site is away. So the leaders are
 * even in whichever site is the primary.
 */
final class ReplicaPlacement {
    private static final Comparator<Load> BY_LEADERS = Comparator.<Load>comparingInt(load -> load.topicLeaders)
            .thenComparingInt(load -> load.rack.topicLeaders)
            .thenComparingInt(load -> load.topicReplicas)
            .thenComparingInt(load -> load.clusterLeaders)
            .thenComparingInt(load -> load.clusterReplicas)
            .thenComparingInt(load -> load.rank);

    private final List<Load> brokers = new ArrayList<>();
    /** Selects those of a partition's replicas that count here. */
    private final UnaryOperator<List<Integer>> part;

    private ReplicaPlacement(
            ClusterImage image, List<BrokerImage> usable, long entropy, UnaryOperator<List<Integer>> part) {
        this.part = part;
        Map<Integer, Load> loads = new TreeMap<>();
        Map<String, Rack> racks = new TreeMap<>();
        boolean anyWilling = usable.stream().anyMatch(BrokerImage::takesLeaders);
        boolean anyEligible = usable.stream().anyMatch(BrokerImage::isEligible);
        int first = (int) Long.remainderUnsigned(entropy, usable.size());
        for (int i = 0; i < usable.size(); i++) {
            BrokerImage broker = usable.get(i);
            Rack rack = racks.computeIfAbsent(broker.rack(), unused -> new Rack());
            Load load = new Load(
                    broker.brokerId(),
                    anyWilling ? broker.takesLeaders() : broker.isEligible() || !anyEligible,
                    !broker.isEligible() && image.featureLevel() >= FeatureLevel.STOPPED_REPLICAS,
                    rack,
                    Math.floorMod(i - first, usable.size()));
            loads.put(broker.brokerId(), load);
            brokers.add(load);
        }
        for (TopicImage topic : image.topics().values()) {
            topic.partitions().forEach(partition -> count(loads, part.apply(partition.replicas())));
        }
    }

    private static void count(Map<Integer, Load> loads, List<Integer> replicas) {
        for (int i = 0; i < replicas.size(); i++) {
            Load load = loads.get(replicas.get(i));
            if (load != null) {
                load.clusterReplicas++;
                load.clusterLeaders += i == 0 ? 1 : 0;
            }
        }
    }

    /** Brokers that may get replicas, in order of their ids: those that are shut down only from {@link FeatureLevel#STOPPED_REPLICAS}. */
    static List<BrokerImage> candidates(ClusterImage image) {
        return image.brokers().values().stream()
                .filter(broker ->
                        !broker.inControlledShutdown() || image.featureLevel() >= FeatureLevel.STOPPED_REPLICAS)
                .filter(broker -> !BalancerCommands.isDecommissioned(image, broker.brokerId()))
                .toList();
    }

    /** The candidates in one site. */
    static List<BrokerImage> candidates(ClusterImage image, String site) {
        return candidates(image).stream()
                .filter(broker -> broker.rack().equals(site))
                .toList();
    }

    /** The same for a topic with this effective min.insync.racks. */
    static List<List<Integer>> place(
            ClusterImage image, long entropy, int partitionCount, int replicationFactor, int minRacks) {
        return place(parts(image, entropy, replicationFactor, minRacks), List.of(), partitionCount);
    }

    /** The placement of so many of each partition's replicas. */
    private record Part(ReplicaPlacement placement, int replicaCount) {}

    private static List<Part> parts(ClusterImage image, long entropy, int replicationFactor, int minRacks) {
        List<String> sites = Sites.names(image);
        if (sites.isEmpty()) {
            List<BrokerImage> usable = usable(candidates(image), replicationFactor, minRacks);
            return List.of(new Part(new ReplicaPlacement(image, usable, entropy, all -> all), replicationFactor));
        }
        int inPrimary = Math.min(
                (replicationFactor + 1) / 2, candidates(image, sites.get(0)).size());
        if (replicationFactor == 1 && candidates(image, sites.get(0)).stream().noneMatch(BrokerImage::isEligible)) {
            inPrimary = 0;
        }
        List<Part> parts = new ArrayList<>();
        for (String site : sites) {
            int count = site.equals(sites.get(0)) ? inPrimary : replicationFactor - inPrimary;
            if (count > 0) {
                SiteLayout inSite = Sites.layout(image, site);
                List<BrokerImage> usable = usable(candidates(image, site), count, 1);
                parts.add(new Part(
                        new ReplicaPlacement(image, usable, entropy, all -> BrokerIds.where(all, inSite::isPrimary)),
                        count));
            }
        }
        return parts;
    }

    private static List<List<Integer>> place(List<Part> parts, List<PartitionImage> present, int partitionCount) {
        parts.forEach(part -> present.forEach(part.placement::countOfTopic));
        List<List<Integer>> partitions = new ArrayList<>();
        for (int i = 0; i < partitionCount; i++) {
            List<Integer> replicas = new ArrayList<>();
            parts.forEach(part -> replicas.addAll(part.placement.placeOne(part.replicaCount)));
            partitions.add(List.copyOf(replicas));
        }
        return partitions;
    }

    /** The candidates that serve best, as long as they are enough and in enough racks. */
    private static List<BrokerImage> usable(List<BrokerImage> all, int replicationFactor, int minRacks) {
        List<BrokerImage> candidates = all;
        if (minRacks > 1) {
            // A broker without a rack would pass for a rack of its own.
            List<BrokerImage> placed = candidates.stream()
                    .filter(broker -> !broker.rack().isEmpty())
                    .toList();
            if (placed.size() >= replicationFactor && placed.stream().anyMatch(BrokerImage::isEligible)) {
                candidates = placed;
            }
        }
        Predicate<List<BrokerImage>> suffice = brokers ->
                brokers.size() >= replicationFactor && (minRacks == 1 || RackMinimum.span(brokers) >= minRacks);
        List<BrokerImage> willing =
                candidates.stream().filter(BrokerImage::takesLeaders).toList();
        if (suffice.test(willing)) {
            return willing;
        }
        List<BrokerImage> live =
                candidates.stream().filter(BrokerImage::isEligible).toList();
        return suffice.test(live) ? live : candidates;
    }

    /** The same for partitions that are added to a topic, evening it out as a whole. */
    static List<List<Integer>> placeMore(
            ClusterImage image, long entropy, TopicImage topic, int partitionCount, int replicationFactor) {
        int minRacks = RackMinimum.of(TopicConfigs.of(image, topic.topicId()), replicationFactor);
        return place(parts(image, entropy, replicationFactor, minRacks), topic.partitions(), partitionCount);
    }

    private void countOfTopic(PartitionImage partition) {
        List<Integer> replicas = part.apply(partition.replicas());
        for (Load load : brokers) {
            int place = replicas.indexOf(load.brokerId);
            load.topicReplicas += place >= 0 ? 1 : 0;
            load.topicLeaders += place == 0 ? 1 : 0;
            load.rack.topicLeaders += place == 0 ? 1 : 0;
        }
    }

    private List<Integer> placeOne(int replicationFactor) {
        brokers.forEach(load -> load.rack.partitionReplicas = 0);
        List<Load> chosen = new ArrayList<>();
        Load leader = least(BY_LEADERS, chosen, true);
        leader.topicLeaders++;
        leader.rack.topicLeaders++;
        leader.clusterLeaders++;
        take(leader, chosen);
        while (chosen.size() < replicationFactor) {
            boolean successor = chosen.size() == 1;
            Load follower = least(successor ? bySuccession(leader) : byFollowers(), chosen, false);
            if (successor) {
                leader.successors.merge(follower.brokerId, 1, Integer::sum);
            }
            take(follower, chosen);
        }
        return chosen.stream().map(load -> load.brokerId).toList();
    }

    private static Comparator<Load> byFollowers() {
        return Comparator.<Load>comparingInt(load -> load.rack.partitionReplicas)
                .thenComparing(load -> load.isLastResort)
                .thenComparingInt(load -> load.topicReplicas)
                .thenComparingInt(load -> load.clusterReplicas)
                .thenComparingInt(load -> load.rank);
    }

    private static Comparator<Load> bySuccession(Load leader) {
        return Comparator.<Load>comparingInt(load -> load.rack.partitionReplicas)
                .thenComparing(load -> load.isLastResort)
                .thenComparingInt(load -> load.topicReplicas)
                .thenComparingInt(load -> leader.successors.getOrDefault(load.brokerId, 0))
                .thenComparingInt(load -> load.clusterReplicas)
                .thenComparingInt(load -> load.rank);
    }

    private Load least(Comparator<Load> order, List<Load> chosen, boolean onlyLeaders) {
        return brokers.stream()
                .filter(load -> !chosen.contains(load) && (load.mayLead || !onlyLeaders))
                .min(order)
                .orElseThrow(() -> new IllegalArgumentException("too few brokers for the replication factor"));
    }

    private static void take(Load load, List<Load> chosen) {
        load.topicReplicas++;
        load.clusterReplicas++;
        load.rack.partitionReplicas++;
        chosen.add(load);
    }

    /** A rack's share of the topic, and of the partition that is being placed. */
    private static final class Rack {
        int topicLeaders;
        int partitionReplicas;
    }

    /** A broker's share of the topic and of the cluster. */
    private static final class Load {
        final int brokerId;
        final boolean mayLead;
        /** A partition with too few running replicas would refuse writes. */
        final boolean isLastResort;

        final Rack rack;
        final int rank;
        final Map<Integer, Integer> successors = new TreeMap<>();
        int topicLeaders;
        int topicReplicas;
        int clusterLeaders;
        int clusterReplicas;

        Load(int brokerId, boolean mayLead, boolean isLastResort, Rack rack, int rank) {
            this.isLastResort = isLastResort;
            this.brokerId = brokerId;
            this.mayLead = mayLead;
            this.rack = rack;
            this.rank = rank;
        }
    }
}
