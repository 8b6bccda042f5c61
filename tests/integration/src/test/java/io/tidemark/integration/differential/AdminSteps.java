// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics;
import org.apache.kafka.common.protocol.ApiKeys;

/** Configs, replicas and the cluster. */
final class AdminSteps {
    private static final byte TOPIC = ConfigResource.Type.TOPIC.id();

    /** No value changes the records of a running sequence at a time of the broker's choice. */
    private static final List<String> CONFIGS = List.of(
            "retention.ms=-1",
            "retention.ms=86400000",
            "retention.ms=-2",
            "retention.ms=soon",
            "retention.bytes=1000000000",
            "max.message.bytes=2000",
            "max.message.bytes=100",
            "max.message.bytes=-1",
            "segment.bytes=2000000",
            "segment.bytes=1",
            "min.insync.replicas=1",
            "min.insync.replicas=2",
            "min.insync.replicas=0",
            "cleanup.policy=delete",
            "cleanup.policy=other",
            "message.timestamp.type=LogAppendTime",
            "message.timestamp.type=CreateTime",
            "message.timestamp.after.max.ms=1000",
            "compression.type=lz4",
            "compression.type=producer",
            "compression.type=other",
            "flush.ms=1000",
            "segment.jitter.ms=5",
            "min.cleanable.dirty.ratio=0.25",
            "min.cleanable.dirty.ratio=2",
            "unclean.leader.election.enable=true",
            "no.such.config=1");

    private final Client client;
    private final TopicSteps topics;

    AdminSteps(Client client, TopicSteps topics) {
        this.client = client;
        this.topics = topics;
    }

    static void set(Client client, String topic, String key, String value) {
        client.ask(incremental(topic, key, value, 0));
    }

    private static IncrementalAlterConfigsRequestData incremental(
            String topic, String key, String value, int operation) {
        var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(TOPIC)
                .setResourceName(topic);
        resource.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName(key)
                        .setValue(value)
                        .setConfigOperation((byte) operation));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        return request;
    }

    private static DescribeConfigsRequestData describe(String topic, String key) {
        return new DescribeConfigsRequestData()
                .setResources(List.of(new DescribeConfigsResource()
                        .setResourceType(TOPIC)
                        .setResourceName(topic)
                        .setConfigurationKeys(List.of(key))));
    }

    void alterConfigs(Dice dice) {
        String[] config = CONFIGS.get(dice.below(CONFIGS.size())).split("=", -1);
        String topic = client.topic();
        if (dice.oneIn(4)) {
            var resource = new AlterConfigsRequestData.AlterConfigsResource()
                    .setResourceType(TOPIC)
                    .setResourceName(topic);
            resource.configs()
                    .add(new AlterConfigsRequestData.AlterableConfig()
                            .setName(config[0])
                            .setValue(config[1]));
            var request = new AlterConfigsRequestData().setValidateOnly(dice.oneIn(5));
            request.resources().add(resource);
            client.call(request);
        } else {
            client.call(incremental(topic, config[0], config[1], dice.mostly(dice.any(0, 0, 0, 1), 2))
                    .setValidateOnly(dice.oneIn(5)));
        }
        topics.awaitApplied();
        describeConfig(topic, config[0]);
    }

    void describeConfigs(Dice dice) {
        describeConfig(client.topic(), CONFIGS.get(dice.below(CONFIGS.size())).split("=", -1)[0]);
    }

    /** The source of an inherited value depends on how the broker was started. */
    private void describeConfig(String topic, String key) {
        client.<DescribeConfigsResponseData>call(
                describe(topic, key), client.version(ApiKeys.DESCRIBE_CONFIGS), response -> response.results()
                        .forEach(result -> result.configs().stream()
                                .filter(config -> config.configSource() != 1)
                                .forEach(config -> config.setConfigSource((byte) -1))));
    }

    /** Replicas for a cluster of broker 1: valid, unknown, repeated or none. */
    static List<Integer> brokers(Dice dice) {
        return dice.any(List.of(1), List.of(1), List.of(1), List.of(9), List.of(1, 1), List.of());
    }

    void replicas(Dice dice) {
        String topic = client.topic();
        List<Integer> partitions = dice.few(client::partition);
        switch (dice.below(3)) {
            case 0 -> {
                var request = new ElectLeadersRequestData().setElectionType((byte) dice.below(2));
                request.topicPartitions()
                        .add(new ElectLeadersRequestData.TopicPartitions()
                                .setTopic(topic)
                                .setPartitions(partitions));
                client.call(request);
            }
            case 1 ->
                client.call(new AlterPartitionReassignmentsRequestData()
                        .setTopics(List.of(new ReassignableTopic()
                                .setName(topic)
                                .setPartitions(partitions.stream()
                                        .map(index -> new ReassignablePartition()
                                                .setPartitionIndex(index)
                                                .setReplicas(dice.oneIn(3) ? null : brokers(dice)))
                                        .toList()))));
            default ->
                client.call(new ListPartitionReassignmentsRequestData()
                        .setTopics(List.of(new ListPartitionReassignmentsTopics()
                                .setName(topic)
                                .setPartitionIndexes(partitions))));
        }
    }

    private void logDirs(Dice dice) {
        long partitions = topics.describeAll().stream()
                .mapToLong(topic -> topic.partitions().size())
                .sum();
        client.await(
                "the log directory has the current partitions",
                () -> partitions
                        == client
                                .<DescribeLogDirsResponseData>ask(new DescribeLogDirsRequestData().setTopics(null))
                                .results()
                                .stream()
                                .flatMap(directory -> directory.topics().stream())
                                .filter(topic -> client.names.isOwn(topic.name()))
                                .mapToLong(topic -> topic.partitions().size())
                                .sum());
        var request = new DescribeLogDirsRequestData();
        dice.few(client::topic).forEach(topic -> request.topics()
                .add(new DescribeLogDirsRequestData.DescribableLogDirTopic()
                        .setTopic(topic)
                        .setPartitions(dice.few(client::partition))));
        client.<DescribeLogDirsResponseData>call(
                dice.oneIn(4) ? request.setTopics(null) : request,
                client.version(ApiKeys.DESCRIBE_LOG_DIRS),
                response -> response.results()
                        .forEach(directory -> directory.topics().removeIf(topic -> !client.names.isOwn(topic.name()))));
    }

    /** Only the sign of positions in the two systems' metadata logs can be compared. */
    private void quorum(Dice dice) {
        var partition = new DescribeQuorumRequestData.PartitionData().setPartitionIndex(dice.any(0, 0, 0, 1));
        var topic = new DescribeQuorumRequestData.TopicData()
                .setTopicName(dice.oneIn(5) ? client.topic() : "__cluster_metadata")
                .setPartitions(Collections.nCopies(dice.mostly(1, 0, 2), partition));
        client.<DescribeQuorumResponseData>call(
                new DescribeQuorumRequestData().setTopics(Collections.nCopies(dice.mostly(1, 0, 2), topic)),
                client.version(ApiKeys.DESCRIBE_QUORUM),
                response -> response.topics().forEach(each -> each.partitions()
                        .forEach(log -> log.setLeaderEpoch(Integer.signum(log.leaderEpoch()))
                                .setHighWatermark(Long.signum(log.highWatermark())))));
    }

    void cluster(Dice dice) {
        switch (dice.below(4)) {
            case 0 -> {
                client.expect("cluster-operations");
                client.call(new DescribeClusterRequestData()
                        .setIncludeClusterAuthorizedOperations(dice.oneIn(2))
                        .setEndpointType(dice.any(1, 1, 1, 2, 9).byteValue()));
            }
            case 1 -> logDirs(dice);
            case 2 -> quorum(dice);
            // The advertised APIs and features differ by design.
            default ->
                client.<ApiVersionsResponseData>call(
                        new ApiVersionsRequestData()
                                .setClientSoftwareName(dice.any("test", "test", "not valid!", ""))
                                .setClientSoftwareVersion("1"),
                        client.version(ApiKeys.API_VERSIONS),
                        response -> {
                            response.setFinalizedFeaturesEpoch(-1).apiKeys().clear();
                            response.supportedFeatures().clear();
                            response.finalizedFeatures().clear();
                        });
        }
    }
}
