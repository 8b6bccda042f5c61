// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ClusterImages;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TableChanges;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.TierRecord;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Checks the outcome of any command against the rules of tiered topics, and adjusts their rows in the same entry. */
final class TierRules {
    private final ClusterDraft cluster;
    private final ClusterImage before;
    private final ClusterImage after;
    private TableChanges changes = TableChanges.NONE;

    private TierRules(ClusterDraft cluster, ClusterDelta delta) {
        this.cluster = cluster;
        this.before = cluster.before();
        this.after = ClusterImages.apply(before, delta);
    }

    static Decision complete(ClusterDraft cluster, Decision decision) {
        ClusterDelta delta = decision.delta();
        if (delta == null
                || cluster.before().featureLevel() < FeatureLevel.TIERED_STORAGE
                || (delta.newTopics().isEmpty()
                        && delta.topicConfigs().isEmpty()
                        && delta.clusterConfigs().isEmpty())) {
            return decision;
        }
        return new TierRules(cluster, delta).complete(delta, decision);
    }

    private Decision complete(ClusterDelta delta, Decision decision) {
        if ("true".equals(after.clusterConfigs().get(Tiers.ENABLE))) {
            return cluster.refused(
                    ErrorCode.ERROR_CODE_INVALID_CONFIG,
                    Tiers.ENABLE + " has no cluster default; set it on each topic");
        }
        SortedSet<UUID> changed = new TreeSet<>(delta.topicConfigs().keySet());
        delta.newTopics().forEach(topic -> changed.add(topic.topicId()));
        for (UUID topicId :
                delta.clusterConfigs().isEmpty() ? changed : after.topics().keySet()) {
            TopicImage topic = after.topics().get(topicId);
            String problem = topic == null ? null : adjust(before.topics().get(topicId), topic);
            if (topic != null && problem != null) {
                return cluster.refused(ErrorCode.ERROR_CODE_INVALID_CONFIG, "topic " + topic.name() + ": " + problem);
            }
            recordDrop(before.topics().get(topicId), topic);
        }
        return changes.isEmpty()
                ? decision
                : new Decision(delta.withTables(delta.tables().then(changes)), decision.answer());
    }

    /** Mirrors must not follow a log start that comes from turning tiering off, even if it is turned on again before they ask. */
    private void recordDrop(@Nullable TopicImage old, @Nullable TopicImage topic) {
        if (before.featureLevel() < FeatureLevel.DROPPED_TIERS
                || old == null
                || topic == null
                || !Tiers.isEnabled(old)
                || Tiers.isEnabled(topic)) {
            return;
        }
        for (TierRecord row : Tiers.rowsOf(after.tables().apply(changes).rows(Tiers.TABLE), topic.topicId())) {
            changes = changes.put(
                    Tiers.TABLE,
                    row.toBuilder()
                            .setDroppedEndOffset(row.getContent().getEndOffset())
                            .build());
        }
    }

    private @Nullable String adjust(@Nullable TopicImage old, TopicImage topic) {
        TierConfigs configs = new TierConfigs(topic.configs(), after.clusterConfigs());
        Collection<TierRecord> rows = Tiers.rowsOf(after.rows(Tiers.TABLE), topic.topicId());
        if (rows.stream().anyMatch(TierRecord::getMounted)
                && (!configs.isEnabled() || topic.state() != TopicState.TOPIC_STATE_READ_ONLY)) {
            return "it is a mount of another cluster's tier, so it stays tiered and read-only; delete it instead";
        }
        if (!configs.isEnabled() && old != null && Tiers.isEnabled(old)) {
            return turnOff(configs, before.featureLevel() < FeatureLevel.FENCED_TIER_OPENING ? rows : allRows(topic));
        }
        if (configs.isEnabled() && Tiers.id(after).isEmpty()) {
            return "tiered storage is not set up in this cluster; set remote.log.storage.url on every broker first";
        }
        boolean isFailback = old != null
                && !old.status().getTruncationsList().equals(topic.status().getTruncationsList());
        for (TierRecord row : rows) {
            TierRecord next = configs.isEnabled() ? Tiers.staying(row) : row;
            next = isFailback && (configs.isEnabled() || Tiers.isLeaving(row)) ? truncated(topic.status(), next) : next;
            changes = next.equals(row) ? changes : changes.put(Tiers.TABLE, next);
        }
        return configs.isEnabled() ? problem(configs) : null;
    }

    /** A row that was never opened needs a new version too, because the request to open it may still arrive. */
    private List<TierRecord> allRows(TopicImage topic) {
        return IntStream.range(0, topic.partitions().size())
                .mapToObj(number -> Tiers.row(after.rows(Tiers.TABLE), new PartitionKey(topic.topicId(), number)))
                .toList();
    }

    private @Nullable String turnOff(TierConfigs configs, Collection<TierRecord> rows) {
        if (!configs.deletesOnDisable()) {
            return "turning off " + Tiers.ENABLE + " deletes the records that are only in the tier; set "
                    + TierConfigs.DELETE_ON_DISABLE + "=true to accept that, or set " + TierConfigs.COPY_DISABLE
                    + "=true instead to keep them and stop uploading";
        }
        for (TierRecord row : rows) {
            PartitionImage partition = after.partition(Tiers.key(row));
            changes = changes.put(
                    Tiers.TABLE,
                    partition != null
                                    && before.featureLevel() >= FeatureLevel.GRADUAL_TIER_EXIT
                                    && TierObstacles.hasObjects(row)
                            ? row.toBuilder()
                                    .setLeavingEpoch(partition.leaderEpoch() + 1)
                                    .build()
                            : Tiers.closed(row));
        }
        return null;
    }

    /** A failback is the only change that takes records out of the tier's end. The new version makes garbage of the uploads in flight. */
    private static TierRecord truncated(TopicStatus status, TierRecord row) {
        if (row.getPartition() >= status.getTruncationsCount() || row.getClosed()) {
            return row;
        }
        long forkOffset = status.getTruncations(row.getPartition()).getOffset();
        return row.toBuilder()
                .setLooseEndOffset(Math.min(row.getLooseEndOffset(), forkOffset))
                .setVersion(row.getVersion() + 1)
                .setContent(Tiers.below(row.getContent(), forkOffset))
                .build();
    }

    /** Why a tiered topic cannot have these configs; null if it can. */
    private static @Nullable String problem(TierConfigs configs) {
        TopicConfigs all = TopicConfigs.of(configs.topic(), configs.cluster(), FeatureLevel.LATEST);
        if (all.get(TopicConfigs.CLEANUP_POLICY).contains("compact")) {
            return "a compacted topic cannot be tiered, because the uploaded objects would keep its replaced and deleted"
                    + " keys; use cleanup.policy=delete, or leave " + Tiers.ENABLE + " off";
        }
        String problem = problem(
                configs, TierConfigs.LOCAL_RETENTION_BYTES, configs.localRetentionBytes(), all.retentionBytes());
        return problem != null
                ? problem
                : problem(configs, TierConfigs.LOCAL_RETENTION_MS, configs.localRetentionMs(), all.retentionMs());
    }

    private static @Nullable String problem(TierConfigs configs, String name, long local, long total) {
        String totalName = name.substring("local.".length());
        if (local == TierConfigs.AS_TOTAL || local == total) {
            return null;
        }
        if (total >= 0 && (local < 0 || local > total)) {
            return name + "=" + local + " exceeds " + totalName + "=" + total + "; lower the first or raise the second";
        }
        return configs.isCopyDisabled()
                ? name + " must be -2 or equal " + totalName + " while " + TierConfigs.COPY_DISABLE
                        + "=true, because new records are not uploaded"
                : null;
    }
}
