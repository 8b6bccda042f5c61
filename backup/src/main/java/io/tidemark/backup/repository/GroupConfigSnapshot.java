// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.v1.ListGroupConfigsResponse;
import java.util.Map;
import java.util.TreeMap;

/**
 * The configs of groups, from the time in the object's key until the next snapshot.
 *
 * @param groups the configs by group id
 * @param incomplete whether ACLs kept some from the backup
 */
record GroupConfigSnapshot(Map<String, Map<String, String>> groups, boolean incomplete) {
    static final GroupConfigSnapshot EMPTY = new GroupConfigSnapshot(Map.of(), false);

    static GroupConfigSnapshot of(ListGroupConfigsResponse listing) {
        Map<String, Map<String, String>> groups = new TreeMap<>();
        listing.getGroupsList().forEach(row -> groups.put(row.getGroupId(), new TreeMap<>(row.getConfigsMap())));
        return new GroupConfigSnapshot(groups, listing.getMayHideGroups() || listing.getHiddenGroupIdsCount() > 0);
    }

    /** The snapshot in effect at a time. One without an intact copy must not stop a restore, and counts as incomplete. */
    static GroupConfigSnapshot at(Storage storage, long timeMs) {
        try {
            return Snapshots.ofGroupConfigs(storage).at(timeMs).orElse(EMPTY);
        } catch (BackupException e) {
            if (e.kind() != BackupException.Kind.CORRUPT) {
                throw e;
            }
            return new GroupConfigSnapshot(Map.of(), true);
        }
    }

    ListGroupConfigsResponse toListing() {
        ListGroupConfigsResponse.Builder listing =
                ListGroupConfigsResponse.newBuilder().setMayHideGroups(incomplete);
        groups.forEach(
                (id, configs) -> listing.addGroupsBuilder().setGroupId(id).putAllConfigs(configs));
        return listing.build();
    }
}
