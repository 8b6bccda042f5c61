// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.engine.group.CommittedOffset.MIRRORED;

import com.google.protobuf.ByteString;
import io.tidemark.mirror.source.SourceOffset;
import io.tidemark.v1.GroupOffsetKey;
import io.tidemark.v1.GroupOffsetValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The source's group offsets as of a link's cut, built from the records of its offsets topic. An offset of a transaction waits
 * until the cut reaches its commit time, and so does a plain commit that continues from it. Not thread-safe.
 */
public final class OffsetsAtCut {
    /** Limit on the offsets in effect, and on those that wait. */
    static final int OFFSETS_MAX = 100_000;

    private final Map<String, Map<GroupOffsetKey, GroupOffsetValue>> groups = new HashMap<>();
    private final Map<GroupOffsetKey, List<GroupOffsetValue>> waiting = new HashMap<>();
    private int offsetCount;
    private int waitingCount;
    private long cutMs;
    private long knownFromMs;

    /** Without offsets, at a cut. */
    public OffsetsAtCut(long cutMs) {
        this.cutMs = cutMs;
    }

    /**
     * Takes the next record of a key, which may be a plain commit in place of a transaction's offset: compaction has removed
     * that, or the commit has overtaken its marker.
     *
     * @param hiddenUntilMs such a transaction had committed by this time; 0 if there is none
     */
    public void add(
            GroupOffsetKey key, @Nullable GroupOffsetValue value, boolean mayReplaceUnread, long hiddenUntilMs) {
        if (value == null || value.getTransactionCommitMs() != 0 || hiddenUntilMs <= cutMs || isRewind(key, value)) {
            add(key, value, mayReplaceUnread);
            return;
        }
        List<GroupOffsetValue> earlier = waiting.get(key);
        long earlierMs = earlier == null ? 0 : earlier.get(earlier.size() - 1).getTransactionCommitMs();
        add(
                key,
                value.toBuilder()
                        .setTransactionCommitMs(Math.max(earlierMs, hiddenUntilMs))
                        .build(),
                mayReplaceUnread);
    }

    /**
     * Takes the next record of a key.
     *
     * @param value null for a deletion
     * @param mayReplaceUnread whether compaction may have removed the key's previous record before it was read
     */
    public void add(GroupOffsetKey key, @Nullable GroupOffsetValue value, boolean mayReplaceUnread) {
        List<GroupOffsetValue> earlier = waiting.get(key);
        if (earlier != null && value != null && value.getTransactionCommitMs() == 0 && !isRewind(key, value)) {
            // It would skip the input of the transactions that a failover drops.
            int last = earlier.size() - 1;
            earlier.set(
                    last,
                    value.toBuilder()
                            .setTransactionCommitMs(earlier.get(last).getTransactionCommitMs())
                            .build());
            return;
        }
        if (value == null || value.getTransactionCommitMs() <= cutMs) {
            List<GroupOffsetValue> superseded = waiting.remove(key);
            waitingCount -= superseded == null ? 0 : superseded.size();
            put(key, value);
            return;
        }
        waiting.computeIfAbsent(key, absent -> new ArrayList<>()).add(value);
        if (mayReplaceUnread) {
            knownFromMs = Math.max(knownFromMs, value.getTransactionCommitMs());
        }
        if (++waitingCount > 2 * OFFSETS_MAX) {
            keepOnlyLatest();
        }
    }

    private boolean isRewind(GroupOffsetKey key, GroupOffsetValue value) {
        GroupOffsetValue current =
                groups.getOrDefault(key.getGroupId(), Collections.emptyMap()).get(key);
        return value.getOffset() <= (current == null ? 0 : current.getOffset());
    }

    /** The cut then has to skip the times in between. */
    private void keepOnlyLatest() {
        for (List<GroupOffsetValue> values : waiting.values()) {
            values.subList(0, values.size() - 1).clear();
            knownFromMs = Math.max(knownFromMs, values.get(0).getTransactionCommitMs());
        }
        waitingCount = waiting.size();
    }

    /** Whether there are too many offsets to continue. */
    public boolean isFull() {
        return offsetCount > OFFSETS_MAX || waiting.size() > OFFSETS_MAX;
    }

    /** Whether the records have what is needed for a cut at this time, provided that they are complete until then. */
    public boolean canMoveTo(long timeMs) {
        return timeMs >= knownFromMs;
    }

    /** The offsets that change if the cut moves to a time. */
    public Map<GroupOffsetKey, GroupOffsetValue> dueBy(long timeMs) {
        Map<GroupOffsetKey, GroupOffsetValue> due = new HashMap<>();
        waiting.forEach((key, values) -> {
            int last = lastBy(values, timeMs);
            if (last >= 0) {
                due.put(key, values.get(last));
            }
        });
        return due;
    }

    /** Moves the cut. */
    public void moveTo(long timeMs) {
        cutMs = timeMs;
        dueBy(timeMs).forEach(this::put);
        waiting.values()
                .forEach(values -> values.subList(0, lastBy(values, timeMs) + 1).clear());
        waiting.values().removeIf(List::isEmpty);
        waitingCount = waiting.values().stream().mapToInt(List::size).sum();
    }

    /** The groups that have an offset. */
    public List<String> groups() {
        return groups.keySet().stream().sorted().toList();
    }

    /** A group's offsets in the topics that have these ids and names in the source. */
    public List<SourceOffset> of(String groupId, Map<ByteString, String> topics) {
        List<SourceOffset> offsets = new ArrayList<>();
        groups.getOrDefault(groupId, Collections.emptyMap()).forEach((key, value) -> {
            String topic = topics.get(key.getTopicId());
            if (topic != null && value.getOffset() >= 0) {
                offsets.add(new SourceOffset(
                        topic,
                        key.getPartition(),
                        value.getOffset(),
                        value.getMetadata(),
                        value.getLeaderEpoch() == MIRRORED));
            }
        });
        return offsets;
    }

    private void put(GroupOffsetKey key, @Nullable GroupOffsetValue value) {
        Map<GroupOffsetKey, GroupOffsetValue> offsets =
                groups.computeIfAbsent(key.getGroupId(), absent -> new HashMap<>());
        offsetCount -= offsets.size();
        offsets.compute(key, (same, old) -> value);
        offsetCount += offsets.size();
        if (offsets.isEmpty()) {
            groups.remove(key.getGroupId());
        }
    }

    private static int lastBy(List<GroupOffsetValue> values, long timeMs) {
        int last = values.size() - 1;
        while (last >= 0 && values.get(last).getTransactionCommitMs() > timeMs) {
            last--;
        }
        return last;
    }
}
