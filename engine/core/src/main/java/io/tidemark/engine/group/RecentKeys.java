// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import io.tidemark.engine.group.Sessions.MemberKey;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A number for each of the most recent callers that are not members. Evicts the oldest entries at a size limit. */
final class RecentKeys {
    private static final int ENTRIES_MAX = 10_000;
    private static final int ENTRY_BYTES = 136;

    private final Map<MemberKey, Long> entries = new LinkedHashMap<>();
    private final NavigableSet<MemberKey> sorted = new TreeSet<>();
    private final long limitBytes;
    private long sizeBytes;

    RecentKeys(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    long get(MemberKey key, long fallback) {
        return entries.getOrDefault(key, fallback);
    }

    /** The first of a group's keys in their natural order, or null. */
    @Nullable
    MemberKey firstOf(String groupId) {
        MemberKey first = sorted.ceiling(new MemberKey(groupId, ""));
        return first != null && first.groupId().equals(groupId) ? first : null;
    }

    void put(MemberKey key, long value) {
        remove(key);
        sizeBytes += sizeOf(key);
        while (!entries.isEmpty() && (sizeBytes > limitBytes || entries.size() >= ENTRIES_MAX)) {
            remove(entries.keySet().iterator().next());
        }
        entries.put(key, value);
        sorted.add(key);
    }

    void remove(MemberKey key) {
        if (entries.remove(key) != null) {
            sorted.remove(key);
            sizeBytes -= sizeOf(key);
        }
    }

    private static long sizeOf(MemberKey key) {
        return ENTRY_BYTES + GroupSizes.text(key.groupId(), key.memberId());
    }
}
