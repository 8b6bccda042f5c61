// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import com.google.gson.JsonParser;
import io.tidemark.chaos.process.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Two one-node clusters. The source has the {@link SampleData}, Kafka groups, a user, ACLs, quotas, two backup
 * repositories and, from feature level 10, the {@link SampleTransactions}. The target mirrors it, and has Kafka groups and access rules of its own.
 */
final class SampleSites implements AutoCloseable {
    static final String PASSWORD = "a released password";
    static final List<String> REPOSITORIES =
            List.of("--repo DIR/repository", "--repo DIR/encrypted --passphrase-file DIR/password");

    static final String FAILED_OVER = "failed-over";

    private static final List<String> GROUP_PROTOCOLS = List.of("classic", "consumer");

    private final SingleNode source;
    private final SingleNode target;

    SampleSites(NodeHost host, Path directory) throws IOException {
        source = start(host, directory, "source");
        try {
            target = start(host, directory, "target");
        } catch (IOException | RuntimeException | AssertionError e) {
            source.close();
            throw e;
        }
    }

    private static SingleNode start(NodeHost host, Path parent, String name) throws IOException {
        Path directory = Files.createDirectories(parent.resolve(name));
        Files.writeString(directory.resolve("password"), PASSWORD);
        return new SingleNode(host, directory, List.of("cluster.id=" + name));
    }

    SingleNode source() {
        return source;
    }

    SingleNode target() {
        return target;
    }

    void create() {
        SampleData.createTopics(source);
        SampleTransactions.createTopics(source);
        for (SingleNode node : List.of(source, target)) {
            node.run("user create alice --password-file DIR/password");
            node.run("acl add --user alice --consumer --topic pla --group bill --prefixed");
            node.run("acl add --user mallory --operation all --topic plain --host 127.0.0.9 --deny");
            node.run("quota set --user alice --produce 10MB/s --consume 20MB/s");
            node.run("quota set --user alice --client-id loader --produce 5MB/s --request-percentage 50");
            node.run("balancer set --mode repair --lost-after 1h");
        }
        failOver();
        target.run("mirror create dr --exclude-topic " + FAILED_OVER
                + " --throttle 50MB/s --sync-interval 200ms --source " + source.address());
        target.run("mirror pause dr");
    }

    /** Leaves a promoted topic on the target, and its fenced original on the source. */
    private void failOver() {
        source.run("topic create " + FAILED_OVER + " --partitions 1 --replication-factor 1");
        target.run("mirror create old --no-groups --topic " + FAILED_OVER + " --source " + source.address());
        ProcessCluster.await("the topic is mirrored", SingleNode.LIMIT, () -> target.run("topic list")
                .contains(FAILED_OVER));
        target.run("mirror failover old --yes");
        ProcessCluster.await("the source is fenced", SingleNode.LIMIT, () -> target.run("mirror describe old")
                .matches("(?s).*Source fenced: +yes.*"));
        target.run("mirror delete old --yes");
    }

    /**
     * Writes more data, and brings the mirror and the backups up to date. The link stays paused between calls, because
     * the source gets another port at each start.
     */
    void append(int round) {
        SampleData.append(source, round);
        resumeLink();
        for (String protocol : GROUP_PROTOCOLS) {
            commit(source, "source-" + protocol, protocol, round);
            commit(target, "target-" + protocol, protocol, round);
        }
        ProcessCluster.await(
                "the groups are mirrored",
                SingleNode.LIMIT,
                () -> offsets(target, "source-consumer").equals(offsets(source, "source-consumer"))
                        && offsets(target, "source-classic").equals(offsets(source, "source-classic")));
        target.run("mirror pause dr");
        REPOSITORIES.forEach(repository -> source.run("backup run --take-over " + repository));
    }

    void resumeLink() {
        target.run("mirror alter dr --source " + source.address());
        target.run("mirror resume dr");
        List<String> expected = SampleData.contents(source);
        ProcessCluster.await("the mirror has every topic", SingleNode.LIMIT, () -> SampleData.TOPICS.stream()
                .allMatch(target.run("topic list")::contains));
        ProcessCluster.await("the mirror has caught up", SingleNode.LIMIT, () -> SampleData.contents(target)
                .equals(expected));
    }

    private static void commit(SingleNode node, String group, String protocol, int round) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                node.kafkaAddress(),
                "group.id",
                group,
                "group.protocol",
                protocol,
                "enable.auto.commit",
                false);
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(Set.of("plain"));
            ProcessCluster.await("an assignment", SingleNode.LIMIT, () -> {
                consumer.poll(Duration.ofMillis(100));
                return !consumer.assignment().isEmpty();
            });
            consumer.commitSync(
                    Map.of(new TopicPartition("plain", 0), new OffsetAndMetadata(11L * round, "round " + round)));
        }
    }

    private static String offsets(SingleNode node, String group) {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.kafkaAddress()))) {
            OffsetAndMetadata committed = admin.listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join()
                    .get(new TopicPartition("plain", 0));
            return committed == null ? "none" : committed.offset() + " " + committed.metadata();
        }
    }

    /** The Kafka groups, users, ACLs and quotas of both clusters. */
    List<String> groupsAndAccess() {
        List<String> lines = new ArrayList<>();
        describe(source, "source", lines);
        describe(target, "target", lines);
        return lines;
    }

    private static void describe(SingleNode node, String site, List<String> lines) {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.kafkaAddress()))) {
            for (String protocol : GROUP_PROTOCOLS) {
                String group = site + "-" + protocol;
                ConsumerGroupDescription description = admin.describeConsumerGroups(List.of(group))
                        .all()
                        .toCompletionStage()
                        .toCompletableFuture()
                        .join()
                        .get(group);
                lines.add(group + " " + description.type() + " " + offsets(node, group));
                lines.add(site + " has source-" + protocol + " at " + offsets(node, "source-" + protocol));
            }
        }
        for (String command : List.of("user list", "acl list", "quota list")) {
            Outputs.values(JsonParser.parseString(node.run(command + " -o json")))
                    .forEach(value -> lines.add(site + " " + command + " " + value));
        }
    }

    /** Waits until the target serves the source's committed transactions. */
    void awaitTransactions() {
        resumeLink();
        List<String> expected = SampleTransactions.committed(source);
        ProcessCluster.await(
                "the transactions are mirrored", SingleNode.LIMIT, () -> SampleTransactions.committed(target)
                        .equals(expected));
        target.run("mirror pause dr");
    }

    @Override
    public void close() {
        target.close();
        source.close();
    }
}
