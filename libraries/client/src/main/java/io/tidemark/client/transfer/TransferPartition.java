// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer;

import com.google.protobuf.ByteString;
import io.tidemark.client.TopicPartition;

/**
 * A partition of one incarnation of a topic.
 *
 * @param topic the topic's current name
 * @param topicId topic id, 16 bytes
 * @param owner the topic's owner, needed to import and to read a RESTORING topic; otherwise empty
 */
public record TransferPartition(String topic, ByteString topicId, int partition, String owner) {
    /** A partition to read as any consumer may. */
    public TransferPartition(String topic, ByteString topicId, int partition) {
        this(topic, topicId, partition, "");
    }

    /** The partition by name. */
    public TopicPartition byName() {
        return new TopicPartition(topic, partition);
    }

    @Override
    public String toString() {
        return topic + "-" + partition;
    }
}
