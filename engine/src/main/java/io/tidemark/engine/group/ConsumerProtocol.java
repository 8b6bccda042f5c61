// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Reads the subscriptions and assignments of classic consumers, which the coordinator otherwise passes on unparsed. */
public final class ConsumerProtocol {
    /** The protocol type of consumers and Kafka Streams. */
    public static final String TYPE = "consumer";

    private ConsumerProtocol() {}

    /** The topics that a member subscribes to; none if its metadata is malformed. */
    public static SortedSet<String> topics(ClassicMember member, Predicate<String> filter) {
        SortedSet<String> topics = new TreeSet<>();
        try {
            ByteBuffer bytes = afterVersion(member.protocols().get(0).metadata());
            for (int left = bytes.getInt(); left > 0; left--) {
                String topic = string(bytes);
                if (filter.test(topic)) {
                    topics.add(topic);
                }
            }
        } catch (BufferUnderflowException malformed) {
            topics.clear();
        }
        return topics;
    }

    /** The existing partitions in an assignment; none if it is malformed. */
    public static SortedSet<PartitionKey> partitions(ByteString assignment, ClusterImage image) {
        SortedSet<PartitionKey> partitions = new TreeSet<>();
        try {
            ByteBuffer bytes = afterVersion(assignment);
            for (int topics = bytes.getInt(); topics > 0; topics--) {
                TopicImage topic = image.topic(string(bytes));
                for (int left = bytes.getInt(); left > 0; left--) {
                    int partition = bytes.getInt();
                    if (topic != null
                            && partition >= 0
                            && partition < topic.partitions().size()) {
                        partitions.add(new PartitionKey(topic.topicId(), partition));
                    }
                }
            }
        } catch (BufferUnderflowException malformed) {
            partitions.clear();
        }
        return partitions;
    }

    /** Every version starts with the same fields. */
    private static ByteBuffer afterVersion(ByteString message) {
        ByteBuffer bytes = message.asReadOnlyByteBuffer();
        bytes.getShort();
        return bytes;
    }

    private static String string(ByteBuffer bytes) {
        byte[] text = new byte[Short.toUnsignedInt(bytes.getShort())];
        bytes.get(text);
        return ByteString.copyFrom(text).toStringUtf8();
    }
}
