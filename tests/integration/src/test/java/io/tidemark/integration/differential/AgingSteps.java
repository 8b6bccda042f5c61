// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/** What brokers do as time passes. Each step uses a topic or group of its own, and waits for the final state. */
final class AgingSteps {
    private static final int KEYS = 4;

    private final Client client;
    private final TopicSteps topics;
    private final GroupSteps groups;

    AgingSteps(Client client, TopicSteps topics, GroupSteps groups) {
        this.client = client;
        this.topics = topics;
        this.groups = groups;
    }

    /** All records expire, and the producer continues at the old log end. */
    void retention(Dice dice) {
        String topic = topics.addAndAwait("expiring", 1, Map.of("segment.ms", "1000"));
        int count = 1 + dice.below(5);
        for (int sequence = 0; sequence < count; sequence++) {
            client.call(write(topic, sequence, "k", "v"));
        }
        AdminSteps.set(client, topic, "retention.ms", "1");
        client.await(
                "the records expire",
                () -> DataSteps.offset(client, topic, 0, ListOffsetsRequest.EARLIEST_TIMESTAMP) == count);
        AdminSteps.set(client, topic, "retention.ms", "-1");
        topics.awaitChanges();
        client.call(read(topic, 0));
        client.call(write(topic, count, "k", "v"));
        client.call(read(topic, count));
    }

    /** Only the last record of each key remains, at its offset. Further writes roll the segment. */
    void compaction(Dice dice) {
        String topic = topics.addAndAwait(
                "compacted",
                1,
                Map.of("cleanup.policy", "compact", "segment.ms", "100", "min.cleanable.dirty.ratio", "0"));
        int count = 5 + dice.below(20);
        for (int sequence = 0; sequence < count; sequence++) {
            client.call(write(topic, sequence, "k" + dice.below(KEYS), dice.orNull("v" + sequence)));
        }
        AtomicInteger sequence = new AtomicInteger(count);
        client.await("the log is compacted", () -> {
            client.ask(write(topic, sequence.getAndIncrement(), "roll", ""));
            LockSupport.parkNanos(100_000_000);
            List<String> records = readBelow(topic, count);
            return records.stream()
                            .map(record -> record.split(":", -1)[0])
                            .distinct()
                            .count()
                    == records.size();
        });
        client.observe("records", readBelow(topic, count));
    }

    private List<String> readBelow(String topic, long end) {
        List<String> records = new ArrayList<>();
        for (long offset = 0; offset < end; ) {
            FetchResponseData response = client.ask(read(topic, offset));
            long from = offset;
            for (RecordBatch batch : ((MemoryRecords)
                            response.responses().get(0).partitions().get(0).records())
                    .batches()) {
                batch.forEach(record -> {
                    if (record.offset() >= from && record.offset() < end) {
                        records.add(Batches.text(record.key()) + ":" + Batches.text(record.value()) + "@"
                                + record.offset());
                    }
                });
                offset = batch.nextOffset();
            }
            offset = Math.max(offset, from + 1);
        }
        return records;
    }

    /** A silent member is removed, and cannot commit afterwards. */
    void sessionExpiry(Dice dice) {
        String group = client.names.of("silent");
        JoinGroupRequestData join = new JoinGroupRequestData()
                .setGroupId(group)
                .setProtocolType("test")
                .setSessionTimeoutMs(6_000)
                .setRebalanceTimeoutMs(60_000);
        join.protocols().add(new JoinGroupRequestProtocol().setName("any"));
        JoinGroupResponseData joined = client.call(join, (short) dice.below(4));
        client.call(
                new SyncGroupRequestData()
                        .setGroupId(group)
                        .setMemberId(joined.memberId())
                        .setGenerationId(joined.generationId()),
                (short) dice.below(5));
        client.await("the session expires", () -> {
            LockSupport.parkNanos(100_000_000);
            return groups.state(group).equals("Empty");
        });
        client.call(groups.commitRequest(dice, group)
                .setMemberId(joined.memberId())
                .setGenerationIdOrMemberEpoch(joined.generationId()));
    }

    /** Leaves a producer, offsets with and without a retention time of their own, a live group and an empty one. */
    void beforeExpiry(Dice dice) {
        client.call(write(client.names.of("a"), 0, "k", "v"));
        commit("simple", -1);
        commit("kept", 86_400_000);
        commit("live", -1);
        for (String name : List.of("live", "left")) {
            client.ask(heartbeat(name, 0)
                    .setRebalanceTimeoutMs(60_000)
                    .setSubscribedTopicNames(List.of(client.names.of("a")))
                    .setTopicPartitions(List.of()));
        }
        client.ask(heartbeat("left", -1));
    }

    void afterExpiry(Dice dice) {
        client.await("the unused groups and offsets expire", TimeUnit.MINUTES.toNanos(4), () -> {
            // Joining again keeps the session.
            client.ask(heartbeat("live", 0)
                    .setRebalanceTimeoutMs(60_000)
                    .setSubscribedTopicNames(List.of(client.names.of("a")))
                    .setTopicPartitions(List.of()));
            return client.<ListGroupsResponseData>ask(new ListGroupsRequestData())
                                    .groups()
                                    .size()
                            == 2
                    && client.<OffsetFetchResponseData>ask(offsets("live"))
                                    .groups()
                                    .get(0)
                                    .topics()
                                    .size()
                            == 1;
        });
        Stream.of("simple", "kept", "live", "left").forEach(name -> client.call(offsets(name), (short) 8));
        client.call(write(client.names.of("a"), 7, "k", "v"));
        client.call(read(client.names.of("a"), 0));
    }

    private void commit(String group, long retentionMs) {
        var request =
                new OffsetCommitRequestData().setGroupId(client.names.of(group)).setRetentionTimeMs(retentionMs);
        for (String topic : List.of("a", "b")) {
            request.topics()
                    .add(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                            .setName(client.names.of(topic))
                            .setPartitions(List.of(
                                    new OffsetCommitRequestData.OffsetCommitRequestPartition().setCommittedOffset(1))));
        }
        client.call(request, (short) 4);
    }

    private ConsumerGroupHeartbeatRequestData heartbeat(String group, int epoch) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(client.names.of(group))
                .setMemberId("c")
                .setMemberEpoch(epoch);
    }

    private OffsetFetchRequestData offsets(String group) {
        return new OffsetFetchRequestData()
                .setGroups(List.of(new OffsetFetchRequestData.OffsetFetchRequestGroup()
                        .setGroupId(client.names.of(group))
                        .setTopics(null)));
    }

    /** Kafka rolls segments by the records' timestamps, so each is a second later than the one before. */
    private ProduceRequestData write(String topic, int sequence, String key, @Nullable String value) {
        SimpleRecord record =
                new SimpleRecord(client.names.time(1_000L * sequence), Batches.bytes(key), Batches.bytes(value));
        return DataSteps.produceRequest(
                client,
                topic,
                Map.of(
                        0,
                        MemoryRecords.withIdempotentRecords(Compression.NONE, 1_000_000, (short) 0, sequence, record)));
    }

    private FetchRequestData read(String topic, long offset) {
        return new FetchRequestData()
                .setIsolationLevel((byte) 1)
                .setTopics(List.of(DataSteps.fetchTopic(
                        client,
                        topic,
                        List.of(new FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(1 << 20)))));
    }
}
