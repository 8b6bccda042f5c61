// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.consumer.IsolationSwitch;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.v1.CommittedOffset;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.wire.StoredTimes;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds a group's lag by searching each partition for its oldest unread record: first at the client's isolation level, and then
 * behind an open transaction, whose records wait for the group too.
 */
final class GroupLags {
    /** Time for one search. */
    private static final int READ_MS = 3_000;

    private final Map<TopicPartition, CommittedOffset> committed = new LinkedHashMap<>();
    private final Map<TopicPartition, Long> starts = new HashMap<>();
    private final Map<TopicPartition, Long> ends = new HashMap<>();

    /** The partitions that are known to have no unread record, and up to which offset. */
    private final Map<TopicPartition, Long> emptyUntil = new HashMap<>();

    private final Map<TopicPartition, Long> oldestMs = new HashMap<>();

    private GroupLags() {}

    static Map<TopicPartition, GroupLag> of(DescribeGroupResponse group, ClientConfig client) {
        GroupLags search = new GroupLags();
        for (CommittedOffset offset : group.getOffsetsList()) {
            if (!offset.getTopic().isEmpty()) {
                search.committed.put(new TopicPartition(offset.getTopic(), offset.getPartition()), offset);
            }
        }
        ClientConfig config = client.with("max.partition.fetch.bytes", "1").with("follow.redirects", "false");
        try (Consumer consumer = Consumer.create(config)) {
            search.starts.putAll(consumer.beginningOffsets(search.committed.keySet()));
            search.committed.keySet().forEach(partition -> search.emptyUntil.put(partition, search.first(partition)));
            search.advance(consumer);
            ((IsolationSwitch) consumer).readUncommitted();
            search.advance(consumer);
        }
        LagCounts counts = LagCounts.read(
                config,
                search.committed.entrySet().stream()
                        .filter(each -> !search.emptyUntil.containsKey(each.getKey()))
                        .map(Map.Entry::getValue)
                        .toList());
        Map<TopicPartition, GroupLag> lags = new LinkedHashMap<>();
        search.committed.forEach((partition, offset) -> lags.put(partition, search.lag(partition, offset, counts)));
        return lags;
    }

    private long first(TopicPartition partition) {
        return Math.max(
                committed
                        .getOrDefault(partition, CommittedOffset.getDefaultInstance())
                        .getOffset(),
                starts.getOrDefault(partition, 0L));
    }

    private long end(TopicPartition partition) {
        return ends.getOrDefault(partition, 0L);
    }

    /** Continues the search up to the ends that this consumer sees. */
    private void advance(Consumer consumer) {
        ends.putAll(consumer.endOffsets(committed.keySet()));
        Map<TopicPartition, Long> from = new HashMap<>(emptyUntil);
        from.entrySet().removeIf(each -> each.getValue() >= end(each.getKey()));
        emptyUntil.keySet().removeAll(from.keySet());
        Set<TopicPartition> missing = new TreeSet<>(from.keySet());
        long deadlineMs = MonotonicClock.nowMs() + READ_MS;
        consumer.assign(missing);
        from.forEach(consumer::seek);
        while (!missing.isEmpty() && MonotonicClock.nowMs() < deadlineMs) {
            for (ConsumerRecord record : pollPermitted(consumer)) {
                TopicPartition partition = new TopicPartition(record.topic(), record.partition());
                if (missing.remove(partition)) {
                    oldestMs.put(partition, record.timestampMs());
                }
            }
            for (TopicPartition partition : List.copyOf(missing)) {
                if (consumer.position(partition) >= end(partition)) {
                    missing.remove(partition);
                    emptyUntil.put(partition, consumer.position(partition));
                }
            }
        }
    }

    /** A user who may only describe a topic gets its lag in records, without the time. */
    private static List<ConsumerRecord> pollPermitted(Consumer consumer) {
        try {
            return consumer.poll(Duration.ofMillis(100));
        } catch (TidemarkException e) {
            if (e.code() != ErrorCode.ERROR_CODE_NOT_AUTHORIZED) {
                throw e;
            }
            return List.of();
        }
    }

    private GroupLag lag(TopicPartition partition, CommittedOffset offset, LagCounts counts) {
        long first = first(partition);
        // Transaction markers and aborted records alone are no lag, also for callers that subtract the offsets.
        boolean isRead = emptyUntil.containsKey(partition);
        long end = isRead && !offset.getHasRetractions() ? Math.min(first, end(partition)) : end(partition);
        long unfinished = isRead ? 0 : counts.lag(offset, first, end);
        return new GroupLag(
                offset.getOffset(),
                starts.getOrDefault(partition, 0L),
                end,
                isRead ? OptionalLong.of(0) : ageMs(oldestMs.getOrDefault(partition, -1L)),
                Math.max(0, end - first) - unfinished);
    }

    private static OptionalLong ageMs(long timestampMs) {
        long nowMs = System.currentTimeMillis();
        return timestampMs < 0 || StoredTimes.isInFuture(timestampMs, nowMs)
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(0, nowMs - timestampMs));
    }
}
