// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_FENCED_LEADER_EPOCH;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_REQUEST;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static io.tidemark.v1.TopicState.TOPIC_STATE_MIRROR;

import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.CommandAnswer.PartitionOutcome;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.MirrorPartitionRecord;
import java.util.ArrayList;
import java.util.List;

/** Stores the copier state of mirror partitions. Only the current leader's latest write counts. */
final class CopierRecords {
    private static final int ROW_MAX_BYTES = 8 << 10;

    private CopierRecords() {}

    static Decision decide(ClusterDraft cluster, TopicStateCommands.PutPartitions command) {
        List<PartitionOutcome> outcomes = new ArrayList<>();
        for (MirrorPartitionRecord row : command.rows()) {
            PartitionKey key = MirrorLinks.PARTITIONS.keyOf(row);
            outcomes.add(new PartitionOutcome(key, put(cluster, key, row), null));
        }
        return cluster.done(new CommandAnswer(ERROR_CODE_UNSPECIFIED, "", cluster.index(), -1, null, outcomes, -1));
    }

    private static ErrorCode put(ClusterDraft cluster, PartitionKey key, MirrorPartitionRecord row) {
        TopicImage topic = cluster.liveTopic(key.topicId());
        PartitionImage partition = cluster.partition(key);
        if (topic == null || partition == null) {
            return ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION;
        }
        if (row.getSerializedSize() > ROW_MAX_BYTES) {
            return ERROR_CODE_INVALID_REQUEST;
        }
        MirrorPartitionRecord stored = cluster.rows(MirrorLinks.PARTITIONS).get(key);
        boolean overtaken = stored != null
                && stored.getLeaderEpoch() == row.getLeaderEpoch()
                && stored.getSequence() > row.getSequence();
        if (topic.state() != TOPIC_STATE_MIRROR || partition.leaderEpoch() != row.getLeaderEpoch() || overtaken) {
            return ERROR_CODE_FENCED_LEADER_EPOCH;
        }
        cluster.put(MirrorLinks.PARTITIONS, row);
        return ERROR_CODE_UNSPECIFIED;
    }
}
