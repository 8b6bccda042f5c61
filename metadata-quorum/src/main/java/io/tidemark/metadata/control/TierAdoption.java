// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.TierCommands;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.AdoptTier;
import io.tidemark.v1.AdoptedPartition;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierRecord;
import io.tidemark.v1.TopicState;
import io.tidemark.wire.TopicStates;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Points partitions at another cluster's roots. Each starts a leader epoch, in which its replicas reset their logs to the root's end. */
final class TierAdoption {
    private static final int PREFIXES_MAX = 16;

    private TierAdoption() {}

    static Decision decide(ClusterDraft cluster, TierCommands.Adopt command) {
        AdoptTier request = command.request();
        UUID topicId = Uuids.of(request.getTopicId());
        TopicImage topic = cluster.liveTopic(topicId);
        if (topic == null) {
            return cluster.noSuchTopic(topicId);
        }
        TopicState needed = request.getMount() ? TopicState.TOPIC_STATE_READ_ONLY : TopicState.TOPIC_STATE_RESTORING;
        if (!Tiers.isEnabled(topic) || topic.state() != needed) {
            return refuse(
                    cluster, topic, "it must be " + TopicStates.label(needed) + " and have " + Tiers.ENABLE + "=true");
        }
        if (!request.getMount() && isTaken(cluster, request)) {
            return refuse(
                    cluster, topic, "another restore has taken the objects; repeat the command to copy the records");
        }
        Set<Integer> seen = new HashSet<>();
        for (AdoptedPartition adopted : request.getPartitionsList()) {
            String problem = seen.add(adopted.getPartition())
                    ? adopt(cluster, new PartitionKey(topicId, adopted.getPartition()), adopted, request.getMount())
                    : "is listed twice";
            if (problem != null) {
                return refuse(cluster, topic, "partition " + adopted.getPartition() + " " + problem);
            }
        }
        return cluster.done();
    }

    /** Each topic deletes what it has adopted, and two brokers can find the same objects free at once. */
    private static boolean isTaken(ClusterDraft cluster, AdoptTier request) {
        Set<String> wanted = new HashSet<>();
        request.getPartitionsList().forEach(adopted -> wanted.addAll(adopted.getPrefixesList()));
        return cluster.rows(Tiers.TABLE).values().stream()
                .filter(row -> !row.getMounted() && !row.getTopicId().equals(request.getTopicId()))
                .anyMatch(row -> row.getAdoptedPrefixesList().stream().anyMatch(wanted::contains));
    }

    private static @Nullable String adopt(
            ClusterDraft cluster, PartitionKey key, AdoptedPartition adopted, boolean mount) {
        PartitionImage partition = cluster.partition(key);
        TierContent content = adopted.getContent();
        if (partition == null) {
            return "does not exist";
        }
        if (!TierCommits.isWellFormed(content)
                || adopted.getPrefixesCount() > PREFIXES_MAX
                || Tiers.lastEpoch(content) > Integer.MAX_VALUE / 2) {
            return "has a malformed root";
        }
        TierRecord row = Tiers.row(cluster.rows(Tiers.TABLE), key);
        long endOffset = row.getContent().getEndOffset();
        if (row.getMounted() == mount && row.getContent().equals(content) && row.getVersion() > 0) {
            return null;
        }
        if (row.getVersion() > 0 && !(mount && row.getMounted())) {
            return "has tiered records already; use a new topic";
        }
        if (content.getEndOffset() < endOffset) {
            return "ends at offset " + endOffset + ", above the root; use a new topic";
        }
        cluster.put(
                Tiers.TABLE,
                row.toBuilder()
                        .setClosed(false)
                        .setMounted(mount)
                        .setVersion(row.getVersion() + 1)
                        .setContent(Tiers.from(content, row.getContent().getStartOffset()))
                        .setLooseEndOffset(0)
                        .clearAdoptedPrefixes()
                        .addAllAdoptedPrefixes(adopted.getPrefixesList())
                        .setAdoptedEndOffset(content.getEndOffset())
                        .build());
        if (content.getEndOffset() > endOffset) {
            PartitionDraft draft = new PartitionDraft(partition);
            draft.bumpLeaderEpochAbove(Tiers.lastEpoch(content));
            cluster.put(key, draft);
        }
        return null;
    }

    private static Decision refuse(ClusterDraft cluster, TopicImage topic, String problem) {
        return cluster.refused(
                ErrorCode.ERROR_CODE_INVALID_REQUEST, "topic " + topic.name() + " cannot adopt a tier: " + problem);
    }
}
