// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads the subscriptions and assignments of classic consumers, which the coordinator otherwise passes on unparsed. */
public final class ConsumerProtocol {
    /** The protocol type of consumers and Kafka Streams. */
    public static final String TYPE = "consumer";

    /** The newest version. */
    private static final int RACK_VERSION = 3;

    /** As many as a KIP-848 heartbeat can name. */
    private static final int TOPICS_MAX = 16_384;

    private static final ByteString NO_USER_DATA = ByteString.fromHex("ffffffff");

    private ConsumerProtocol() {}

    /** The topics that a member subscribes to; none if its metadata is malformed. */
    public static SortedSet<String> topics(ClassicMember member, Predicate<String> filter) {
        return Objects.requireNonNullElseGet(readTopics(member, filter), TreeSet::new);
    }

    /** Whether the member's metadata is a subscription. If not, it may read any topic. */
    static boolean namesTopics(ClassicMember member) {
        return readTopics(member, any -> false) != null;
    }

    private static @Nullable SortedSet<String> readTopics(ClassicMember member, Predicate<String> filter) {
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
            return null;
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

    /** The fields of a consumer's metadata that a server-side assignor needs. */
    record Subscription(short version, SortedSet<String> topics, SortedSet<PartitionKey> owned, String rack) {}

    /** Null if the metadata is malformed or has too many topics. */
    static @Nullable Subscription subscription(ClassicMember member, GroupTopics known) {
        try {
            ByteBuffer bytes = member.protocols().get(0).metadata().asReadOnlyByteBuffer();
            short version = bytes.getShort();
            SortedSet<String> topics = new TreeSet<>();
            int count = bytes.getInt();
            for (int left = Math.min(count, TOPICS_MAX); left > 0; left--) {
                topics.add(string(bytes));
            }
            int userBytes = Math.max(0, bytes.getInt());
            if (version < 0 || count > TOPICS_MAX || userBytes > bytes.remaining()) {
                return null;
            }
            bytes.position(bytes.position() + userBytes);
            SortedSet<PartitionKey> owned = version >= 1 ? partitions(bytes, known) : new TreeSet<>();
            if (version >= 2) {
                bytes.getInt(); // The generation.
            }
            boolean hasRack = version >= RACK_VERSION && bytes.duplicate().getShort() > 0;
            return new Subscription(version, topics, owned, hasRack ? string(bytes) : "");
        } catch (BufferUnderflowException malformed) {
            return null;
        }
    }

    /** The partitions of an assignment; null if it is malformed or has an assignor's own data, which a coordinator cannot produce. */
    static @Nullable SortedSet<PartitionKey> plainAssignment(ByteString assignment, GroupTopics known) {
        if (assignment.isEmpty()) {
            return new TreeSet<>();
        }
        try {
            ByteBuffer bytes = afterVersion(assignment);
            SortedSet<PartitionKey> partitions = partitions(bytes, known);
            return bytes.getInt() > 0 ? null : partitions;
        } catch (BufferUnderflowException malformed) {
            return null;
        }
    }

    /** Encodes an assignment in the version of the member's subscription. */
    static ByteString assignment(ClassicMember member, Set<PartitionKey> partitions, GroupTopics known) {
        SortedMap<UUID, List<Integer>> byId = new TreeMap<>();
        partitions.forEach(key ->
                byId.computeIfAbsent(key.topicId(), id -> new ArrayList<>()).add(key.partition()));
        List<ByteString> topics = new ArrayList<>();
        known.byName().forEach((name, topic) -> {
            List<Integer> numbers = byId.get(topic.topicId());
            if (numbers != null) {
                byte[] text = ByteString.copyFromUtf8(name).toByteArray();
                ByteBuffer entry =
                        ByteBuffer.allocate(Short.BYTES + text.length + Integer.BYTES * (1 + numbers.size()));
                entry.putShort((short) text.length).put(text).putInt(numbers.size());
                numbers.forEach(entry::putInt);
                topics.add(ByteString.copyFrom(entry.flip()));
            }
        });
        short version = (short) Math.min(
                RACK_VERSION,
                member.protocols().get(0).metadata().asReadOnlyByteBuffer().getShort());
        ByteBuffer head = ByteBuffer.allocate(Short.BYTES + Integer.BYTES)
                .putShort(version)
                .putInt(topics.size());
        return ByteString.copyFrom(head.flip())
                .concat(ByteString.copyFrom(topics))
                .concat(NO_USER_DATA);
    }

    private static SortedSet<PartitionKey> partitions(ByteBuffer bytes, GroupTopics known) {
        SortedSet<PartitionKey> partitions = new TreeSet<>();
        for (int topics = bytes.getInt(); topics > 0; topics--) {
            GroupTopic topic = known.byName().get(string(bytes));
            for (int left = bytes.getInt(); left > 0; left--) {
                int partition = bytes.getInt();
                if (topic != null && partition >= 0 && partition < topic.racks().size()) {
                    partitions.add(new PartitionKey(topic.topicId(), partition));
                }
            }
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
