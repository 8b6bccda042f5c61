// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import io.tidemark.metadata.image.PartitionKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which offsets of one coordinator expire. An offset that has outlived the retention time stays until its partition is known to
 * have no records from there on, or until its memory is needed.
 */
final class OffsetExpiry {
    private final GroupWrites writes;
    private final GroupBudget budget;
    private final long retentionMs;
    private boolean keepsUnread;
    private SortedSet<PartitionKey> wanted = new TreeSet<>();

    /** By group, when its topics lost their last reader. A new coordinator starts again, which only delays an expiry. */
    private Map<String, Map<UUID, Long>> unreadSinceMs = new TreeMap<>();

    OffsetExpiry(GroupWrites writes, GroupBudget budget, long retentionMs) {
        this.writes = writes;
        this.budget = budget;
        this.retentionMs = retentionMs;
    }

    void keepUnread(boolean keeps) {
        keepsUnread = keeps;
    }

    /** The partitions whose ranges the last check lacked. Each is returned once. */
    SortedSet<PartitionKey> takeWanted() {
        SortedSet<PartitionKey> taken = wanted;
        wanted = new TreeSet<>();
        return taken;
    }

    /** The periodic check. {@code write} decides a draft, and {@code warn} takes a line for the node's log. */
    void check(GroupTopics topics, long wallMs, Consumer<GroupDraft> write, Consumer<String> warn) {
        Map<String, Map<UUID, Long>> lastCheck = unreadSinceMs;
        unreadSinceMs = new TreeMap<>();
        wanted = new TreeSet<>();
        List<Group> overdue = new ArrayList<>();
        for (Group group : new ArrayList<>(writes.decided().byId().values())) {
            Map<UUID, Long> unread = OffsetChanges.unreadSince(
                    group, topics, lastCheck.getOrDefault(group.groupId(), Collections.emptySortedMap()), wallMs);
            if (!unread.isEmpty()) {
                unreadSinceMs.put(group.groupId(), unread);
            }
            List<PartitionKey> kept = new ArrayList<>();
            write.accept(expire(group, topics, wallMs, key -> keepsUnread && kept.add(key)));
            if (!kept.isEmpty()) {
                wanted.addAll(kept);
                overdue.add(group);
            }
        }
        overdue.sort(Comparator.comparingLong(OffsetExpiry::lastCommitMs));
        for (Group group : overdue) {
            if (budget.isShortFor(writes.decided().users().getOrDefault(group.groupId(), ""))) {
                write.accept(expire(group, topics, wallMs, key -> false));
                warn.accept(
                        "the old offsets of group " + group.groupId() + " expire although records may be unread: the"
                                + " memory for groups is nearly full; delete unused groups or raise the heap");
            }
        }
    }

    /** Removes the overdue offsets that these ranges show to have no unread records. */
    void onRanges(Map<PartitionKey, LogRange> ranges, GroupTopics topics, long wallMs, Consumer<GroupDraft> write) {
        for (Group group : new ArrayList<>(writes.decided().byId().values())) {
            if (group.offsets().keySet().stream().anyMatch(ranges::containsKey)) {
                write.accept(expire(
                        group,
                        topics,
                        wallMs,
                        key -> mayBeUnread(group.offsets().get(key), ranges.get(key))));
            }
        }
    }

    private static boolean mayBeUnread(@Nullable CommittedOffset offset, @Nullable LogRange range) {
        return offset == null || range == null || Math.max(offset.offset(), range.startOffset()) < range.endOffset();
    }

    private GroupDraft expire(Group group, GroupTopics topics, long wallMs, Predicate<PartitionKey> stays) {
        GroupDraft draft = writes.draft(group.groupId());
        Map<UUID, Long> unread = OffsetChanges.unreadSince(
                group, topics, unreadSinceMs.getOrDefault(group.groupId(), Collections.emptySortedMap()), wallMs);
        OffsetChanges.expire(draft, topics, unread, retentionMs, wallMs, stays);
        if (budget.isHalfFull()) {
            OffsetChanges.forgetIfUnused(draft);
        }
        return draft;
    }

    private static long lastCommitMs(Group group) {
        return group.offsets().values().stream()
                .mapToLong(CommittedOffset::commitTimestampMs)
                .max()
                .orElse(0);
    }
}
