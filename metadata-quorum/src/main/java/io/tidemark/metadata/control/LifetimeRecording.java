// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.MigrateCluster;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.Lifetimes;
import io.tidemark.metadata.image.OwnedNames;
import io.tidemark.metadata.image.TableChanges;
import io.tidemark.metadata.image.Tables;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.TopicLifetime;
import io.tidemark.v1.TopicLifetimes;
import io.tidemark.v1.TopicState;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** Maintains {@link Lifetimes} from the outcome of any command, so that no way to create or delete a topic can omit it. */
final class LifetimeRecording {
    private final ClusterImage before;
    private final long timeMs;
    private Tables tables;

    private LifetimeRecording(ClusterDraft cluster) {
        this.before = cluster.before();
        this.timeMs = cluster.timeMs();
        this.tables = before.tables();
    }

    static Decision complete(ClusterDraft cluster, ClusterCommand command, Decision decision) {
        ClusterDelta delta = decision.delta();
        if (delta == null) {
            return decision;
        }
        LifetimeRecording recording = new LifetimeRecording(cluster);
        if (cluster.before().featureLevel() >= FeatureLevel.TOPIC_LIFETIMES) {
            delta.newTopics().forEach(topic -> recording.onChange(topic.topicId(), topic));
            delta.deletedTopics().forEach(id -> recording.onChange(id, null));
        } else if ((command instanceof ClusterCommand.UpgradeFeatures || command instanceof MigrateCluster)
                && Objects.requireNonNullElse(delta.featureLevel(), 0) >= FeatureLevel.TOPIC_LIFETIMES) {
            recording.putLimits(TopicLifetimes.newBuilder().setUnrecordedUntilMs(cluster.timeMs()));
        }
        TableChanges changes = cluster.before().tables().diff(recording.tables);
        return changes.isEmpty()
                ? decision
                : new Decision(delta.withTables(delta.tables().then(changes)), decision.answer());
    }

    private void onChange(UUID id, @Nullable TopicImage after) {
        TopicImage old = before.topics().get(id);
        boolean wasReadable = old != null && isReadable(old);
        boolean isReadable = after != null && isReadable(after);
        if (after != null && isReadable && !wasReadable) {
            tables = tables.apply(TableChanges.NONE.put(
                    Lifetimes.LIVE, lifetime(after).setCreatedMs(timeMs).build()));
        } else if (old != null && wasReadable && !isReadable) {
            end(old);
        }
    }

    private void end(TopicImage topic) {
        TopicLifetime live = tables.rows(Lifetimes.LIVE)
                .getOrDefault(topic.topicId(), lifetime(topic).build());
        TreePMap<Long, TopicLifetime> deleted = tables.rows(Lifetimes.DELETED);
        TopicLifetime.Builder ended = live.toBuilder()
                .setDeletedMs(Math.max(timeMs, live.getCreatedMs()))
                .setSequence(deleted.isEmpty() ? 1 : deleted.lastKey() + 1);
        if (!live.getNamesList().contains(topic.name())) {
            ended.addNames(topic.name());
        }
        if (topic.status().getOriginsCount() > 0) {
            ended.setOriginTopicId(topic.status().getOrigins(0).getTopicId());
        }
        tables = tables.apply(TableChanges.NONE.remove(Lifetimes.LIVE, live).put(Lifetimes.DELETED, ended.build()));
        if (deleted.size() >= Lifetimes.DELETED_MAX) {
            TopicLifetime oldest = deleted.values().iterator().next();
            TopicLifetimes limits = tables.rows(Lifetimes.LIMITS).getOrDefault(0, TopicLifetimes.getDefaultInstance());
            tables = tables.apply(TableChanges.NONE.remove(Lifetimes.DELETED, oldest));
            putLimits(limits.toBuilder()
                    .setForgottenUntilMs(Math.max(limits.getForgottenUntilMs(), oldest.getDeletedMs())));
        }
    }

    private void putLimits(TopicLifetimes.Builder limits) {
        tables = tables.apply(TableChanges.NONE.put(Lifetimes.LIMITS, limits.build()));
    }

    private static TopicLifetime.Builder lifetime(TopicImage topic) {
        return TopicLifetime.newBuilder()
                .setTopicId(Uuids.toBytes(topic.topicId()))
                .addNames(topic.name());
    }

    /** The topics of drills and the brokers' own are nobody's loss. */
    private static boolean isReadable(TopicImage topic) {
        return !topic.isDeleted()
                && topic.state() != TopicState.TOPIC_STATE_RESTORING
                && !OwnedNames.isExempt(topic.name());
    }
}
