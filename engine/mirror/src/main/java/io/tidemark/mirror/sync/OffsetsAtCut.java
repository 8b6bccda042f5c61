// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.engine.group.CommittedOffset.MIRRORED;

import com.google.protobuf.ByteString;
import io.tidemark.client.transfer.follow.OffsetReplay;
import io.tidemark.mirror.source.SourceOffset;
import io.tidemark.v1.GroupOffsetKey;
import io.tidemark.v1.GroupOffsetValue;
import io.tidemark.wire.ShareStates;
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
    private final OffsetReplay replay;
    private int offsetCount;

    /** Without offsets, at a cut. */
    public OffsetsAtCut(long cutMs) {
        this.replay = new OffsetReplay(new InEffect(), cutMs);
    }

    /**
     * Takes the next record of a key, which may be a plain commit in place of a transaction's offset: compaction has removed
     * that, or the commit has overtaken its marker.
     *
     * @param hiddenUntilMs such a transaction had committed by this time; 0 if there is none
     */
    public void add(
            GroupOffsetKey key, @Nullable GroupOffsetValue value, boolean mayReplaceUnread, long hiddenUntilMs) {
        replay.add(key, value, mayReplaceUnread, hiddenUntilMs);
    }

    /** Whether there are too many offsets to continue. */
    public boolean isFull() {
        return offsetCount > OFFSETS_MAX || replay.waitingKeys() > OFFSETS_MAX;
    }

    /** Whether the records have what is needed for a cut at this time, provided that they are complete until then. */
    public boolean canMoveTo(long timeMs) {
        return replay.canMoveTo(timeMs);
    }

    /** The offsets that change if the cut moves to a time. */
    public Map<GroupOffsetKey, GroupOffsetValue> dueBy(long timeMs) {
        return replay.dueBy(timeMs);
    }

    /** Moves the cut. */
    public void moveTo(long timeMs) {
        replay.moveTo(timeMs);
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
                        value.getLeaderEpoch() == MIRRORED,
                        value.hasShare() ? ShareStates.portable(value.getShare()) : null));
            }
        });
        return offsets;
    }

    private final class InEffect implements OffsetReplay.Offsets {
        @Override
        public long get(GroupOffsetKey key) {
            GroupOffsetValue current = groups.getOrDefault(key.getGroupId(), Collections.emptyMap())
                    .get(key);
            return current == null ? 0 : current.getOffset();
        }

        @Override
        public boolean has(GroupOffsetKey key) {
            return groups.getOrDefault(key.getGroupId(), Collections.emptyMap()).containsKey(key);
        }

        @Override
        public void put(GroupOffsetKey key, @Nullable GroupOffsetValue value) {
            Map<GroupOffsetKey, GroupOffsetValue> offsets =
                    groups.computeIfAbsent(key.getGroupId(), absent -> new HashMap<>());
            offsetCount -= offsets.size();
            offsets.compute(key, (same, old) -> value);
            offsetCount += offsets.size();
            if (offsets.isEmpty()) {
                groups.remove(key.getGroupId());
            }
        }
    }
}
