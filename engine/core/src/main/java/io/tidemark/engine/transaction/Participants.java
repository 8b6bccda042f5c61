// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transaction;

import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.TransactionParticipant;
import org.jspecify.annotations.Nullable;

/** Converts between partitions, groups and {@link TransactionParticipant}s. */
public final class Participants {
    private Participants() {}

    /** A partition as a participant. */
    public static TransactionParticipant of(PartitionKey key) {
        return TransactionParticipant.newBuilder()
                .setTopicId(Uuids.toBytes(key.topicId()))
                .setPartition(key.partition())
                .build();
    }

    /** A group as a participant. */
    public static TransactionParticipant ofGroup(String groupId) {
        return TransactionParticipant.newBuilder().setGroupId(groupId).build();
    }

    /** The participant's partition; null for a group or a malformed topic id. */
    public static @Nullable PartitionKey partition(TransactionParticipant participant) {
        if (participant.hasGroupId() || !Uuids.isId(participant.getTopicId())) {
            return null;
        }
        return new PartitionKey(Uuids.of(participant.getTopicId()), participant.getPartition());
    }
}
