// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.topic;

import io.tidemark.cli.backup.BackupText;
import io.tidemark.cli.terminal.Json;
import io.tidemark.cli.terminal.Printable;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.ReplicaDescription;
import io.tidemark.v1.TierRecord;
import io.tidemark.v1.TierStatus;
import io.tidemark.v1.TopicDescription;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Where the records of a tiered partition are. The local figures are the leader's, and null if it did not report them.
 *
 * @param startOffset the partition's first offset
 * @param endOffset offset after the last uploaded record
 * @param overdueMs how long an upload has been due without success
 */
record TierUse(
        long startOffset,
        long endOffset,
        long remoteBytes,
        boolean mounted,
        @Nullable Long localStartOffset,
        @Nullable Long localBytes,
        @Nullable Long backlogBytes,
        @Nullable Long overdueMs,
        @Json.OmitNull @Nullable String error) {

    /** The tiered partitions among the topics. Only their leaders are asked. */
    static Map<TopicPartition, TierUse> query(Admin admin, List<TopicDescription> topics, Terminal terminal) {
        List<TopicDescription> tiered = topics.stream()
                .filter(topic -> Boolean.parseBoolean(topic.getConfigsOrDefault("remote.storage.enable", "false")))
                .toList();
        Map<TopicPartition, ReplicaDescription> logs = tiered.isEmpty()
                ? Map.of()
                : LeaderLogs.query(admin, admin.describeCluster().getBrokersList(), tiered, terminal);
        Map<TopicPartition, TierUse> uses = new HashMap<>();
        for (TopicDescription topic : tiered) {
            Map<Integer, TierRecord> rows = new HashMap<>();
            topic.getTiersList().forEach(row -> rows.put(row.getPartition(), row));
            for (PartitionRecord partition : topic.getPartitionsList()) {
                TopicPartition key = new TopicPartition(topic.getName(), partition.getPartition());
                uses.put(key, of(rows.getOrDefault(key.partition(), TierRecord.getDefaultInstance()), logs.get(key)));
            }
        }
        return uses;
    }

    private static TierUse of(TierRecord described, @Nullable ReplicaDescription leader) {
        boolean isKnown = leader != null && leader.hasTier();
        TierStatus status = leader == null ? TierStatus.getDefaultInstance() : leader.getTier();
        TierRecord row = isKnown ? status.getRow() : described;
        return new TierUse(
                row.getContent().getStartOffset(),
                row.getContent().getEndOffset(),
                row.getContent().getSizeBytes(),
                row.getMounted(),
                isKnown ? status.getLocalStartOffset() : null,
                leader == null ? null : leader.getSizeBytes(),
                isKnown ? status.getBacklogBytes() : null,
                isKnown ? status.getOverdueMs() : null,
                status.getError().isEmpty() ? null : status.getError());
    }

    /** What follows a partition's line. */
    String text() {
        return "  Local: " + size(localBytes) + "  Remote: " + size(remoteBytes) + "  Backlog: " + size(backlogBytes)
                + (error == null ? "" : "  Tier: " + Printable.inline(error));
    }

    private static String size(@Nullable Long bytes) {
        return bytes == null ? "unknown" : BackupText.size(bytes);
    }
}
