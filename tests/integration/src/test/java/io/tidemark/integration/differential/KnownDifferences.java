// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Provokes each allowed difference of the data and group APIs once, on topics and groups that no other step uses. */
final class KnownDifferences {
    private final Client client;
    private final TopicSteps topics;
    private final DataSteps data;
    private final ProduceSteps producers;

    KnownDifferences(Client client, TopicSteps topics, DataSteps data, ProduceSteps producers) {
        this.client = client;
        this.topics = topics;
        this.data = data;
        this.producers = producers;
    }

    void data() {
        String topic = topics.addAndAwait("known", 2, client.tag(Client.UNDONE, Map.of()));
        write(topic, 0, batch(0, 90, "v"));
        write(topic, 0, batch(0, 90, "v"));
        write(topic, 0, batch(0, 90, "other"));
        write(topic, 0, batch(1, 10, "v"));
        write(topic, 1, batch(0, 10, "v"));
        FetchRequestData both = DataSteps.read(client, topic, 0, 0);
        both.topics()
                .get(0)
                .setPartitions(List.of(
                        new FetchPartition().setPartitionMaxBytes(1 << 20),
                        new FetchPartition().setPartition(1).setPartitionMaxBytes(1)));
        data.fetchWithLimits(both, (short) 12);
        FetchRequestData diverging = DataSteps.read(client, topic, 1, 1);
        diverging.topics().get(0).partitions().get(0).setFetchOffset(5).setLastFetchedEpoch(0);
        client.expect("replica-field");
        data.fetch(diverging, (short) 12);
        deleteBelow(topic, 1);
        data.observeLargest(topic, 0);

        String stamped = topics.addAndAwait("stamped", 1, Map.of("message.timestamp.type", "LogAppendTime"));
        write(stamped, 0, batch(0, 0, "v"));
        deleteBelow(stamped, 1);
        write(stamped, 0, batch(0, 0, "v"));
        afterRefusals();
        String small = topics.addAndAwait("small", 1, Map.of("segment.bytes", "1048576"));
        client.expect("above-segment-size");
        client.call(DataSteps.produceRequest(
                client, small, Map.of(0, batch(0, 0, "v".repeat(1_048_510)).build())));
        String rebuilt = topics.addAndAwait("rebuilt", 1, Map.of("compression.type", "gzip"));
        client.expect("negative-timestamp");
        client.call(DataSteps.produceRequest(
                client, rebuilt, Map.of(0, new RawBatch(CompressionType.NONE, 1, -2).build())));
        Stream.of(topic, stamped, small, rebuilt).forEach(topics::remove);
    }

    private void afterRefusals() {
        String topic = topics.addAndAwait("refusing", 2, Map.of("max.message.bytes", "1024"));
        write(topic, 0, batch(0, 0, "v".repeat(2_000)));
        write(topic, 0, batch(1, 0, "v"));
        write(topic, 1, batch(0, 0, "v".repeat(2_000)));
        topics.remove(topic);
        topics.addAndAwait("refusing", 2, Map.of());
        write(topic, 1, batch(1, 0, "v"));
        topics.remove(topic);
    }

    private RawBatch batch(int sequence, int timeMs, String value) {
        RawBatch batch = new RawBatch(CompressionType.NONE, 1, timeMs < 0 ? -1 : client.names.time(timeMs));
        batch.last().value = value;
        return batch.from(ProduceSteps.FIRST_PRODUCER_ID, 0, sequence);
    }

    private void write(String topic, int partition, RawBatch batch) {
        producers.send(topic, Map.of(partition, batch.build()), -1, UnaryOperator.identity());
    }

    private void deleteBelow(String topic, long offset) {
        client.call(new DeleteRecordsRequestData()
                .setTimeoutMs(30_000)
                .setTopics(List.of(new DeleteRecordsTopic()
                        .setName(topic)
                        .setPartitions(List.of(new DeleteRecordsPartition().setOffset(offset))))));
    }

    void groups() {
        String group = client.tag(Client.UNDONE, client.names.of("known"));
        client.expect("long-id");
        client.call(new HeartbeatRequestData().setGroupId("g".repeat(256)));
        joinAndSync(join(group, "s", "a", "range"));
        client.call(new DescribeGroupsRequestData().setGroups(List.of(group)).setIncludeAuthorizedOperations(true));
        client.expect("other-topics");
        client.call(join(group, "s", "b", "range"), (short) 9);
        remove(group);

        var member = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("c")
                .setInstanceId("s")
                .setRebalanceTimeoutMs(600_000)
                .setSubscribedTopicNames(List.of())
                .setTopicPartitions(List.of());
        client.ask(member);
        client.expect("repeated-join");
        client.call(member);
        remove(group);
    }

    /** The differences that need a restart. */
    void around(Runnable restart) {
        String topic = topics.addAndAwait("kept", 2, client.tag(Client.UNDONE, Map.of()));
        String emptied = topics.addAndAwait("emptied", 1, Map.of());
        for (int sequence = 0; sequence < 3; sequence++) {
            write(topic, 0, batch(sequence, 0, "v"));
        }
        deleteBelow(topic, 1);
        write(topic, 1, batch(0, -1, "v"));
        write(emptied, 0, batch(0, 0, "v"));
        deleteBelow(emptied, 1);
        String group = client.names.of("kept");
        joinAndSync(join(group, "s", "a", "range", "sticky"));

        restart.run();
        write(topic, 0, batch(1, 0, "v"));
        write(topic, 0, batch(0, 0, "other"));
        client.call(DataSteps.offsetRequest(topic, 0, ListOffsetsRequest.LATEST_TIMESTAMP));
        client.expect("forgotten-protocols");
        client.call(join(group, null, "a", "sticky"), (short) 9);
        remove(group);
        Stream.of(topic, emptied).forEach(topics::remove);
    }

    /** Retries batches that Kafka has forgotten in a restart, often enough to meet each form of the response. */
    void retriesAround(Runnable restart) {
        String topic = topics.addAndAwait("retried", 1, client.tag(Client.UNDONE, Map.of()));
        for (int sequence = 0; sequence < 3; sequence++) {
            write(topic, 0, batch(sequence, 0, "v"));
        }
        restart.run();
        for (int i = 0; i < 100; i++) {
            write(topic, 0, batch(i % 2, 0, "v"));
        }
        topics.remove(topic);
    }

    private JoinGroupRequestData join(String group, @Nullable String instanceId, String topic, String... protocols) {
        JoinGroupRequestData request = new JoinGroupRequestData()
                .setGroupId(group)
                .setGroupInstanceId(instanceId)
                .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE)
                .setSessionTimeoutMs(600_000)
                .setRebalanceTimeoutMs(600_000);
        byte[] metadata = Utils.toArray(
                ConsumerProtocol.serializeSubscription(new Subscription(List.of(client.names.of(topic)))));
        Stream.of(protocols).forEach(name -> request.protocols()
                .add(new JoinGroupRequestProtocol().setName(name).setMetadata(metadata)));
        return request;
    }

    private void joinAndSync(JoinGroupRequestData request) {
        JoinGroupResponseData joined = client.call(request, (short) 9);
        client.call(
                new SyncGroupRequestData()
                        .setGroupId(request.groupId())
                        .setMemberId(joined.memberId())
                        .setGenerationId(joined.generationId()),
                (short) 4);
    }

    private void remove(String group) {
        client.ask(new LeaveGroupRequestData()
                .setGroupId(group)
                .setMembers(List.of(new LeaveGroupRequestData.MemberIdentity().setGroupInstanceId("s"))));
        client.ask(new DeleteGroupsRequestData().setGroupsNames(List.of(group)));
    }
}
