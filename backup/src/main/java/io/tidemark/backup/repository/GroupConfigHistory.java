// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.v1.ListGroupConfigsResponse;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The snapshots of group configs in a store. They lie outside the journal, so a release that predates them ignores them. */
record GroupConfigHistory(Storage storage) {
    static final String PREFIX = "group_configs/";

    /** The configs by group id, from the time in the object's key until the next snapshot. */
    record Snapshot(Map<String, Map<String, String>> groups, boolean incomplete) {
        static Snapshot of(ListGroupConfigsResponse listing) {
            Map<String, Map<String, String>> groups = new TreeMap<>();
            listing.getGroupsList().forEach(row -> groups.put(row.getGroupId(), new TreeMap<>(row.getConfigsMap())));
            return new Snapshot(groups, listing.getMayHideGroups() || listing.getHiddenGroupIdsCount() > 0);
        }

        ListGroupConfigsResponse toListing() {
            ListGroupConfigsResponse.Builder listing =
                    ListGroupConfigsResponse.newBuilder().setMayHideGroups(incomplete);
            groups.forEach(
                    (id, configs) -> listing.addGroupsBuilder().setGroupId(id).putAllConfigs(configs));
            return listing.build();
        }
    }

    private static final Snapshot NONE = new Snapshot(Map.of(), false);

    /** The snapshot in effect at a time. A corrupt one counts as empty and incomplete. */
    Snapshot at(long timeMs) {
        Long seenMs = storage.numbers(PREFIX).floor(timeMs);
        return seenMs == null
                ? NONE
                : storage.readIfIntact(key(seenMs), Snapshot.class).orElse(new Snapshot(Map.of(), true));
    }

    /** Writes a snapshot unless the latest one is equal. Returns false if another writer came first. */
    boolean save(long nowMs, Snapshot snapshot) {
        if (at(Long.MAX_VALUE).equals(snapshot)) {
            return true;
        }
        // The new snapshot must be the latest even if the clock was set back.
        Long latestMs = storage.numbers(PREFIX).floor(Long.MAX_VALUE);
        String key = key(latestMs == null ? nowMs : Math.max(nowMs, latestMs + 1));
        return storage.create(key, storage.encode(key, snapshot));
    }

    /** Deletes the snapshots that were replaced at or before a time. Returns how many the store refused to delete. */
    long prune(long cutoffMs) {
        return storage.numbers(PREFIX).headSet(cutoffMs, true).descendingSet().stream()
                .skip(1)
                .filter(seenMs -> !storage.tryDelete(key(seenMs)))
                .count();
    }

    private static String key(long seenMs) {
        return String.format(Locale.ROOT, "%s%020d", PREFIX, seenMs);
    }
}
