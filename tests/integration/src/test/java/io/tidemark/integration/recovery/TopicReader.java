// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/** Reads whole topics, and a group's offsets in them. Throws {@link NotYet} if a partition does not serve. */
record TopicReader(Wire wire, String group) {
    private static final long EARLIEST = -2;

    /** The partitions of each topic, by topic id. */
    Map<UUID, List<Reading>> read(List<Listing> topics) {
        Map<UUID, List<Reading>> readings = new HashMap<>();
        if (topics.isEmpty()) {
            return readings;
        }
        // Offsets come first, so that a group is never compared with an older log end.
        Map<String, Long> committed = committed();
        var starts = starts(topics);
        var fetched = fetch(topics.stream()
                .map(topic -> request(
                        topic,
                        IntStream.range(0, topic.partitions()),
                        number -> starts.getOrDefault(topic.name() + "/" + number, 0L)))
                .toList());
        for (Listing topic : topics) {
            List<Reading> partitions = new ArrayList<>();
            for (int partition = 0; partition < topic.partitions(); partition++) {
                String key = topic.name() + "/" + partition;
                partitions.add(read(
                        topic,
                        find(fetched, topic, partition),
                        starts.getOrDefault(key, 0L),
                        committed.getOrDefault(key, -1L)));
            }
            readings.put(topic.id(), partitions);
        }
        return readings;
    }

    private Map<String, Long> committed() {
        var response = wire.call(
                7, new OffsetFetchRequestData().setGroupId(group).setTopics(null), new OffsetFetchResponseData());
        Wire.require(response.errorCode(), "offsets of " + group);
        Map<String, Long> offsets = new HashMap<>();
        response.topics().forEach(topic -> topic.partitions()
                .forEach(each -> offsets.put(topic.name() + "/" + each.partitionIndex(), each.committedOffset())));
        return offsets;
    }

    private Map<String, Long> starts(List<Listing> topics) {
        var request = new ListOffsetsRequestData().setReplicaId(-1);
        topics.forEach(topic -> request.topics()
                .add(new ListOffsetsRequestData.ListOffsetsTopic()
                        .setName(topic.name())
                        .setPartitions(IntStream.range(0, topic.partitions())
                                .mapToObj(number -> new ListOffsetsRequestData.ListOffsetsPartition()
                                        .setPartitionIndex(number)
                                        .setTimestamp(EARLIEST))
                                .toList())));
        Map<String, Long> starts = new HashMap<>();
        wire.call(7, request, new ListOffsetsResponseData()).topics().forEach(topic -> topic.partitions()
                .forEach(each -> {
                    Wire.require(each.errorCode(), "start of " + topic.name());
                    starts.put(topic.name() + "/" + each.partitionIndex(), each.offset());
                }));
        return starts;
    }

    private static FetchRequestData.FetchTopic request(Listing topic, IntStream partitions, IntToLongFunction offsets) {
        return new FetchRequestData.FetchTopic()
                .setTopicId(Wire.idOf(topic))
                .setPartitions(partitions
                        .mapToObj(number -> new FetchRequestData.FetchPartition()
                                .setPartition(number)
                                .setFetchOffset(offsets.applyAsLong(number))
                                .setPartitionMaxBytes(1 << 20))
                        .toList());
    }

    private FetchResponseData fetch(List<FetchRequestData.FetchTopic> topics) {
        return wire.call(13, new FetchRequestData().setTopics(topics), new FetchResponseData());
    }

    private static FetchResponseData.PartitionData find(FetchResponseData response, Listing topic, int partition) {
        return response.responses().stream()
                .filter(each -> each.topicId().equals(Wire.idOf(topic)))
                .flatMap(each -> each.partitions().stream())
                .filter(each -> each.partitionIndex() == partition)
                .findFirst()
                .orElseThrow();
    }

    /** A response may end at a segment's end, so this fetches the rest. */
    private Reading read(Listing topic, FetchResponseData.PartitionData first, long start, long committed) {
        SortedMap<Integer, Entry.Content> records = new TreeMap<>();
        int partition = first.partitionIndex();
        var fetched = first;
        for (long offset = start; ; ) {
            Wire.require(fetched.errorCode(), "fetch from " + topic);
            NotYet.unless(fetched.logStartOffset() == start, "the start of " + topic + " has moved");
            long from = offset;
            for (var batch : ((MemoryRecords) fetched.records()).batches()) {
                offset = Math.max(offset, batch.nextOffset());
                for (var record : batch) {
                    if (!batch.isControlBatch() && record.offset() >= from) {
                        Reading.append(
                                records, record.offset(), content(record.timestamp(), record.key(), record.value()));
                    }
                }
            }
            if (offset >= fetched.highWatermark() || offset == from) {
                return new Reading(start, (int) fetched.highWatermark(), records, committed);
            }
            long next = offset;
            fetched = find(fetch(List.of(request(topic, IntStream.of(partition), number -> next))), topic, partition);
        }
    }

    static Entry.Content content(long timestampMs, @Nullable ByteBuffer key, @Nullable ByteBuffer value) {
        return new Entry.Content(
                timestampMs,
                key == null ? "" : StandardCharsets.UTF_8.decode(key).toString(),
                value == null ? null : StandardCharsets.UTF_8.decode(value).toString());
    }
}
