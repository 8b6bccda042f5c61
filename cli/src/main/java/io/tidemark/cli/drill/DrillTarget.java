// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.drill;

import io.tidemark.cli.health.Findings;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.diagnostics.Diagnostics;
import io.tidemark.diagnostics.Finding;
import io.tidemark.diagnostics.PartitionHealth;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.QuorumVoter;
import io.tidemark.v1.TopicDescription;
import io.tidemark.warning.Names;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The broker or rack that a leader-loss drill takes away.
 *
 * @param rack null unless the target is a whole rack
 * @param topics the topics with a replica on it
 * @param ledPartitions how many partitions it leads
 * @param otherBrokers the addresses of all other brokers
 */
record DrillTarget(
        List<BrokerDescription> brokers,
        @Nullable String rack,
        List<TopicDescription> topics,
        int ledPartitions,
        boolean isController,
        String otherBrokers) {
    private static final long WEAK_WRITE_MS = Duration.ofHours(1).toMillis();
    private static final int REASONS_SHOWN = 3;

    /** Returns the wanted broker, or else the one that leads most among those that can be spared. Throws if that is unsafe. */
    static DrillTarget choose(Admin admin, @Nullable Integer wanted, boolean acceptRisk) {
        DescribeClusterResponse cluster = admin.describeCluster();
        if (cluster.getBrokersCount() < 2) {
            throw unsafe(List.of("no other broker can take over"), "add brokers");
        }
        List<TopicDescription> topics = admin.describeTopics(List.of());
        List<DrillTarget> candidates = cluster.getBrokersList().stream()
                .filter(broker -> wanted == null ? !broker.getDraining() : wanted == broker.getBrokerId())
                .map(broker -> of(List.of(broker), null, cluster, topics))
                .sorted(Comparator.comparing(DrillTarget::ledPartitions)
                        .reversed()
                        .thenComparing(DrillTarget::isController))
                .toList();
        if (candidates.isEmpty()) {
            throw CommandException.failed((wanted == null ? "every broker is draining" : "there is no broker " + wanted)
                    + "; see 'tidemark broker list'");
        }
        return firstSafe(admin, candidates, acceptRisk);
    }

    /** Returns all brokers of the rack. Throws if losing them is unsafe. */
    static DrillTarget ofRack(Admin admin, String rack, boolean acceptRisk) {
        DescribeClusterResponse cluster = admin.describeCluster();
        List<BrokerDescription> brokers = cluster.getBrokersList().stream()
                .filter(broker -> !rack.isEmpty() && broker.getRack().equals(rack))
                .toList();
        if (brokers.isEmpty()) {
            throw CommandException.failed("no broker is in rack '" + rack + "'; see 'tidemark broker list'");
        }
        if (brokers.size() == cluster.getBrokersCount()) {
            throw unsafe(List.of("no other broker can take over"), "add brokers in another rack");
        }
        requireQuorumWithout(rack, idsOf(brokers), admin.describeQuorum().getVotersList());
        return firstSafe(admin, List.of(of(brokers, rack, cluster, admin.describeTopics(List.of()))), acceptRisk);
    }

    /** The rack's voters keep running, so the drill would pass although the real loss stops the cluster. */
    private static void requireQuorumWithout(String rack, List<Integer> brokerIds, List<QuorumVoter> voters) {
        long inside = voters.stream()
                .filter(voter -> voter.getRack().equals(rack) || brokerIds.contains(voter.getNodeId()))
                .count();
        if (inside > 0 && 2 * inside >= voters.size()) {
            throw CommandException.failed(
                    "the cluster would not survive the loss of rack " + rack + ", which has " + inside + " of the "
                            + voters.size() + " voters; add a voter elsewhere with 'tidemark quorum add'");
        }
    }

    private static DrillTarget firstSafe(Admin admin, List<DrillTarget> candidates, boolean acceptRisk) {
        List<Finding> problems = new Diagnostics(admin).health();
        if (!problems.isEmpty()) {
            throw unsafe(Findings.summaries(problems), "wait until 'tidemark cluster health' passes");
        }
        List<CommandException> objections = new ArrayList<>();
        for (DrillTarget candidate : candidates) {
            CommandException objection = candidate.objection(admin, acceptRisk);
            if (objection == null) {
                return candidate;
            }
            objections.add(objection);
        }
        throw objections.get(0);
    }

    private static DrillTarget of(
            List<BrokerDescription> brokers,
            @Nullable String rack,
            DescribeClusterResponse cluster,
            List<TopicDescription> topics) {
        List<Integer> ids = idsOf(brokers);
        List<TopicDescription> hosted = topics.stream()
                .filter(topic -> hosted(topic, ids).findAny().isPresent())
                .toList();
        long led = hosted.stream()
                .flatMap(topic -> hosted(topic, ids))
                .filter(partition -> ids.contains(partition.getLeader()))
                .count();
        String others = cluster.getBrokersList().stream()
                .filter(other -> !ids.contains(other.getBrokerId()))
                .map(other -> NodeAddress.of(other.getEndpoint()).toString())
                .collect(Collectors.joining(","));
        return new DrillTarget(brokers, rack, hosted, (int) led, ids.contains(cluster.getControllerId()), others);
    }

    /** The only broker, or the first of the rack. */
    BrokerDescription broker() {
        return brokers.get(0);
    }

    int id() {
        return broker().getBrokerId();
    }

    List<Integer> ids() {
        return idsOf(brokers);
    }

    String label() {
        return rack == null ? "broker " + id() : "rack " + rack;
    }

    /** Whether each broker is in every ISR that it belongs in. */
    boolean isInSync(List<TopicDescription> current) {
        return ids().stream().allMatch(id -> current.stream()
                .flatMap(topic -> hosted(topic, List.of(id)))
                .allMatch(partition -> partition.getIsrList().contains(id)
                        || partition.getAddingList().contains(id)));
    }

    private @Nullable CommandException objection(Admin admin, boolean acceptRisk) {
        List<String> blockers = topicsWhere(
                partition -> new PartitionHealth(remainder(partition)).isUnderMinIsr(), "would refuse writes");
        if (!blockers.isEmpty()) {
            return unsafe(
                    blockers,
                    "add replicas with 'tidemark topic alter NAME --replication-factor N'"
                            + (rack == null ? "" : ", or lower min.insync.racks"));
        }
        List<String> risks = new ArrayList<>(
                topicsWhere(partition -> remainder(partition).getIsrCount() < 2, "would keep new records on one disk"));
        brokers.stream()
                .flatMap(broker -> admin.describeReplicas(broker, List.of()).getReplicasList().stream())
                .filter(replica -> replica.hasSinceWeakWriteMs() && replica.getSinceWeakWriteMs() <= WEAK_WRITE_MS)
                .map(replica -> "topic " + replica.getTopic()
                        + " was written without acks=all in the last hour, and such records can be lost")
                .distinct()
                .forEach(risks::add);
        return acceptRisk || risks.isEmpty() ? null : unsafe(risks, "change that, or pass --accept-risk");
    }

    private List<String> topicsWhere(Predicate<PartitionRecord> condition, String consequence) {
        return topics.stream()
                .filter(topic -> hosted(topic, ids()).anyMatch(condition))
                .map(topic -> "topic " + topic.getName() + " " + consequence + " without " + label())
                .toList();
    }

    /** The partition as it would be during the outage. */
    private PartitionRecord remainder(PartitionRecord partition) {
        List<Integer> isr = new ArrayList<>(partition.getIsrList());
        isr.removeAll(ids());
        return partition.toBuilder().clearIsr().addAllIsr(isr).build();
    }

    private static List<Integer> idsOf(List<BrokerDescription> brokers) {
        return brokers.stream().map(BrokerDescription::getBrokerId).toList();
    }

    private static Stream<PartitionRecord> hosted(TopicDescription topic, List<Integer> brokerIds) {
        return topic.getPartitionsList().stream()
                .filter(partition -> !Collections.disjoint(partition.getReplicasList(), brokerIds));
    }

    static CommandException unsafe(List<String> reasons, String remedy) {
        String more = Names.andMore(reasons.size() - REASONS_SHOWN);
        return CommandException.failed("the drill is not safe now: "
                + reasons.stream().limit(REASONS_SHOWN).collect(Collectors.joining("; ")) + more + "; " + remedy);
    }
}
