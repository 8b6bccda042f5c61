// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.v1.DeadLetterAuthor;
import io.tidemark.v1.GroupConfigRecord;
import io.tidemark.v1.ListGroupConfigsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The configs of groups, from the time in the object's key until the next snapshot.
 *
 * @param groups the configs by group id
 * @param authors by group id, the users whose rights its dead letters need; null if no group has any
 * @param incomplete whether ACLs kept some from the backup
 */
record GroupConfigSnapshot(
        Map<String, Map<String, String>> groups, @Nullable Map<String, List<Author>> authors, boolean incomplete) {
    static final GroupConfigSnapshot EMPTY = new GroupConfigSnapshot(Map.of(), null, false);

    record Author(String user, String host) {}

    static GroupConfigSnapshot of(ListGroupConfigsResponse listing) {
        Map<String, Map<String, String>> groups = new TreeMap<>();
        Map<String, List<Author>> authors = new TreeMap<>();
        for (GroupConfigRecord row : listing.getGroupsList()) {
            groups.put(row.getGroupId(), new TreeMap<>(row.getConfigsMap()));
            for (DeadLetterAuthor author : row.getDeadLetterAuthorsList()) {
                authors.computeIfAbsent(row.getGroupId(), none -> new ArrayList<>())
                        .add(new Author(author.getUser(), author.getHost()));
            }
        }
        return new GroupConfigSnapshot(
                groups,
                authors.isEmpty() ? null : authors,
                listing.getMayHideGroups() || listing.getHiddenGroupIdsCount() > 0);
    }

    /** The snapshot in effect at a time. One without an intact copy must not stop a restore, and counts as incomplete. */
    static GroupConfigSnapshot at(Storage storage, long timeMs) {
        try {
            return Snapshots.ofGroupConfigs(storage).at(timeMs).orElse(EMPTY);
        } catch (BackupException e) {
            if (e.kind() != BackupException.Kind.CORRUPT) {
                throw e;
            }
            return new GroupConfigSnapshot(Map.of(), null, true);
        }
    }

    ListGroupConfigsResponse toListing() {
        ListGroupConfigsResponse.Builder listing =
                ListGroupConfigsResponse.newBuilder().setMayHideGroups(incomplete);
        groups.forEach((id, configs) -> {
            GroupConfigRecord.Builder row =
                    listing.addGroupsBuilder().setGroupId(id).putAllConfigs(configs);
            for (Author author : authors == null ? List.<Author>of() : authors.getOrDefault(id, List.of())) {
                row.addDeadLetterAuthorsBuilder().setUser(author.user()).setHost(author.host());
            }
        });
        return listing.build();
    }
}
