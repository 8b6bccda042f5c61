// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.view;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.admin.GroupLag;
import io.tidemark.console.http.Query;
import io.tidemark.console.source.ClusterSource;
import io.tidemark.console.source.OffsetRange;
import io.tidemark.share.internal.ShareStates;
import io.tidemark.v1.CommittedOffset;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.GroupListing;
import io.tidemark.v1.GroupMember;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The list of groups, and one group's members and lag. */
final class GroupViews {
    /** Each row costs a request to the group's coordinator. */
    private static final int GROUPS_PER_PAGE = 20;

    private static final int MEMBERS_MAX = 200;

    /** Each costs a read of one batch, so only the smallest lags are checked for records. */
    private static final int PROBES_MAX = 500;

    record Group(
            String id,
            String state,
            @Nullable Integer coordinator,
            @Nullable Integer members,
            @Nullable Integer partitions,
            @Nullable Long lag,
            @Nullable String type,
            @Nullable Integer inFlight) {}

    record Member(String id, String clientId, String instanceId, int partitions) {}

    record Offset(
            String topic,
            int partition,
            long committed,
            @Nullable OffsetRange range,
            @Nullable Long lag,
            @Nullable Long lagMs,
            @Nullable Integer inFlight) {}

    record Detail(Group group, List<Member> members, Page<Offset> offsets) {}

    private final ClusterSource source;

    GroupViews(ClusterSource source) {
        this.source = source;
    }

    Page<Group> list(Query query) {
        try (GroupAdmin groups = source.newGroupAdmin()) {
            return list(groups, query);
        }
    }

    private Page<Group> list(GroupAdmin groups, Query query) {
        List<String> ids = groups.listGroups().stream()
                .map(GroupListing::getGroupId)
                .distinct()
                .filter(query::matches)
                .toList();
        var page = Page.of(ids, query, GROUPS_PER_PAGE).map(id -> Map.entry(id, describeListed(groups, id)));
        List<CommittedOffset> offsets = page.items().stream()
                .flatMap(group -> committed(group.getValue()))
                .toList();
        var ranges = source.offsets(offsets.stream().map(GroupViews::partitionOf));
        Map<TopicPartition, Long> recordEnds = recordEnds(groups, offsets, ranges);
        InFlight inFlight = InFlight.read(
                groups, "", page.items().stream().map(Map.Entry::getValue).toList());
        return page.map(group -> row(group.getKey(), group.getValue(), ranges, recordEnds, inFlight));
    }

    Detail detail(Query query) {
        try (GroupAdmin groups = source.newGroupAdmin()) {
            return detail(groups, query);
        }
    }

    private Detail detail(GroupAdmin groups, Query query) {
        String id = query.required("name");
        DescribeGroupResponse group = groups.describeGroup(id);
        var ranges = new HashMap<>(source.offsets(committed(group).map(GroupViews::partitionOf)));
        Page<CommittedOffset> page = Page.of(
                committed(group)
                        .sorted(Comparator.comparing(GroupViews::partitionOf))
                        .toList(),
                query);
        Map<TopicPartition, GroupLag> lags = lags(
                groups,
                page.items().stream()
                        .filter(offset -> ranges.containsKey(partitionOf(offset)))
                        .toList());
        Map<TopicPartition, Long> ages = new HashMap<>();
        lags.forEach((partition, lag) -> {
            lag.lagMs().ifPresent(ms -> ages.put(partition, ms));
            // This end excludes trailing transaction markers.
            ranges.put(partition, new OffsetRange(lag.logStartOffset(), lag.endOffset()));
        });
        List<CommittedOffset> others = committed(group)
                .filter(offset -> !lags.containsKey(partitionOf(offset)))
                .toList();
        InFlight inFlight = InFlight.read(groups, id, List.of(group));
        return new Detail(
                row(id, group, ranges, recordEnds(groups, others, ranges), inFlight),
                group.getMembersList().stream()
                        .limit(MEMBERS_MAX)
                        .map(GroupViews::member)
                        .toList(),
                page.map(offset -> new Offset(
                        offset.getTopic(),
                        offset.getPartition(),
                        offset.getOffset(),
                        ranges.get(partitionOf(offset)),
                        lag(offset, ranges),
                        ages.get(partitionOf(offset)),
                        inFlight.of(id, group, partitionOf(offset)::equals))));
    }

    /** A listed group may have been deleted since, or the caller may not be allowed to describe it. */
    private static DescribeGroupResponse describeListed(GroupAdmin groups, String id) {
        try {
            return groups.describeGroup(id);
        } catch (TidemarkException e) {
            if (e.code() != ErrorCode.ERROR_CODE_GROUP_NOT_FOUND && e.code() != ErrorCode.ERROR_CODE_NOT_AUTHORIZED) {
                throw e;
            }
            return DescribeGroupResponse.newBuilder().setError(e.code()).build();
        }
    }

    /** Includes the age of each oldest unread record, which needs permission to read the topics. */
    private static Map<TopicPartition, GroupLag> lags(GroupAdmin groups, List<CommittedOffset> offsets) {
        try {
            return groups.lag(
                    DescribeGroupResponse.newBuilder().addAllOffsets(offsets).build());
        } catch (TidemarkException e) {
            return Map.of();
        }
    }

    /**
     * For each partition, the lowest of the offsets after which only transaction markers and aborted records are left. A round
     * reads each partition at one offset, from the highest down to the first that has a record.
     */
    private static Map<TopicPartition, Long> recordEnds(
            GroupAdmin groups, List<CommittedOffset> offsets, Map<TopicPartition, OffsetRange> ranges) {
        ToLongFunction<CommittedOffset> lagOf = offset -> Objects.requireNonNullElse(lag(offset, ranges), 0L);
        List<CommittedOffset> left = new ArrayList<>(offsets.stream()
                .filter(offset -> lagOf.applyAsLong(offset) > 0)
                .sorted(Comparator.comparingLong(lagOf))
                .limit(PROBES_MAX)
                .toList());
        Map<TopicPartition, Long> ends = new HashMap<>();
        while (!left.isEmpty()) {
            Map<TopicPartition, CommittedOffset> round = new HashMap<>();
            left.forEach(offset -> round.putIfAbsent(partitionOf(offset), offset));
            Map<TopicPartition, GroupLag> lags = lags(groups, List.copyOf(round.values()));
            left.removeIf(offset -> {
                GroupLag lag = lags.get(partitionOf(offset));
                if (lag == null || lag.records() > 0) {
                    return true;
                }
                ends.put(partitionOf(offset), lag.committedOffset());
                return offset.getOffset() >= lag.committedOffset();
            });
        }
        return ends;
    }

    private static Group row(
            String id,
            DescribeGroupResponse group,
            Map<TopicPartition, OffsetRange> ranges,
            Map<TopicPartition, Long> recordEnds,
            InFlight inFlight) {
        if (group.getError() != ErrorCode.ERROR_CODE_UNSPECIFIED) {
            return new Group(id, Values.label(group.getError(), "ERROR_CODE_", ""), null, null, null, null, null, null);
        }
        long[] lags = committed(group)
                .map(offset -> offset.getOffset() >= recordEnds.getOrDefault(partitionOf(offset), Long.MAX_VALUE)
                        ? Long.valueOf(0)
                        : lag(offset, ranges))
                .filter(Objects::nonNull)
                .mapToLong(Long::longValue)
                .toArray();
        int partitions = (int) committed(group).count();
        return new Group(
                id,
                Values.label(group.getState(), "GROUP_STATE_", "unknown"),
                group.getCoordinator().getLeaderId(),
                group.getMembersCount(),
                partitions,
                partitions > 0 && lags.length == partitions
                        ? Arrays.stream(lags).sum()
                        : null,
                InFlight.isShare(group) ? "share" : "consumer",
                inFlight.of(id, group, any -> true));
    }

    private static Member member(GroupMember member) {
        return new Member(
                member.getMemberId(),
                member.getClientId(),
                member.getInstanceId(),
                member.getAssignmentList().stream()
                        .mapToInt(topic -> topic.getPartitionsCount())
                        .sum());
    }

    private static @Nullable Long lag(CommittedOffset offset, Map<TopicPartition, OffsetRange> ranges) {
        OffsetRange range = ranges.get(partitionOf(offset));
        return range == null ? null : ShareStates.lag(range.clamp(offset.getOffset()), offset.getShare(), range.end());
    }

    private static Stream<CommittedOffset> committed(DescribeGroupResponse group) {
        return group.getOffsetsList().stream()
                .filter(offset -> !offset.getTopic().isEmpty() && offset.getOffset() >= 0);
    }

    private static TopicPartition partitionOf(CommittedOffset offset) {
        return new TopicPartition(offset.getTopic(), offset.getPartition());
    }
}
