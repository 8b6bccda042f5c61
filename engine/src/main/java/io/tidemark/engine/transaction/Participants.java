// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transaction;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.TransactionParticipant;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Converts between partitions, groups and {@link TransactionParticipant}s. */
public final class Participants {
    private Participants() {}

    /** A partition as a participant. */
    public static TransactionParticipant of(PartitionKey key) {
        ByteBuffer id = ByteBuffer.allocate(16)
                .putLong(key.topicId().getMostSignificantBits())
                .putLong(key.topicId().getLeastSignificantBits())
                .flip();
        return TransactionParticipant.newBuilder()
                .setTopicId(ByteString.copyFrom(id))
                .setPartition(key.partition())
                .build();
    }

    /** A group as a participant. */
    public static TransactionParticipant ofGroup(String groupId) {
        return TransactionParticipant.newBuilder().setGroupId(groupId).build();
    }

    /** The participant's partition; null for a group or a malformed topic id. */
    public static @Nullable PartitionKey partition(TransactionParticipant participant) {
        if (participant.hasGroupId() || participant.getTopicId().size() != 16) {
            return null;
        }
        ByteBuffer id = participant.getTopicId().asReadOnlyByteBuffer();
        return new PartitionKey(new UUID(id.getLong(), id.getLong()), participant.getPartition());
    }
}
