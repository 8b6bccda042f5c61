// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.ShareState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Estimates the heap that group state and requests hold, for a JVM with compressed pointers. */
public final class GroupSizes {
    private static final int STRING_BYTES = 48;
    private static final int ENTRY_BYTES = 48;
    private static final int PARTITION_BYTES = 72;
    private static final int OFFSET_BYTES = 144;
    private static final int SHARE_RANGE_BYTES = 56;

    /** With its epochs and a few ranges, so that a share group keeps working while the memory for offsets is full. */
    private static final int SHARE_STATE_BYTES = 768;

    private static final int SHARE_RANGES_INCLUDED = 8;
    private static final int GROUP_BYTES = 512;
    /** Includes the session and the empty collections of the assignments. */
    private static final int MEMBER_BYTES = 768;

    private GroupSizes() {}

    /** The variable part of a request's size, held until it is answered. */
    public static long of(GroupRequest request) {
        if (request instanceof GroupRequest.Heartbeat it) {
            return member(it.member());
        } else if (request instanceof GroupRequest.Commit it) {
            return offsets(it.offsets().values());
        } else if (request instanceof GroupRequest.CommitInTransaction it) {
            return offsets(it.offsets().values());
        } else if (request instanceof GroupRequest.DeleteOffsets it) {
            return partitions(it.keys());
        } else if (request instanceof KafkaGroupRequest.CommitOffsets it) {
            return offsets(it.offsets().values());
        } else if (request instanceof KafkaGroupRequest.Join it) {
            return member(it.member());
        } else if (request instanceof KafkaGroupRequest.Sync it) {
            return names(it.assignments().keySet())
                    + it.assignments().values().stream()
                            .mapToLong(ByteString::size)
                            .sum();
        } else if (request instanceof KafkaGroupRequest.RemoveMembers it) {
            return it.members().stream()
                    .mapToLong(member -> text(member.memberId(), member.instanceId()))
                    .sum();
        } else if (request instanceof KafkaGroupRequest.ConsumerHeartbeat it) {
            return partitions(it.owned()) + names(it.update().topicNames());
        } else if (request instanceof KafkaGroupRequest.ShareHeartbeat it) {
            return names(it.update().topicNames());
        } else if (request instanceof GroupRequest.ShareStateChange it) {
            return share(it.call().getState());
        }
        return 0;
    }

    static GroupUsage of(Groups groups) {
        GroupUsage usage = GroupUsage.NONE;
        for (Group group : groups.byId().values()) {
            usage = usage.plus(of(group));
        }
        return usage;
    }

    static GroupUsage of(Group group) {
        String id = group.groupId();
        List<GroupRecord> records = new ArrayList<>();
        group.members().forEach((key, value) -> records.add(new GroupRecord.Subscription(id, key, value)));
        group.targets().forEach((key, value) -> records.add(new GroupRecord.Target(id, key, value)));
        group.currents().forEach((key, value) -> records.add(new GroupRecord.Current(id, key, value)));
        group.offsets().forEach((key, value) -> records.add(new GroupRecord.Offset(id, key, value)));
        group.pending().forEach((key, value) -> records.add(new GroupRecord.Pending(id, key, value)));
        group.classic().members().forEach((key, value) -> records.add(new ClassicRecord.Joined(id, key, value)));
        group.classic()
                .assignments()
                .forEach((key, value) -> records.add(new ClassicRecord.Assignment(id, key, value)));
        GroupUsage usage = overhead(group);
        for (GroupRecord record : records) {
            usage = usage.plus(entry(group, record));
        }
        return usage;
    }

    /** The change in size caused by one record. */
    static GroupUsage growth(Group before, Group after, GroupRecord record) {
        return entry(after, record)
                .plus(overhead(after))
                .minus(entry(before, record))
                .minus(overhead(before));
    }

    private static GroupUsage overhead(Group group) {
        return group.isNothing() ? GroupUsage.NONE : new GroupUsage(GROUP_BYTES + text(group.groupId()), 0, 0);
    }

    /** The size of what the group holds under the record's key. */
    static GroupUsage entry(Group group, GroupRecord record) {
        if (record instanceof GroupRecord.Offset it) {
            CommittedOffset offset = group.offsets().get(it.key());
            return new GroupUsage(offset == null ? 0 : offset(offset), 0, 0);
        } else if (record instanceof GroupRecord.Pending it) {
            long bytes = pending(group.pending().get(it.producerId()));
            return new GroupUsage(bytes, 0, 0, bytes);
        } else if (record instanceof GroupRecord.Current it) {
            CurrentAssignment current = group.current(it.memberId());
            return new GroupUsage(0, 0, partitions(current.assigned()) + partitions(current.revoking()));
        }
        return new GroupUsage(0, memberEntry(group, record), 0);
    }

    private static long memberEntry(Group group, GroupRecord record) {
        if (record instanceof GroupRecord.Subscription it) {
            Member member = group.members().get(it.memberId());
            return member == null ? 0 : memberOverhead(group, it.memberId()) + member(member);
        } else if (record instanceof GroupRecord.Target it) {
            return partitions(group.targets().get(it.memberId()));
        } else if (record instanceof ClassicRecord.Joined it) {
            ClassicMember member = group.classic().members().get(it.memberId());
            return member == null ? 0 : memberOverhead(group, it.memberId()) + member(member);
        } else if (record instanceof ClassicRecord.Assignment it) {
            return group.classic()
                    .assignments()
                    .getOrDefault(it.memberId(), ByteString.EMPTY)
                    .size();
        }
        return 0;
    }

    /** Several maps are keyed by their own copy of the member id. */
    private static long memberOverhead(Group group, String memberId) {
        return MEMBER_BYTES + text(group.groupId()) + 2 * text(memberId);
    }

    private static long member(Member member) {
        KafkaMember kafka = member.kafka();
        return text(member.instanceId(), member.rack(), member.clientId(), member.protocolType())
                + names(member.topics())
                + member.protocolBytes().size()
                + (kafka == null ? 0 : text(kafka.clientHost(), kafka.topicRegex()) + names(kafka.topicNames()));
    }

    private static long member(ClassicMember member) {
        return text(member.instanceId(), member.clientId(), member.clientHost())
                + member.protocols().stream()
                        .mapToLong(protocol -> 2L * ENTRY_BYTES
                                + text(protocol.name())
                                + protocol.metadata().size())
                        .sum();
    }

    private static long offsets(Collection<CommittedOffset> offsets) {
        return offsets.stream().mapToLong(GroupSizes::offset).sum();
    }

    private static long pending(@Nullable PendingOffsets open) {
        return open == null
                ? 0
                : OFFSET_BYTES
                        + text(open.transaction().transactionalId())
                        + open.offsets().values().stream()
                                .mapToLong(entry -> ENTRY_BYTES + offset(entry.offset()))
                                .sum();
    }

    private static long offset(CommittedOffset offset) {
        return OFFSET_BYTES + text(offset.metadata()) + (offset.share() == null ? 0 : share(offset.share()));
    }

    private static long share(ShareState state) {
        return SHARE_STATE_BYTES
                + (long) SHARE_RANGE_BYTES * Math.max(0, state.getRangesCount() - SHARE_RANGES_INCLUDED);
    }

    private static long partitions(@Nullable Collection<PartitionKey> partitions) {
        return partitions == null ? 0 : (long) PARTITION_BYTES * partitions.size();
    }

    private static long names(@Nullable Collection<String> names) {
        return names == null
                ? 0
                : names.stream().mapToLong(name -> ENTRY_BYTES + text(name)).sum();
    }

    static long text(String... texts) {
        long bytes = 0;
        for (String text : texts) {
            bytes += text.isEmpty() ? 0 : STRING_BYTES + 2L * text.length();
        }
        return bytes;
    }
}
