// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.AlterGroupConfigs;
import io.tidemark.metadata.image.GroupConfigs;
import io.tidemark.security.FairShare;
import io.tidemark.v1.ChangeGroupConfigs;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.GroupConfigRecord;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Changes the configs of a group, within the size of their table and each user's fair share of it. */
final class GroupConfigChanges {
    private static final int GROUP_ID_MAX_CHARS = 255;

    /** What a row costs beside its encoded fields. */
    private static final int ROW_BYTES = 96;

    private GroupConfigChanges() {}

    static Decision decide(ClusterDraft cluster, AlterGroupConfigs command) {
        ChangeGroupConfigs change = command.change();
        String groupId = change.getSet().getGroupId();
        if (groupId.isEmpty() || groupId.length() > GROUP_ID_MAX_CHARS) {
            return cluster.refused(
                    ErrorCode.ERROR_CODE_INVALID_REQUEST,
                    "the group id must have 1 to " + GROUP_ID_MAX_CHARS + " characters");
        }
        List<String> problems = new TreeMap<>(change.getSet().getConfigsMap())
                .entrySet().stream()
                        .map(config -> GroupConfigs.problem(config.getKey(), config.getValue()))
                        .filter(Objects::nonNull)
                        .toList();
        if (!problems.isEmpty()) {
            return cluster.refused(ErrorCode.ERROR_CODE_INVALID_CONFIG, String.join(" | ", problems));
        }
        Map<String, GroupConfigRecord> rows = cluster.rows(GroupConfigs.TABLE);
        GroupConfigRecord before = rows.getOrDefault(groupId, GroupConfigRecord.getDefaultInstance());
        GroupConfigRecord after = GroupConfigs.apply(before, change);
        if (after.getConfigsCount() == 0) {
            if (rows.containsKey(groupId)) {
                cluster.remove(GroupConfigs.TABLE, groupId);
            }
        } else if (change.getSet().getConfigsCount() > 0 && bytes(after) > bytes(before) && !fits(rows, after)) {
            return cluster.refused(
                    ErrorCode.ERROR_CODE_INVALID_CONFIG,
                    "the configs of all groups may take " + (GroupConfigs.TABLE_BYTES_MAX >> 20)
                            + " MiB, and that limit or"
                            + " this user's fair share of it is reached; remove the configs of unused groups");
        } else if (!after.equals(before)) {
            cluster.put(GroupConfigs.TABLE, after);
        }
        return cluster.done();
    }

    private static boolean fits(Map<String, GroupConfigRecord> rows, GroupConfigRecord changed) {
        long used = bytes(changed);
        long held = used;
        for (GroupConfigRecord row : rows.values()) {
            if (!row.getGroupId().equals(changed.getGroupId())) {
                used += bytes(row);
                held += row.getUser().equals(changed.getUser()) ? bytes(row) : 0;
            }
        }
        return changed.getUser().equals(FairShare.EXEMPT)
                ? used <= GroupConfigs.TABLE_BYTES_MAX
                : FairShare.allows(held, used, GroupConfigs.TABLE_BYTES_MAX);
    }

    private static long bytes(GroupConfigRecord row) {
        return row.getConfigsCount() == 0 ? 0 : ROW_BYTES + row.getSerializedSize();
    }
}
