// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.tidemark.engine.request.WireIds;
import io.tidemark.engine.runtime.PartitionDirectory;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.DescribeTopicsResponse;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import java.util.UUID;

/** Keeps a broker that is cut off from describing itself as a leader. */
final class WithdrawnLeaders {
    /** A client keeps the first leader that it learns for an epoch, and this broker may still turn out to lead in its epoch. */
    private static final int UNKNOWN_EPOCH = -1;

    private WithdrawnLeaders() {}

    static DescribeTopicsResponse hide(DescribeTopicsResponse described, PartitionDirectory directory) {
        if (!directory.isCutOff()) {
            return described;
        }
        DescribeTopicsResponse.Builder response = described.toBuilder();
        for (TopicDescription.Builder topic : response.getTopicsBuilderList()) {
            UUID topicId = WireIds.fromWire(topic.getTopicId());
            for (PartitionRecord.Builder partition : topic.getPartitionsBuilderList()) {
                if (topicId != null
                        && directory.hasWithdrawnFrom(new PartitionKey(topicId, partition.getPartition()))) {
                    partition.setLeader(PartitionImage.NO_LEADER).setLeaderEpoch(UNKNOWN_EPOCH);
                }
            }
        }
        return response.build();
    }
}
