// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.CoordinatorKey;
import io.tidemark.v1.CoordinatorValue;
import io.tidemark.v1.GroupCurrentValue;
import io.tidemark.v1.GroupEpochKey;
import io.tidemark.v1.GroupEpochValue;
import io.tidemark.v1.GroupMemberKey;
import io.tidemark.v1.GroupMemberValue;
import io.tidemark.v1.GroupOffsetKey;
import io.tidemark.v1.GroupOffsetValue;
import io.tidemark.v1.GroupPartitions;
import io.tidemark.v1.GroupRecordKey;
import io.tidemark.v1.GroupTargetValue;
import io.tidemark.v1.GroupUserValue;
import io.tidemark.v1.KafkaMemberValue;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Records as bytes, and back. The same record always has the same bytes: the key is what the log is compacted by. */
public final class GroupRecordCodec {
    private static final int RECORD_OVERHEAD_BYTES = 32;

    private GroupRecordCodec() {}

    /** The key's bytes. */
    public static byte[] key(GroupRecord record) {
        GroupRecordKey.Builder key = GroupRecordKey.newBuilder();
        if (record instanceof GroupRecord.Began) {
            key.setCoordinator(CoordinatorKey.getDefaultInstance());
        } else if (record instanceof GroupRecord.Epoch it) {
            key.setEpoch(GroupEpochKey.newBuilder().setGroupId(it.groupId()));
        } else if (record instanceof GroupRecord.Subscription it) {
            key.setMember(memberKey(it.groupId(), it.memberId()));
        } else if (record instanceof GroupRecord.Target it) {
            key.setTarget(memberKey(it.groupId(), it.memberId()));
        } else if (record instanceof GroupRecord.Current it) {
            key.setCurrent(memberKey(it.groupId(), it.memberId()));
        } else if (record instanceof GroupRecord.Offset it) {
            key.setOffset(GroupOffsetKey.newBuilder()
                    .setGroupId(it.groupId())
                    .setTopicId(Uuids.toBytes(it.key().topicId()))
                    .setPartition(it.key().partition()));
        } else if (record instanceof GroupRecord.User it) {
            key.setUser(GroupEpochKey.newBuilder().setGroupId(it.groupId()));
        } else if (record instanceof GroupRecord.Pending it) {
            key.setPending(PendingRecordCodec.key(it.groupId(), it.producerId()));
        } else if (record instanceof GroupRecord.Marker it) {
            key.setMarker(PendingRecordCodec.key("", it.producerId()));
        } else if (record instanceof ClassicRecord.State it) {
            key.setClassicState(GroupEpochKey.newBuilder().setGroupId(it.groupId()));
        } else if (record instanceof ClassicRecord.Joined it) {
            key.setClassicMember(memberKey(it.groupId(), it.memberId()));
        } else if (record instanceof ClassicRecord.Assignment it) {
            key.setClassicAssignment(memberKey(it.groupId(), it.memberId()));
        }
        return key.build().toByteArray();
    }

    /** The value's bytes; null for a record that removes. */
    public static byte @Nullable [] value(GroupRecord record) {
        MessageLite value = null;
        if (record instanceof GroupRecord.Began it) {
            value = CoordinatorValue.newBuilder()
                    .setBrokerId(it.brokerId())
                    .setLeaderEpoch(it.leaderEpoch())
                    .build();
        } else if (record instanceof GroupRecord.Epoch it && it.value() != null) {
            value = toWire(it.value());
        } else if (record instanceof GroupRecord.Subscription it && it.value() != null) {
            value = toWire(it.value());
        } else if (record instanceof GroupRecord.Target it && it.value() != null) {
            value = GroupTargetValue.newBuilder()
                    .addAllPartitions(toWire(it.value()))
                    .build();
        } else if (record instanceof GroupRecord.Current it && it.value() != null) {
            value = toWire(it.value());
        } else if (record instanceof GroupRecord.Offset it && it.value() != null) {
            value = toWire(it.value())
                    .setTransactionCommitMs(it.isTransactional() ? it.value().commitTimestampMs() : 0)
                    .build();
        } else if (record instanceof GroupRecord.User it && it.value() != null) {
            value = GroupUserValue.newBuilder().setUser(it.value()).build();
        } else if (record instanceof GroupRecord.Pending it && it.value() != null) {
            value = PendingRecordCodec.value(it.value());
        } else if (record instanceof GroupRecord.Marker it && it.value() != null) {
            value = PendingRecordCodec.value(it.value());
        } else if (record instanceof ClassicRecord it) {
            value = ClassicRecordCodec.value(it);
        }
        return value == null ? null : value.toByteArray();
    }

    /** Bound of what the record takes in a batch, bytes. */
    static int sizeBytes(GroupRecord record) {
        byte[] value = value(record);
        return key(record).length + (value == null ? 0 : value.length) + RECORD_OVERHEAD_BYTES;
    }

    /**
     * Reads a record.
     *
     * @return null for a kind that a later version writes
     * @throws IllegalArgumentException when the bytes are no record
     */
    public static @Nullable GroupRecord decode(byte[] key, byte @Nullable [] value) {
        try {
            GroupRecordKey parsed = GroupRecordKey.parseFrom(key);
            return switch (parsed.getKindCase()) {
                case COORDINATOR -> began(value);
                case EPOCH ->
                    new GroupRecord.Epoch(
                            parsed.getEpoch().getGroupId(),
                            value == null ? null : fromWire(GroupEpochValue.parseFrom(value)));
                case MEMBER ->
                    new GroupRecord.Subscription(
                            parsed.getMember().getGroupId(),
                            parsed.getMember().getMemberId(),
                            value == null ? null : fromWire(GroupMemberValue.parseFrom(value)));
                case TARGET ->
                    new GroupRecord.Target(
                            parsed.getTarget().getGroupId(),
                            parsed.getTarget().getMemberId(),
                            value == null
                                    ? null
                                    : fromWire(GroupTargetValue.parseFrom(value).getPartitionsList()));
                case CURRENT ->
                    new GroupRecord.Current(
                            parsed.getCurrent().getGroupId(),
                            parsed.getCurrent().getMemberId(),
                            value == null ? null : fromWire(GroupCurrentValue.parseFrom(value)));
                case OFFSET -> offset(parsed.getOffset(), value == null ? null : GroupOffsetValue.parseFrom(value));
                case CLASSIC_STATE ->
                    ClassicRecordCodec.state(parsed.getClassicState().getGroupId(), value);
                case CLASSIC_MEMBER -> ClassicRecordCodec.member(parsed.getClassicMember(), value);
                case CLASSIC_ASSIGNMENT -> ClassicRecordCodec.assignment(parsed.getClassicAssignment(), value);
                // Many groups have the same user.
                case USER ->
                    new GroupRecord.User(
                            parsed.getUser().getGroupId(),
                            value == null
                                    ? null
                                    : GroupUserValue.parseFrom(value).getUser().intern());
                case PENDING -> PendingRecordCodec.pending(parsed.getPending(), value);
                case MARKER -> PendingRecordCodec.marker(parsed.getMarker(), value);
                case KIND_NOT_SET -> null;
            };
        } catch (InvalidProtocolBufferException malformed) {
            throw new IllegalArgumentException("malformed group record: " + malformed.getMessage(), malformed);
        }
    }

    private static GroupRecord offset(GroupOffsetKey key, @Nullable GroupOffsetValue value) {
        return new GroupRecord.Offset(
                key.getGroupId(),
                new PartitionKey(fromWire(key.getTopicId()), key.getPartition()),
                value == null ? null : fromWire(value),
                value != null && value.getTransactionCommitMs() != 0);
    }

    private static GroupRecord.Began began(byte @Nullable [] value) throws InvalidProtocolBufferException {
        CoordinatorValue parsed = CoordinatorValue.parseFrom(value == null ? new byte[0] : value);
        return new GroupRecord.Began(parsed.getBrokerId(), parsed.getLeaderEpoch());
    }

    private static GroupMemberKey memberKey(String groupId, String memberId) {
        return GroupMemberKey.newBuilder()
                .setGroupId(groupId)
                .setMemberId(memberId)
                .build();
    }

    private static GroupEpochValue toWire(GroupEpoch epoch) {
        return GroupEpochValue.newBuilder()
                .setGroupEpoch(epoch.groupEpoch())
                .setEmptySinceMs(epoch.emptySinceMs())
                .setAssignor(epoch.assignor())
                .setShare(epoch.isShare())
                .build();
    }

    private static GroupEpoch fromWire(GroupEpochValue value) {
        return new GroupEpoch(value.getGroupEpoch(), value.getEmptySinceMs(), value.getAssignor(), value.getShare());
    }

    private static GroupMemberValue toWire(Member member) {
        GroupMemberValue.Builder value = GroupMemberValue.newBuilder();
        KafkaMember kafka = member.kafka();
        if (kafka != null) {
            value.setKafka(KafkaMemberValue.newBuilder()
                    .setClientHost(kafka.clientHost())
                    .addAllTopicNames(kafka.topicNames())
                    .setTopicRegex(kafka.topicRegex()));
        }
        return value.setInstanceId(member.instanceId())
                .setRack(member.rack())
                .setClientId(member.clientId())
                .addAllTopics(member.topics())
                .setRebalanceTimeoutMs(member.rebalanceTimeoutMs())
                .setAssignor(member.assignor())
                .setProtocolType(member.protocolType())
                .setProtocolBytes(member.protocolBytes())
                .build();
    }

    private static Member fromWire(GroupMemberValue value) {
        return new Member(
                value.getInstanceId(),
                value.getRack(),
                value.getClientId(),
                new TreeSet<>(value.getTopicsList()),
                value.getRebalanceTimeoutMs(),
                value.getAssignor(),
                value.getProtocolType(),
                value.getProtocolBytes(),
                value.hasKafka() ? fromWire(value.getKafka()) : null);
    }

    private static KafkaMember fromWire(KafkaMemberValue value) {
        return new KafkaMember(value.getClientHost(), new TreeSet<>(value.getTopicNamesList()), value.getTopicRegex());
    }

    private static GroupCurrentValue toWire(CurrentAssignment current) {
        return GroupCurrentValue.newBuilder()
                .setMemberEpoch(current.memberEpoch())
                .setPreviousMemberEpoch(current.previousMemberEpoch())
                .setVersion(current.version())
                .addAllAssigned(toWire(current.assigned()))
                .addAllRevoking(toWire(current.revoking()))
                .build();
    }

    private static CurrentAssignment fromWire(GroupCurrentValue value) {
        return new CurrentAssignment(
                value.getMemberEpoch(),
                value.getPreviousMemberEpoch(),
                value.getVersion(),
                fromWire(value.getAssignedList()),
                fromWire(value.getRevokingList()));
    }

    static GroupOffsetValue.Builder toWire(CommittedOffset offset) {
        GroupOffsetValue.Builder value = GroupOffsetValue.newBuilder();
        if (offset.expireTimestampMs() != CommittedOffset.NO_EXPIRY_TIME) {
            value.setExpireTimestampMs(offset.expireTimestampMs());
        }
        if (offset.share() != null) {
            value.setShare(offset.share());
        }
        return value.setOffset(offset.offset())
                .setLeaderEpoch(offset.leaderEpoch())
                .setMetadata(offset.metadata())
                .setCommitTimestampMs(offset.commitTimestampMs());
    }

    static CommittedOffset fromWire(GroupOffsetValue value) {
        return new CommittedOffset(
                value.getOffset(),
                value.getLeaderEpoch(),
                value.getMetadata(),
                value.getCommitTimestampMs(),
                value.hasExpireTimestampMs() ? value.getExpireTimestampMs() : CommittedOffset.NO_EXPIRY_TIME,
                value.hasShare() ? value.getShare() : null);
    }

    private static List<GroupPartitions> toWire(SortedSet<PartitionKey> partitions) {
        SortedMap<UUID, GroupPartitions.Builder> byTopic = new TreeMap<>();
        for (PartitionKey key : partitions) {
            byTopic.computeIfAbsent(
                            key.topicId(), id -> GroupPartitions.newBuilder().setTopicId(Uuids.toBytes(id)))
                    .addPartitions(key.partition());
        }
        return byTopic.values().stream().map(GroupPartitions.Builder::build).toList();
    }

    private static SortedSet<PartitionKey> fromWire(List<GroupPartitions> topics) {
        SortedSet<PartitionKey> partitions = new TreeSet<>();
        for (GroupPartitions topic : topics) {
            UUID topicId = fromWire(topic.getTopicId());
            topic.getPartitionsList().forEach(partition -> partitions.add(new PartitionKey(topicId, partition)));
        }
        return partitions;
    }

    static UUID fromWire(ByteString bytes) {
        if (!Uuids.isId(bytes)) {
            throw new IllegalArgumentException("a topic id must have 16 bytes, not " + bytes.size());
        }
        return Uuids.of(bytes);
    }
}
