// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** The life of a share group with one member, in a topic of its own. */
final class ShareSteps {
    private static final String MEMBER = "AAAAAAAAAAAAAAAAAAAAAg";
    private static final int RECORDS = 5;
    private static final byte ACCEPT = 1;
    private static final byte RELEASE = 2;
    private static final byte REJECT = 3;

    private final Client client;
    private final TopicSteps topics;
    private String group = "";
    private String topic = "";
    private Uuid topicId = Uuid.ZERO_UUID;

    /** Of ShareFetch and ShareAcknowledge. DescribeShareGroupOffsets uses the one below. */
    private short version;

    private int memberEpoch;

    ShareSteps(Client client, TopicSteps topics) {
        this.client = client;
        this.topics = topics;
    }

    void work(Dice dice) {
        version = (short) (1 + dice.seed() % 2);
        group = client.names.of("sharers-" + dice.seed());
        topic = topics.addAndAwait("queue-" + dice.seed(), 1, Map.of());
        topicId = client.names.id(topic);
        write();
        describe();
        client.call(deletion());
        // Kafka creates its topic for share state on first use.
        client.await("the group has a start offset", () -> {
            AlterShareGroupOffsetsResponseData set = client.ask(reset(0));
            return set.errorCode() == 0
                    && set.responses().stream()
                            .allMatch(each -> each.partitions().get(0).errorCode() == 0);
        });
        client.call(reset(1));
        describeOffsets();

        join();
        describe();
        client.call(reset(0));
        client.call(deletion());
        consume(dice);
        client.call(heartbeat(-1));

        describeOffsets();
        client.call(deletion());
        describeOffsets();
        client.call(new DeleteGroupsRequestData().setGroupsNames(List.of(group)));
        topics.remove(topic);
    }

    private void write() {
        SimpleRecord[] records = IntStream.range(0, RECORDS)
                .mapToObj(i -> new SimpleRecord(client.names.time(i), new byte[] {(byte) ('a' + i)}))
                .toArray(SimpleRecord[]::new);
        client.ask(DataSteps.produceRequest(
                client, topic, Map.of(0, MemoryRecords.withRecords(Compression.NONE, records))));
    }

    /** When the assignment arrives is the coordinator's choice. */
    private void join() {
        memberEpoch = client.<ShareGroupHeartbeatResponseData>call(
                        heartbeat(0).setSubscribedTopicNames(List.of(topic)),
                        (short) 1,
                        response -> response.setAssignment(null))
                .memberEpoch();
        client.await("the member has the partition", () -> {
            memberEpoch = client.<ShareGroupHeartbeatResponseData>ask(heartbeat(memberEpoch))
                    .memberEpoch();
            return client
                    .<ShareGroupDescribeResponseData>ask(
                            new ShareGroupDescribeRequestData().setGroupIds(List.of(group)))
                    .groups()
                    .get(0)
                    .members()
                    .stream()
                    .anyMatch(member -> !member.assignment().topicPartitions().isEmpty());
        });
    }

    private void consume(Dice dice) {
        acknowledge(1, 1, ACCEPT);
        fetch(0);
        acknowledge(1, 1, dice.any(ACCEPT, REJECT));
        acknowledge(2, 3, dice.any(ACCEPT, REJECT));
        acknowledge(3, 3, ACCEPT);
        acknowledge(4, 2, RELEASE);
        fetch(5);
        acknowledge(9, 2, ACCEPT);
        acknowledge(-1, 4, ACCEPT);
    }

    private void fetch(int epoch) {
        var wanted = new ShareFetchRequestData.FetchTopic().setTopicId(topicId);
        wanted.partitions().add(new ShareFetchRequestData.FetchPartition());
        var request = new ShareFetchRequestData()
                .setGroupId(group)
                .setMemberId(MEMBER)
                .setShareSessionEpoch(epoch)
                .setMaxWaitMs(20_000)
                .setMinBytes(1)
                .setMaxRecords(100)
                .setBatchSize(100);
        request.topics().add(wanted);
        client.call(request, version);
    }

    private void acknowledge(int epoch, long offset, byte type) {
        var partition = new ShareAcknowledgeRequestData.AcknowledgePartition();
        partition
                .acknowledgementBatches()
                .add(new ShareAcknowledgeRequestData.AcknowledgementBatch()
                        .setFirstOffset(offset)
                        .setLastOffset(offset)
                        .setAcknowledgeTypes(List.of(type)));
        var acknowledged = new ShareAcknowledgeRequestData.AcknowledgeTopic().setTopicId(topicId);
        acknowledged.partitions().add(partition);
        var request = new ShareAcknowledgeRequestData()
                .setGroupId(group)
                .setMemberId(MEMBER)
                .setShareSessionEpoch(epoch);
        request.topics().add(acknowledged);
        client.call(request, version);
    }

    private ShareGroupHeartbeatRequestData heartbeat(int epoch) {
        return new ShareGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(MEMBER)
                .setMemberEpoch(epoch);
    }

    private void describe() {
        client.call(
                new ShareGroupDescribeRequestData().setGroupIds(List.of(group)).setIncludeAuthorizedOperations(true));
    }

    private void describeOffsets() {
        var wanted = new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic()
                .setTopicName(topic)
                .setPartitions(List.of(0));
        var request = new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup()
                .setGroupId(group)
                .setTopics(List.of(wanted));
        client.call(new DescribeShareGroupOffsetsRequestData().setGroups(List.of(request)), (short) (version - 1));
    }

    private AlterShareGroupOffsetsRequestData reset(long startOffset) {
        var partition = new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition()
                .setStartOffset(startOffset);
        var request = new AlterShareGroupOffsetsRequestData().setGroupId(group);
        request.topics()
                .add(new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic()
                        .setTopicName(topic)
                        .setPartitions(List.of(partition)));
        return request;
    }

    private DeleteShareGroupOffsetsRequestData deletion() {
        return new DeleteShareGroupOffsetsRequestData()
                .setGroupId(group)
                .setTopics(List.of(new DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic()
                        .setTopicName(topic)));
    }
}
