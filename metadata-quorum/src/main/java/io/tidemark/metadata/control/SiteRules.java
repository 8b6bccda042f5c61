// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.SiteLayout;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.VoterRacks;
import io.tidemark.wire.ReservedNames;
import io.tidemark.wire.SiteDefaults;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What {@code primary.rack} requires of brokers and voters. Each check returns one line with the problem, or null. */
final class SiteRules {
    private static final String KEY = Sites.PRIMARY_RACK;
    private static final int BROKERS_MIN = SiteDefaults.REPLICATION_FACTOR / 2;

    private SiteRules() {}

    /** A drill depends on where it put its canary topic. */
    static boolean isExempt(String topicName) {
        return topicName.startsWith(ReservedNames.DRILL_PREFIX);
    }

    /** Three replicas were the default, and one site would have only one of them. Other numbers were somebody's choice. */
    static int adoptedFactor(String topicName, int replicaCount) {
        boolean isInternal =
                topicName.equals(ReservedNames.OFFSETS_TOPIC) || topicName.equals(ReservedNames.TRANSACTION_TOPIC);
        return isInternal || replicaCount == 3 ? Math.max(replicaCount, SiteDefaults.REPLICATION_FACTOR) : replicaCount;
    }

    /** The sites, or the racks that would become them. */
    static List<String> racks(ClusterImage image) {
        return Sites.primary(image) != null
                ? Sites.names(image)
                : image.brokers().values().stream()
                        .map(BrokerImage::rack)
                        .distinct()
                        .sorted()
                        .toList();
    }

    /** A switchover and a removal must work in any outage, so only the first setting checks the cluster. */
    static @Nullable String valueProblem(ClusterImage image, @Nullable String value) {
        if (image.featureLevel() < FeatureLevel.TWO_SITES) {
            return KEY + " needs feature level " + FeatureLevel.TWO_SITES
                    + "; upgrade all nodes and run `tidemark features upgrade`";
        }
        if (value == null) {
            return null;
        }
        boolean isFirst = Sites.primary(image) == null;
        String problem = isFirst ? racksProblem(image) : null;
        if (problem == null && !racks(image).contains(value)) {
            return KEY + " must be one of the sites " + racks(image) + "; to turn it off, remove it";
        }
        if (problem == null && isFirst) {
            problem = shortage(image, racks(image), id -> !BalancerCommands.isDecommissioned(image, id));
            problem = problem == null ? votersProblem(image) : problem;
        }
        return problem == null ? null : KEY + " cannot be set, because " + problem;
    }

    private static @Nullable String racksProblem(ClusterImage image) {
        for (BrokerImage broker : image.brokers().values()) {
            if (broker.rack().isEmpty()) {
                return "broker " + broker.brokerId() + " has no rack; set its broker.rack to its site and restart it";
            }
        }
        List<String> racks = racks(image);
        if (racks.size() == 2) {
            return null;
        }
        return "the brokers are in the racks " + racks + ", and it needs exactly two; "
                + (racks.size() < 2
                        ? "add brokers in another site"
                        : "use min.insync.racks=2 instead, or decommission and unregister the other racks' brokers");
    }

    private static @Nullable String votersProblem(ClusterImage image) {
        SortedMap<Integer, String> voters = VoterRacks.all(image);
        if (voters.isEmpty()) {
            return "the voters' racks are not known; set broker.rack on every voter, or retry in a few seconds";
        }
        for (Map.Entry<Integer, String> voter : voters.entrySet()) {
            int together = Collections.frequency(voters.values(), voter.getValue());
            if (voter.getValue().isEmpty()) {
                return "the rack of voter " + voter.getKey() + " is not known; run it with broker.rack set to its site";
            } else if (2 * together >= voters.size()) {
                return "rack " + voter.getValue() + " has " + together + " of the " + voters.size()
                        + " voters, so its loss would stop the cluster; spread the voters over three sites";
            }
        }
        return null;
    }

    /** Whether these sites keep enough brokers for their halves of new and existing topics. */
    static @Nullable String shortage(ClusterImage image, Collection<String> sites, Predicate<Integer> remains) {
        for (String site : sites) {
            long brokers = image.brokers().values().stream()
                    .filter(broker -> broker.rack().equals(site) && remains.test(broker.brokerId()))
                    .count();
            String lacks = "site " + site + " would have " + brokers + " broker(s), and ";
            if (brokers < BROKERS_MIN) {
                return lacks + "each site needs " + BROKERS_MIN + "; add a broker there";
            }
            for (TopicImage topic : image.topics().values()) {
                int needed = topic.isDeleted() ? 0 : needed(image, topic, site);
                if (needed > brokers) {
                    return lacks + "topic " + topic.name() + " needs " + needed
                            + "; add a broker there, or lower the topic's replication factor";
                }
            }
        }
        return null;
    }

    /** Once a partition is spread, its replicas stay in their sites. */
    private static int needed(ClusterImage image, TopicImage topic, String site) {
        SiteLayout inSite = Sites.layout(image, site);
        int needed = 0;
        for (int number = 0; number < topic.partitions().size(); number++) {
            List<Integer> replicas = topic.partitions().get(number).target();
            boolean isSpread = Sites.primary(image) != null
                    && !image.rows(Sites.ADOPTIONS).containsKey(new PartitionKey(topic.topicId(), number));
            needed = Math.max(
                    needed,
                    isSpread ? BrokerIds.where(replicas, inSite::isPrimary).size() : replicas.size() / 2);
        }
        return needed;
    }

    /** A broker that changed its site would take its replicas along, unnoticed. */
    static @Nullable String registrationProblem(ClusterImage image, int brokerId, String rack) {
        List<String> sites = Sites.names(image);
        if (sites.isEmpty()) {
            return null;
        }
        String has = "broker " + brokerId + " has " + (rack.isEmpty() ? "no broker.rack" : "broker.rack=" + rack);
        if (!sites.contains(rack)) {
            return has + ", but with " + KEY + " every broker must be in one of the sites " + sites
                    + "; correct broker.rack, or remove " + KEY;
        }
        BrokerImage previous = image.brokers().get(brokerId);
        if (previous == null || previous.rack().equals(rack)) {
            return null;
        }
        boolean hasReplicas = image.topics().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(partition -> partition.replicas().contains(brokerId));
        return hasReplicas
                ? has + ", but it holds replicas for site " + previous.rack()
                        + "; correct broker.rack, or start it with a new node.id"
                : null;
    }

    /** Whether the controller can choose this many replicas for a new partition. */
    static @Nullable String placementProblem(ClusterImage image, int replicationFactor) {
        for (String site : Sites.names(image)) {
            int brokers = ReplicaPlacement.candidates(image, site).size();
            if (brokers < replicationFactor / 2) {
                return "with " + KEY + ", replication factor " + replicationFactor + " needs " + replicationFactor / 2
                        + " brokers in each site, but " + site + " has " + brokers
                        + "; add a broker there, lower the replication factor, or remove " + KEY;
            }
        }
        return null;
    }

    /** Whether a new partition can have the replicas that a client chose. */
    static @Nullable String assignmentProblem(ClusterImage image, String topicName, List<List<Integer>> assignment) {
        SiteLayout layout = Sites.layout(image);
        if (layout == null || isExempt(topicName)) {
            return null;
        }
        return assignment.stream()
                .map(layout::problem)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }
}
