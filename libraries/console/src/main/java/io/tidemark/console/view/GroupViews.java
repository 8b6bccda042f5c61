// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.view;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.admin.GroupLag;
import io.tidemark.client.admin.GroupStarts;
import io.tidemark.client.admin.LagCounts;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.console.http.Query;
import io.tidemark.console.source.ClusterSource;
import io.tidemark.console.source.OffsetRange;
import io.tidemark.console.view.Blockers.Standing;
import io.tidemark.v1.CommittedOffset;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.GroupListing;
import io.tidemark.v1.GroupMember;
import io.tidemark.v1.TransactionInfo;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The list of groups, and one group's members, lag and blockers. */
final class GroupViews {
    /** Each row costs a request to the group's coordinator. */
    private static final int GROUPS_PER_PAGE = 20;

    private static final int MEMBERS_MAX = 200;

    /** Each age costs a read of one batch. */
    private static final int SUSPECTS_MAX = 500;

    /** A selection by topic or an order by lag describes every group, up to these limits. */
    private static final int EXAMINED_MAX = 1_000;

    private static final long EXAMINE_MS = 10_000;
    private static final int MEMBER_PARTITIONS_MAX = 100;

    private enum Sort {
        NAME,
        LAG
    }

    /**
     * A group in a list, or at the head of its page.
     *
     * @param withoutCommit the assigned partitions that have records and no commit. Only their reader knows where it began, so
     *     {@code lag} counts all their records, and is then an upper bound.
     * @param hidesTopics whether the group also reads topics that the caller may not describe. {@code lag} leaves them out, and is
     *     then unknown instead of 0.
     */
    record Group(
            String id,
            String state,
            @Nullable Integer coordinator,
            @Nullable Integer members,
            @Nullable Integer partitions,
            @Nullable Long lag,
            @Nullable String type,
            @Nullable Integer inFlight,
            @Nullable Long held,
            int withoutCommit,
            boolean hidesTopics) {}

    /**
     * A page of groups.
     *
     * @param unexamined the groups that are left out because they were not described
     */
    record Listing(List<Group> items, int page, int size, int total, int unexamined) {
        static Listing of(Page<Group> page, int unexamined) {
            return new Listing(page.items(), page.page(), page.size(), page.total(), unexamined);
        }
    }

    record Member(
            String id,
            String clientId,
            String instanceId,
            String host,
            int partitions,
            List<TopicPartition> assignment) {}

    record Offset(
            String topic,
            int partition,
            @Nullable Long committed,
            @Nullable OffsetRange range,
            @Nullable Long lag,
            @Nullable Long lagMs,
            @Nullable Integer inFlight,
            @Nullable Long highWatermark,
            @Nullable Long held) {}

    record Detail(Group group, List<Member> members, Page<Offset> offsets, List<Blockers.Blocker> blockers) {}

    /** Both ends of some partitions. Either is missing if it is unknown. */
    private record Ends(
            Map<TopicPartition, OffsetRange> written, Map<TopicPartition, OffsetRange> stable, LagCounts counts) {}

    private final ClusterSource source;
    private final Supplier<OpenTransactions> transactions;

    GroupViews(ClusterSource source, Supplier<OpenTransactions> transactions) {
        this.transactions = transactions;
        this.source = source;
    }

    /** Takes {@code q}, {@code sort}, and a {@code topic} whose readers are listed with their lag in it. */
    Listing list(Query query) {
        try (GroupAdmin groups = source.newGroupAdmin()) {
            return list(groups, query);
        }
    }

    private Listing list(GroupAdmin groups, Query query) {
        List<String> ids = groups.listGroups().stream()
                .map(GroupListing::getGroupId)
                .distinct()
                .filter(query::matches)
                .toList();
        Sort sort = query.choice("sort", Sort.NAME);
        String topic = query.text("topic");
        Map<String, DescribeGroupResponse> described = new LinkedHashMap<>();
        if (sort == Sort.NAME && topic.isEmpty()) {
            Page<String> page = Page.of(ids, query, GROUPS_PER_PAGE);
            page.items().forEach(id -> described.put(id, describeListed(groups, id)));
            return Listing.of(new Page<>(rows(groups, described, ""), page.page(), page.size(), page.total()), 0);
        }
        long deadlineMs = MonotonicClock.nowMs() + EXAMINE_MS;
        int examined = 0;
        while (examined < Math.min(ids.size(), EXAMINED_MAX) && MonotonicClock.nowMs() < deadlineMs) {
            String id = ids.get(examined++);
            DescribeGroupResponse group = describeListed(groups, id);
            if (topic.isEmpty()) {
                described.put(id, group);
            } else if (reads(group, topic)) {
                described.put(id, within(group, topic));
            }
        }
        List<Group> rows = new ArrayList<>(rows(groups, described, topic));
        if (sort == Sort.LAG) {
            // The lag of a group with partitions is unknown if one is offline, which is worse than any number.
            rows.sort(Comparator.comparing(
                    row -> row.lag != null
                            ? row.lag
                            : Objects.requireNonNullElse(row.partitions, 0) > 0 ? Long.MAX_VALUE : -1L,
                    Comparator.<Long>reverseOrder()));
        }
        return Listing.of(Page.of(rows, query, GROUPS_PER_PAGE), ids.size() - examined);
    }

    private static boolean reads(DescribeGroupResponse group, String topic) {
        return partitionsOf(group).anyMatch(partition -> partition.topic().equals(topic))
                || group.getMembersList().stream()
                        .anyMatch(member -> member.getTopicsList().contains(topic));
    }

    /** The group without its offsets and assignments in other topics. */
    private static DescribeGroupResponse within(DescribeGroupResponse group, String topic) {
        DescribeGroupResponse.Builder part =
                group.toBuilder().clearOffsets().clearMembers().clearHidesTopics();
        committed(group).filter(offset -> offset.getTopic().equals(topic)).forEach(part::addOffsets);
        for (GroupMember member : group.getMembersList()) {
            GroupMember.Builder reader = part.addMembersBuilder();
            member.getAssignmentList().stream()
                    .filter(each -> each.getTopic().equals(topic))
                    .forEach(reader::addAssignment);
        }
        return part.build();
    }

    private List<Group> rows(GroupAdmin groups, Map<String, DescribeGroupResponse> described, String topic) {
        List<DescribeGroupResponse> all = List.copyOf(described.values());
        Ends ends = ends(all);
        InFlight inFlight = InFlight.read(groups, "", all);
        List<Group> rows = new ArrayList<>();
        described.forEach((id, group) -> rows.add(row(
                id,
                group,
                standings(group, ends, Map.of()).values(),
                inFlight.of(
                        id,
                        group,
                        partition -> topic.isEmpty() || partition.topic().equals(topic)))));
        return rows;
    }

    Detail detail(Query query) {
        try (GroupAdmin groups = source.newGroupAdmin()) {
            return detail(groups, query);
        }
    }

    private Detail detail(GroupAdmin groups, Query query) {
        String id = query.required("name");
        DescribeGroupResponse group = groups.describeGroup(id);
        Ends ends = ends(List.of(group));
        Page<TopicPartition> page =
                Page.of(partitionsOf(group).distinct().sorted().toList(), query);
        Map<TopicPartition, Standing> standings = standings(group, ends, ages(groups, group, ends, page.items()));
        InFlight inFlight = InFlight.read(groups, id, List.of(group));
        return new Detail(
                row(id, group, standings.values(), inFlight.of(id, group, any -> true)),
                group.getMembersList().stream()
                        .limit(MEMBERS_MAX)
                        .map(GroupViews::member)
                        .toList(),
                page.map(partition -> {
                    Standing standing = Objects.requireNonNull(standings.get(partition));
                    CommittedOffset commit = standing.commit();
                    return new Offset(
                            partition.topic(),
                            partition.partition(),
                            commit == null ? null : commit.getOffset(),
                            standing.stable(),
                            standing.lag(),
                            standing.lagMs(),
                            inFlight.of(id, group, partition::equals),
                            standing.highWatermark(),
                            standing.held());
                }),
                blockers(id, group, List.copyOf(standings.values())));
    }

    /** The causes on a group's page. */
    List<Blockers.Blocker> blockers(String id) {
        try (GroupAdmin groups = source.newGroupAdmin()) {
            DescribeGroupResponse group = groups.describeGroup(id);
            Ends ends = ends(List.of(group));
            return blockers(
                    id,
                    group,
                    List.copyOf(standings(group, ends, ages(groups, group, ends, List.of()))
                            .values()));
        }
    }

    /** Reads the partitions that are shown, and those with a lag and no recent commit, on whichever page they are. */
    private static Map<TopicPartition, GroupLag> ages(
            GroupAdmin groups, DescribeGroupResponse group, Ends ends, List<TopicPartition> shown) {
        long idleSinceMs = System.currentTimeMillis() - Blockers.IDLE_MS;
        Stream<CommittedOffset> suspects = positions(group)
                .filter(offset -> group.getMembersCount() > 0
                        && offset.getCommitTimestampMs() <= idleSinceMs
                        && Objects.requireNonNullElse(lag(offset, ends), 0L) > 0)
                .limit(SUSPECTS_MAX);
        List<CommittedOffset> wanted = Stream.concat(
                        positions(group).filter(offset -> shown.contains(partitionOf(offset))), suspects)
                .filter(offset -> ends.written.containsKey(partitionOf(offset)))
                .distinct()
                .toList();
        return wanted.isEmpty() ? Map.of() : lags(groups, wanted);
    }

    private List<Blockers.Blocker> blockers(String id, DescribeGroupResponse group, List<Standing> standings) {
        boolean waits = group.getHasPendingOffsets()
                || standings.stream().anyMatch(standing -> Objects.requireNonNullElse(standing.held(), 0L) > 0);
        return new Blockers(group, source.topology(), System.currentTimeMillis())
                .find(id, standings, waits ? openTransactions() : List.of());
    }

    /** A transaction that cannot be named is still reported. */
    private List<TransactionInfo> openTransactions() {
        try {
            return transactions.get().described();
        } catch (TidemarkException e) {
            return List.of();
        }
    }

    private Ends ends(List<DescribeGroupResponse> groups) {
        List<TopicPartition> partitions =
                groups.stream().flatMap(GroupViews::partitionsOf).toList();
        // In this order, writes between the two lookups do not look like an open transaction.
        Map<TopicPartition, OffsetRange> written = new HashMap<>(source.uncommittedOffsets(partitions.stream()));
        Map<TopicPartition, OffsetRange> stable = source.offsets(partitions.stream());
        stable.forEach((partition, later) ->
                written.computeIfPresent(partition, (same, earlier) -> later.end() > earlier.end() ? later : earlier));
        List<CommittedOffset> positions = new ArrayList<>();
        groups.stream().flatMap(GroupViews::positions).forEach(position -> {
            positions.add(position);
            OffsetRange readable = stable.get(partitionOf(position));
            if (readable != null && !readable.equals(written.get(partitionOf(position)))) {
                positions.add(heldFrom(position, readable));
            }
        });
        return new Ends(written, stable, source.lagCounts(positions));
    }

    /** The position from which open transactions hold records back. */
    private static CommittedOffset heldFrom(CommittedOffset position, OffsetRange stable) {
        return position.toBuilder().setOffset(stable.end()).clearShare().build();
    }

    /** A member can be held back before its first commit, so assigned partitions count too. */
    private static Stream<TopicPartition> partitionsOf(DescribeGroupResponse group) {
        return Stream.concat(
                committed(group).map(GroupViews::partitionOf),
                group.getMembersList().stream().flatMap(member -> Blockers.partitionsOf(member.getAssignmentList())));
    }

    /** Where each lag starts: at the commit, or without one at the log start. A share group's members commit nothing. */
    private static Stream<CommittedOffset> positions(DescribeGroupResponse group) {
        return Stream.concat(
                committed(group), InFlight.isShare(group) ? Stream.empty() : GroupStarts.withoutCommit(group).stream());
    }

    private static Map<TopicPartition, Standing> standings(
            DescribeGroupResponse group, Ends ends, Map<TopicPartition, GroupLag> lags) {
        Map<TopicPartition, CommittedOffset> commits = new HashMap<>();
        committed(group).forEach(offset -> commits.put(partitionOf(offset), offset));
        Map<TopicPartition, CommittedOffset> positions = new HashMap<>();
        positions(group).forEach(offset -> positions.put(partitionOf(offset), offset));
        Map<TopicPartition, Standing> standings = new TreeMap<>();
        partitionsOf(group).forEach(partition -> {
            CommittedOffset commit = commits.get(partition);
            OffsetRange stable = ends.stable.get(partition);
            OffsetRange written = ends.written.get(partition);
            GroupLag read = lags.get(partition);
            CommittedOffset position = positions.get(partition);
            Long lag = position == null ? null : lag(position, ends);
            Long held = position == null || stable == null ? null : lag(heldFrom(position, stable), ends);
            standings.put(
                    partition,
                    new Standing(
                            partition,
                            commit,
                            stable,
                            written == null ? null : written.end(),
                            lag,
                            lag == null || held == null ? 0 : Math.max(0, lag - held),
                            read == null || read.lagMs().isEmpty()
                                    ? null
                                    : read.lagMs().getAsLong()));
        });
        return standings;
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

    private static Group row(
            String id, DescribeGroupResponse group, Collection<Standing> standings, @Nullable Integer inFlight) {
        if (group.getError() != ErrorCode.ERROR_CODE_UNSPECIFIED) {
            return new Group(
                    id,
                    Values.label(group.getError(), "ERROR_CODE_", ""),
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    null,
                    0,
                    false);
        }
        Long lag = sum(standings.stream()
                .filter(standing -> standing.commit() != null || !InFlight.isShare(group))
                .map(Standing::lag)
                .toList());
        boolean isPartial = group.getHidesTopics() || standings.stream().anyMatch(Standing::isBeyondEnd);
        return new Group(
                id,
                Values.label(group.getState(), "GROUP_STATE_", "unknown"),
                group.getCoordinator().getLeaderId(),
                group.getMembersCount(),
                standings.size(),
                isPartial && Objects.equals(lag, 0L) ? null : lag,
                InFlight.isShare(group) ? "share" : "consumer",
                inFlight,
                sum(standings.stream().map(Standing::held).toList()),
                (int) standings.stream()
                        .filter(standing ->
                                standing.commit() == null && Objects.requireNonNullElse(standing.lag(), 0L) > 0)
                        .count(),
                group.getHidesTopics());
    }

    /** Null if there is no part, or one is unknown. */
    private static @Nullable Long sum(List<@Nullable Long> parts) {
        return parts.isEmpty() || parts.stream().anyMatch(Objects::isNull)
                ? null
                : parts.stream()
                        .filter(Objects::nonNull)
                        .mapToLong(Long::longValue)
                        .sum();
    }

    private static Member member(GroupMember member) {
        return new Member(
                member.getMemberId(),
                member.getClientId(),
                member.getInstanceId(),
                member.getClientHost().replaceFirst("^/", ""),
                member.getAssignmentList().stream()
                        .mapToInt(topic -> topic.getPartitionsCount())
                        .sum(),
                Blockers.partitionsOf(member.getAssignmentList())
                        .sorted()
                        .limit(MEMBER_PARTITIONS_MAX)
                        .toList());
    }

    private static @Nullable Long lag(CommittedOffset offset, Ends ends) {
        OffsetRange range = ends.written.get(partitionOf(offset));
        return range == null ? null : ends.counts.lag(offset, range.start(), range.end());
    }

    private static Stream<CommittedOffset> committed(DescribeGroupResponse group) {
        return group.getOffsetsList().stream()
                .filter(offset -> !offset.getTopic().isEmpty() && offset.getOffset() >= 0);
    }

    private static TopicPartition partitionOf(CommittedOffset offset) {
        return new TopicPartition(offset.getTopic(), offset.getPartition());
    }
}
