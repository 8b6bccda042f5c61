// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/** Removes a follower of a partition, waits until its log is gone, and measures how it is added again. */
final class NewReplica {
    private NewReplica() {}

    static void measure(LogSystem system, KafkaClients clients, TopicSpec topic, Scenario.Outcome outcome)
            throws IOException, InterruptedException {
        TopicPartition partition = topic.partitions().get(0);
        TopicPartitionInfo placed = clients.describe(topic).partitions().get(0);
        List<Integer> replicas = new ArrayList<>(List.of(placed.leader().id()));
        placed.replicas().stream()
                .map(Node::id)
                .filter(id -> id != placed.leader().id())
                .forEach(replicas::add);
        int follower = replicas.get(replicas.size() - 1);
        reassign(clients, topic, replicas.subList(0, replicas.size() - 1));
        // A node stops reporting a replica before it has deleted the log, and would continue that log if it got the
        // replica back.
        File data =
                system.directory().resolve("node-" + follower).resolve("data").toFile();
        Waiting.until("the deletion of a removed replica's log", RunTimes.LIMIT, () -> !hasLog(data, partition));

        long loopbackBefore = MachineUse.now().loopbackBytes();
        long startNanos = System.nanoTime();
        reassign(clients, topic, replicas);
        outcome.put("newReplicaMs", (System.nanoTime() - startNanos) / 1e6);
        long networkBytes = MachineUse.now().loopbackBytes() - loopbackBefore;
        long sizeBytes = sizeOn(clients, follower, partition)
                .orElseThrow(() ->
                        new IllegalStateException("node " + follower + " is in sync without a log of " + partition));
        if (networkBytes < sizeBytes / 2) {
            throw new IllegalStateException("the replica is not new: it has " + sizeBytes
                    + " bytes, but the network carried only " + networkBytes);
        }
        outcome.put("newReplicaNetworkMib", networkBytes / (double) (1 << 20));
        outcome.put("newReplicaMib", sizeBytes / (double) (1 << 20));
    }

    /** Both systems begin the name of a log's directory with the partition. */
    private static boolean hasLog(File directory, TopicPartition partition) {
        return directory.getName().startsWith(partition.toString())
                || Stream.ofNullable(directory.listFiles(File::isDirectory))
                        .flatMap(Stream::of)
                        .anyMatch(child -> hasLog(child, partition));
    }

    /** Returns when exactly these replicas are in sync. */
    private static void reassign(KafkaClients clients, TopicSpec topic, List<Integer> replicas)
            throws InterruptedException {
        KafkaClients.get(clients.admin()
                .alterPartitionReassignments(
                        Map.of(topic.partitions().get(0), Optional.of(new NewPartitionReassignment(replicas))))
                .all());
        Waiting.until("the reassignment of " + topic.name() + " to " + replicas, RunTimes.LIMIT, () -> {
            TopicPartitionInfo now = clients.describe(topic).partitions().get(0);
            return now.replicas().size() == replicas.size() && now.isr().size() == replicas.size();
        });
    }

    private static Optional<Long> sizeOn(KafkaClients clients, int nodeId, TopicPartition partition)
            throws InterruptedException {
        return KafkaClients.get(clients.admin().describeLogDirs(List.of(nodeId)).allDescriptions()).values().stream()
                .flatMap(directories -> directories.values().stream())
                .flatMap(directory -> Stream.ofNullable(directory.replicaInfos().get(partition)))
                .map(ReplicaInfo::size)
                .findFirst();
    }
}
