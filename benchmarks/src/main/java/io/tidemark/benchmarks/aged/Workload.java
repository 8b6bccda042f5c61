// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.aged;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.source.TopicIds;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.v1.GroupOffsetKey;
import io.tidemark.v1.GroupOffsetValue;
import io.tidemark.v1.GroupRecordKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * A cluster's logs as a function of time, in ticks of the default commit interval. In every tick, each of 999 partitions
 * gets a record and each topic's group commits all its offsets. The small topic's records are spread over the days.
 */
record Workload(int days, int smallRecords) {
    static final long TICK_MS = 5_000;
    static final int TICKS_PER_DAY = 17_280;
    static final String SMALL = "small";

    /** Logs are numbered: the small topic's, the busy ones, and from this number on those of the group offsets. */
    static final int PARTITIONS = 1_000;

    static final int LOGS = PARTITIONS + 16;

    private static final long START_MS = 1_750_000_000_000L;
    private static final int BUSY_TOPICS = 37;
    private static final int BUSY_PARTITIONS = 27;
    private static final int OFFSETS_TOPIC = BUSY_TOPICS + 1;
    private static final int VALUE_BYTES = 100;

    static long arrivalMs(int tick) {
        return START_MS + tick * TICK_MS;
    }

    /** When the backup reads a tick's records. */
    static long readMs(int tick) {
        return arrivalMs(tick) + 100;
    }

    static Map<UUID, TopicSettings> topics() {
        Map<UUID, TopicSettings> topics = new LinkedHashMap<>();
        for (int topic = 0; topic < OFFSETS_TOPIC; topic++) {
            topics.put(
                    id(topic),
                    new TopicSettings(name(topic), partitions(topic), 3, Map.of("retention.ms", "-1"), Map.of()));
        }
        topics.put(
                id(OFFSETS_TOPIC),
                new TopicSettings(
                        TopicSettings.GROUP_OFFSETS,
                        LOGS - PARTITIONS,
                        3,
                        Map.of("cleanup.policy", "compact"),
                        Map.of()));
        return topics;
    }

    static UUID topicOf(int log) {
        return id(log >= PARTITIONS ? OFFSETS_TOPIC : (log + BUSY_PARTITIONS - 1) / BUSY_PARTITIONS);
    }

    static int partitionOf(int log) {
        return log >= PARTITIONS ? log - PARTITIONS : Math.max(0, log - 1) % BUSY_PARTITIONS;
    }

    static int logOf(UUID topicId, int partition) {
        int topic = (int) topicId.getLeastSignificantBits();
        return partition + (topic == OFFSETS_TOPIC ? PARTITIONS : Math.max(0, 1 + (topic - 1) * BUSY_PARTITIONS));
    }

    int ticks() {
        return days * TICKS_PER_DAY;
    }

    /** A log's end after a tick, which may be -1. */
    long endOffset(int log, int tick) {
        if (log == 0) {
            return Math.min(smallRecords, Math.floorDiv(tick, smallPeriod()) + 1);
        }
        long perTick = log < PARTITIONS ? 1 : 0;
        for (int topic = log - PARTITIONS; topic >= 0 && topic < OFFSETS_TOPIC; topic += LOGS - PARTITIONS) {
            perTick += partitions(topic);
        }
        return perTick * (tick + 1);
    }

    /** The tick that wrote an offset. */
    int tickOf(int log, long offset) {
        return (int) (log == 0 ? offset * smallPeriod() : offset / endOffset(log, 0));
    }

    List<ArrivedBatch> batches(int log, int tick) {
        long offset = endOffset(log, tick - 1);
        List<ArrivedBatch> batches = new ArrayList<>();
        if (log < PARTITIONS && offset < endOffset(log, tick)) {
            BatchBuilder batch = new BatchBuilder(Compression.NONE);
            batch.append(
                    arrivalMs(tick),
                    TopicIds.bytes(new UUID(log, tick)).toByteArray(),
                    new byte[VALUE_BYTES],
                    List.of());
            batches.add(new ArrivedBatch(batch.build(offset, 0), arrivalMs(tick)));
        }
        for (int topic = log - PARTITIONS; topic >= 0 && topic < OFFSETS_TOPIC; topic += LOGS - PARTITIONS) {
            batches.add(new ArrivedBatch(commit(topic, tick).build(offset, 0), arrivalMs(tick)));
            offset += partitions(topic);
        }
        return batches;
    }

    private BatchBuilder commit(int topic, int tick) {
        BatchBuilder batch = new BatchBuilder(Compression.NONE);
        for (int partition = 0; partition < partitions(topic); partition++) {
            GroupOffsetKey.Builder key = GroupOffsetKey.newBuilder()
                    .setGroupId(name(topic) + "-reader")
                    .setTopicId(TopicIds.bytes(id(topic)))
                    .setPartition(partition);
            GroupOffsetValue value = GroupOffsetValue.newBuilder()
                    .setOffset(endOffset(logOf(id(topic), partition), tick))
                    .setCommitTimestampMs(arrivalMs(tick))
                    .build();
            batch.append(
                    arrivalMs(tick),
                    GroupRecordKey.newBuilder().setOffset(key).build().toByteArray(),
                    value.toByteArray(),
                    List.of());
        }
        return batch;
    }

    private int smallPeriod() {
        return ticks() / smallRecords;
    }

    private static UUID id(int topic) {
        return new UUID(1, topic);
    }

    private static String name(int topic) {
        return topic == 0 ? SMALL : "busy-" + topic;
    }

    private static int partitions(int topic) {
        return topic == 0 ? 1 : BUSY_PARTITIONS;
    }
}
