// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.diagnostics.TopicSafety.Answer;
import io.tidemark.diagnostics.TopicSafety.Verdict;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.QuorumVoter;
import io.tidemark.v1.TopicDescription;
import io.tidemark.wire.ReservedNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Judges whether a cluster across two sites would continue without either of them. An application needs the internal
 * topics and the quorum as much as its own topic, so they are part of every answer. Pure.
 */
final class SiteSafety {
    private static final Answer CONTINUES =
            new Answer(Verdict.YES, "both sites have every acks=all record, and either would continue alone");

    private final BrokerSites sites;
    private final QuorumHealth quorum;
    private final Answer shared;

    /**
     * A judge for a cluster whose layout spans sites.
     *
     * @param visible all topics that the caller may describe
     * @param mayDescribe whether the caller would see a topic of this name
     */
    SiteSafety(BrokerSites sites, QuorumHealth quorum, List<TopicDescription> visible, Predicate<String> mayDescribe) {
        this.sites = sites;
        this.quorum = quorum;
        List<Answer> answers =
                new ArrayList<>(List.of(failover(voter -> quorum.live().contains(voter.getNodeId()))));
        for (TopicDescription topic : visible) {
            if (ReservedNames.isInternalTopic(topic.getName())) {
                Answer own = replicas(topic);
                // The records of other topics still survive.
                answers.add(
                        own.verdict() == Verdict.YES
                                ? own
                                : new Answer(
                                        Verdict.PARTLY,
                                        "records survive, but in " + topic.getName() + ", " + own.reason()));
            }
        }
        Stream.of(ReservedNames.OFFSETS_TOPIC, ReservedNames.TRANSACTION_TOPIC)
                .filter(name ->
                        visible.stream().noneMatch(topic -> topic.getName().equals(name)))
                .filter(mayDescribe.negate())
                .forEach(name -> answers.add(
                        new Answer(Verdict.UNKNOWN, "records survive, but this user may not describe " + name)));
        this.shared = weakest(answers.stream());
    }

    Answer of(TopicDescription topic) {
        if (quorum.isDown()) {
            return new Answer(Verdict.UNKNOWN, "the metadata is stale while the quorum is down");
        }
        Answer own = replicas(topic);
        return own.verdict() == Verdict.YES ? shared : own;
    }

    /** What the layout does and does not cover, whatever is in sync now. */
    List<Finding> findings(List<TopicDescription> topics) {
        List<Finding> findings = new ArrayList<>();
        findings.add(new Finding(
                FindingCode.SITE_FAULT_TOLERANCE,
                Resource.CLUSTER,
                "spans the sites " + String.join(" and ", sites.names()) + ", and "
                        + sites.names().get(0)
                        + " is the primary; a lost cluster, as after a bad upgrade, is not covered and needs a mirror or a backup",
                ""));
        Answer failover = failover(voter -> true);
        if (failover.verdict() != Verdict.YES) {
            findings.add(
                    new Finding(
                            FindingCode.QUORUM_NEEDS_SITE,
                            Resource.QUORUM,
                            "may not outlast a site: " + failover.reason(),
                            "run a voter in each site and one in a third, each with its broker.rack and a network path to the others"));
        }
        topics.forEach(topic -> needsSite(topic).ifPresent(findings::add));
        return findings;
    }

    private Optional<Finding> needsSite(TopicDescription topic) {
        for (PartitionRecord partition : topic.getPartitionsList()) {
            for (String site : sites.names()) {
                List<Integer> replicas = BrokerSites.settled(partition);
                int remaining = sites.outside(site, replicas).size();
                if (remaining < partition.getMinIsr()) {
                    return Optional.of(new Finding(
                            FindingCode.TOPIC_NEEDS_SITE,
                            Resource.topic(topic.getName()),
                            "would refuse writes with acks=all without site " + site + ": partition "
                                    + partition.getPartition() + " has " + remaining + " of its " + replicas.size()
                                    + " replica(s) elsewhere and needs " + partition.getMinIsr(),
                            partition.getAddingCount() > 0
                                    ? "wait for its reassignment"
                                    : "give it " + Math.max(2, partition.getMinIsr())
                                            + " replicas in each site with 'tidemark topic alter NAME --replication-factor "
                                            + 2 * Math.max(2, partition.getMinIsr()) + "'"));
                }
            }
        }
        return Optional.empty();
    }

    private Answer replicas(TopicDescription topic) {
        if (topic.getPartitionsCount() == 0) {
            return new Answer(Verdict.UNKNOWN, "its partitions could not be described");
        }
        return weakest(topic.getPartitionsList().stream()
                .flatMap(partition -> sites.names().stream().map(site -> without(site, partition))));
    }

    private Answer without(String site, PartitionRecord partition) {
        String subject = "partition " + partition.getPartition() + " ";
        int inSync = sites.outside(site, partition.getIsrList()).size();
        if (inSync == 0) {
            // Eligible leader replicas hold every acknowledged record too.
            return sites.outside(site, partition.getElrList()).isEmpty()
                    ? new Answer(Verdict.NO, subject + "has no complete copy outside site " + site)
                    : new Answer(
                            Verdict.PARTLY,
                            subject + "has only an out-of-sync copy outside site " + site
                                    + ", whose disk may be lost already");
        }
        if (inSync < partition.getMinIsr() || partition.getMinRacks() > 1) {
            return new Answer(
                    Verdict.PARTLY,
                    subject + "would keep its records but refuse writes with acks=all without site " + site
                            + (inSync < partition.getMinIsr() ? "" : ", until min.insync.racks is 1"));
        }
        return CONTINUES;
    }

    /** Whether those of the voters that count keep a majority without either site. */
    private Answer failover(Predicate<QuorumVoter> counts) {
        Map<Integer, String> known = quorum.withVoters(sites.racks());
        List<String> racks = quorum.voters().stream()
                .filter(counts)
                .map(voter -> known.getOrDefault(voter.getNodeId(), ""))
                .toList();
        long unplaced = racks.stream().filter(String::isEmpty).count();
        return weakest(sites.names().stream().map(site -> {
            long elsewhere = racks.stream().filter(rack -> !rack.equals(site)).count();
            if (!quorum.voters().isEmpty() && elsewhere < quorum.majority()) {
                return new Answer(
                        Verdict.PARTLY, "records survive, but nothing fails over without the voters of site " + site);
            }
            if (elsewhere - unplaced < quorum.majority()) {
                return new Answer(
                        Verdict.UNKNOWN, "records survive, but failover depends on voters whose racks are unknown");
            }
            return election(
                    site,
                    quorum.voters().stream()
                            .filter(counts)
                            .filter(voter -> !site.equals(known.get(voter.getNodeId())))
                            .toList());
        }));
    }

    private Answer election(String site, List<QuorumVoter> others) {
        return quorum.canElect(others)
                ? CONTINUES
                : new Answer(
                        Verdict.PARTLY,
                        "records survive, but nothing fails over without site " + site + ", because the voters "
                                + others.stream()
                                        .map(QuorumVoter::getNodeId)
                                        .sorted()
                                        .toList()
                                + " cannot reach each other");
    }

    private static Answer weakest(Stream<Answer> answers) {
        return answers.max(Comparator.comparing(Answer::verdict)).orElseThrow();
    }
}
