// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.text.ControlCharacters;
import io.tidemark.v1.CommittedOffset;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.GroupListing;
import io.tidemark.v1.ShareRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The offsets that groups and share groups have consumed in some topics. */
public final class GroupPositions {
    private final Map<TopicPartition, List<Position>> positions = new HashMap<>();

    /** {@code records} is the number of selected records that the group has consumed. */
    public record Reader(String group, boolean share, long records) {
        public String label() {
            return (share ? "Share group " : "Group ") + ControlCharacters.escape(group);
        }
    }

    /** A share group has also received the ranges above its offset. */
    private record Position(String group, CommittedOffset committed) {
        List<ShareRange> consumed() {
            List<ShareRange> ranges = new ArrayList<>(committed.getShare().getRangesList());
            ranges.add(
                    ShareRange.newBuilder().setEndOffset(committed.getOffset()).build());
            return ranges;
        }
    }

    /** Groups only inform the operator, so a failure is a warning. */
    static GroupPositions query(Supplier<GroupAdmin> groups, Set<ByteString> topicIds, Consumer<String> warnings) {
        GroupPositions found = new GroupPositions();
        try (GroupAdmin admin = groups.get()) {
            for (GroupListing group : admin.listGroups()) {
                offsetsOf(admin, group.getGroupId()).stream()
                        .filter(offset -> topicIds.contains(offset.getTopicId()))
                        .forEach(offset -> found.add(group.getGroupId(), offset));
            }
        } catch (TidemarkException e) {
            warnings.accept("the list of groups is incomplete: " + e.getMessage());
        }
        return found;
    }

    private static List<CommittedOffset> offsetsOf(GroupAdmin admin, String group) {
        try {
            return admin.describeGroup(group).getOffsetsList();
        } catch (TidemarkException e) {
            if (e.code() == ErrorCode.ERROR_CODE_GROUP_NOT_FOUND) {
                return List.of();
            }
            throw e;
        }
    }

    void add(String group, CommittedOffset offset) {
        if (offset.getOffset() >= 0) {
            positions
                    .computeIfAbsent(
                            new TopicPartition(offset.getTopic(), offset.getPartition()), unused -> new ArrayList<>())
                    .add(new Position(group, offset));
        }
    }

    /** The offsets at which {@link #readers} needs counts. */
    SortedSet<Long> marks(TopicPartition partition) {
        return positions.getOrDefault(partition, List.of()).stream()
                .flatMap(position -> position.consumed().stream())
                .flatMap(range -> Stream.of(range.getFirstOffset(), range.getEndOffset()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The groups that have consumed any of some records, given the number of those below each mark. */
    List<Reader> readers(TopicPartition partition, Function<Long, Long> recordsBelow) {
        return positions.getOrDefault(partition, List.of()).stream()
                .map(position -> new Reader(
                        position.group(),
                        position.committed().hasShare(),
                        position.consumed().stream()
                                .mapToLong(range -> recordsBelow.apply(range.getEndOffset())
                                        - recordsBelow.apply(range.getFirstOffset()))
                                .sum()))
                .filter(reader -> reader.records() > 0)
                .toList();
    }
}
