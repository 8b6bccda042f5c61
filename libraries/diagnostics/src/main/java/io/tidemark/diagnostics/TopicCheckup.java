// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Checks one topic's settings and state, and reports which failures it tolerates. Pure. */
final class TopicCheckup {
    private static final String UNCLEAN_ELECTION = "unclean.leader.election.enable";
    private static final String DURABILITY = "durability";

    private final TopicDescription topic;
    private final Map<String, String> configs;
    private final Map<Integer, String> racks;
    private final List<Finding> findings = new ArrayList<>();

    /**
     * A checkup.
     *
     * @param configs the configs in force for the topic
     * @param racks racks of the brokers by id; brokers without one are left out
     */
    TopicCheckup(TopicDescription topic, Map<String, String> configs, Map<Integer, String> racks) {
        this.topic = topic;
        this.configs = configs;
        this.racks = racks;
    }

    /** The topic's own values of the configs that the checkup reads. */
    static List<String> overrides(TopicDescription topic) {
        return List.of(
                topic.getConfigsOrDefault(UNCLEAN_ELECTION, ""),
                topic.getConfigsOrDefault(DURABILITY, ""),
                topic.getConfigsOrDefault("flush.messages", ""));
    }

    /** @param fullBrokers the brokers whose disks reject writes */
    List<Finding> run(Set<Resource> fullBrokers, boolean spansSites) {
        int replicas = fewestReplicas();
        int minIsr = Math.min(replicas, fewestMinIsr());
        checkReplicas(replicas, minIsr);
        checkRacks();
        checkMinRacks(spansSites);
        if (configs.getOrDefault(UNCLEAN_ELECTION, "false").equals("true")) {
            add(
                    FindingCode.TOPIC_UNCLEAN_ELECTION_ENABLED,
                    "has unclean.leader.election.enable=true: acknowledged records can be lost if all in-sync replicas fail",
                    "disable it unless availability matters more than durability");
        }
        topic.getConfigNotesList()
                .forEach(note -> add(
                        FindingCode.TOPIC_CONFIG_NOT_APPLIED,
                        "has a config that is not applied as set: " + note,
                        "check that no application relies on it; 'tidemark topic alter NAME --remove KEY' removes it"));
        checkState();
        survives(replicas, minIsr, fullBrokers);
        return findings;
    }

    private void checkReplicas(int replicas, int minIsr) {
        if (replicas == 1) {
            add(
                    FindingCode.TOPIC_SINGLE_REPLICA,
                    "has one replica: losing one disk loses records",
                    "give it three replicas with 'tidemark topic alter NAME --replication-factor 3'");
        } else if (minIsr == 1) {
            add(
                    FindingCode.TOPIC_MIN_ISR_ONE,
                    "has min.insync.replicas=1: an acknowledged record may be on only one disk",
                    "set it to 2 or more");
        } else if (minIsr == replicas) {
            add(
                    FindingCode.TOPIC_MIN_ISR_ALL,
                    "has min.insync.replicas equal to its replication factor: writes with acks=all fail if any replica is down",
                    "add a replica");
        }
    }

    private void checkRacks() {
        if (new TreeSet<>(racks.values()).size() < 2) {
            return;
        }
        List<Integer> inOneRack = topic.getPartitionsList().stream()
                .filter(partition ->
                        partition.getReplicasCount() > 1 && racksOf(partition).size() < 2)
                .map(PartitionRecord::getPartition)
                .toList();
        if (!inOneRack.isEmpty()) {
            add(
                    FindingCode.TOPIC_SINGLE_RACK,
                    "has all replicas of partition(s) " + inOneRack + " in one rack",
                    "spread them with 'tidemark partition reassign --plan'");
        }
    }

    private void checkMinRacks(boolean spansSites) {
        List<Integer> withoutSpare = topic.getPartitionsList().stream()
                .filter(partition -> partition.getMinRacks() > 1
                        && new PartitionHealth(partition).racksOf(partition.getReplicasList())
                                == partition.getMinRacks())
                .map(PartitionRecord::getPartition)
                .toList();
        if (!withoutSpare.isEmpty()) {
            add(
                    FindingCode.TOPIC_MIN_RACKS_ALL,
                    "has min.insync.racks equal to the racks of partition(s) " + withoutSpare
                            + ": writes with acks=all fail if any of them is down",
                    spansSites
                            ? "set it to 1 if writes should continue on one site"
                            : "place a replica in another rack");
        }
    }

    private Set<String> racksOf(PartitionRecord partition) {
        Set<String> used = new TreeSet<>();
        partition.getReplicasList().forEach(id -> used.add(racks.getOrDefault(id, "broker " + id)));
        return used;
    }

    private void checkState() {
        for (PartitionRecord partition : topic.getPartitionsList()) {
            new PartitionHealth(partition).problem(topic.getName()).ifPresent(findings::add);
            if (partition.getLastUncleanLeaderEpoch() > 0) {
                String cause = partition.getReplicasCount() == 1
                        ? "resumed on a possibly incomplete log"
                        : "had an unclean election";
                findings.add(new Finding(
                        FindingCode.PARTITION_UNCLEAN_ELECTION,
                        Resource.partition(topic.getName(), partition.getPartition()),
                        cause + " in leader epoch " + partition.getLastUncleanLeaderEpoch()
                                + ": acknowledged records may have been lost",
                        "compare the partition with its source and resend missing records"));
            }
        }
    }

    private void survives(int replicas, int minIsr, Set<Resource> fullBrokers) {
        int minRacks = topic.getPartitionsList().stream()
                .mapToInt(PartitionRecord::getMinRacks)
                .min()
                .orElse(0);
        boolean isFlushed = configs.getOrDefault(DURABILITY, "replicated").equals("flushed");
        String writes = topic.getPartitionsList().stream()
                        .anyMatch(partition -> fullBrokers.contains(Resource.broker(partition.getLeader())))
                ? " but rejects them now, because a leader's disk is full"
                : " and accepts them with " + (replicas - minIsr) + " replica(s) down in total";
        add(
                FindingCode.TOPIC_FAULT_TOLERANCE,
                "keeps acks=all records through the loss of " + (minIsr - 1) + " disk(s)"
                        + (minRacks > 1 ? " or " + (minRacks - 1) + " rack(s)" : "") + writes
                        + "; a power failure of all brokers "
                        + (isFlushed
                                ? "loses none"
                                : "can lose the newest, because of durability=replicated, which is also the"
                                        + " default until an upgrade has raised the feature level"),
                "");
    }

    private int fewestReplicas() {
        return topic.getPartitionsList().stream()
                .mapToInt(PartitionRecord::getReplicasCount)
                .min()
                .orElse(1);
    }

    private int fewestMinIsr() {
        return topic.getPartitionsList().stream()
                .mapToInt(partition -> Math.max(partition.getMinIsr(), partition.getMinRacks()))
                .min()
                .orElse(1);
    }

    private void add(FindingCode code, String message, String remedy) {
        findings.add(new Finding(code, Resource.topic(topic.getName()), message, remedy));
    }
}
