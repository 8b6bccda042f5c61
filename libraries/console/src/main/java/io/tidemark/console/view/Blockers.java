// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.view;

import io.tidemark.client.TopicPartition;
import io.tidemark.console.source.OffsetRange;
import io.tidemark.console.source.Topology;
import io.tidemark.v1.CommittedOffset;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.GroupMember;
import io.tidemark.v1.GroupState;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicPartitions;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TransactionInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds what keeps a group from advancing. It reports the causes and their names. */
final class Blockers {
    /** How long a member may leave records unread without a commit before it is reported. */
    static final long IDLE_MS = 60_000;

    /** For each cause, so that many busy producers cannot hide another one. */
    private static final int BLOCKERS_MAX = 5;

    private static final int PARTITIONS_MAX = 5;
    private static final int AWAY_EPOCH = -2;

    /** In the order in which they are shown. */
    enum Cause {
        OFFLINE,
        RESTORING,
        TRANSACTION,
        PENDING_OFFSETS,
        NO_MEMBERS,
        REVOKING,
        REBALANCING,
        AWAY,
        UNASSIGNED,
        NO_COMMITS,
        NO_FIRST_COMMIT,
        BEYOND_END,
        DELETED,
        UNDER_MIN_ISR
    }

    /**
     * One of the group's partitions.
     *
     * @param commit null if the group has committed nothing
     * @param stable from the log start to the last stable offset; null if it is unknown, like the others
     * @param lag the unread records up to the high watermark; without a commit, all that are retained
     * @param readable those of them below the last stable offset
     * @param lagMs the age of the oldest of them
     */
    record Standing(
            TopicPartition partition,
            @Nullable CommittedOffset commit,
            @Nullable OffsetRange stable,
            @Nullable Long highWatermark,
            @Nullable Long lag,
            long readable,
            @Nullable Long lagMs) {
        /** Such a commit will skip the next records, or be reset. */
        boolean isBeyondEnd() {
            return commit != null && highWatermark != null && commit.getOffset() > highWatermark;
        }

        /** The offsets behind an open transaction. A group that has committed beyond it reads uncommitted records. */
        @Nullable
        Long held() {
            if (stable == null || highWatermark == null) {
                return null;
            }
            return commit != null && commit.getOffset() > stable.end() ? 0 : Math.max(0, highWatermark - stable.end());
        }
    }

    record Place(String topic, int partition, @Nullable Long offset) {}

    /**
     * One cause, for all the partitions that it affects.
     *
     * @param name the transactional id or member id; empty if there is none or it is unknown
     * @param offsets how many offsets wait, or were deleted
     * @param shared other transactions are open in one of the partitions, so this one may hold back only some of the offsets
     * @param ageMs how long the transaction has been open, or the member has not committed
     */
    record Blocker(
            Cause cause,
            String name,
            String clientId,
            List<Place> places,
            int placeCount,
            long offsets,
            boolean shared,
            @Nullable Long ageMs,
            @Nullable Long timeoutMs,
            BlockerWording wording) {}

    private record Key(Cause cause, String name) {}

    private static final class Draft {
        private final List<Place> places = new ArrayList<>();
        private String clientId = "";
        private long offsets;
        private boolean shared;
        private @Nullable Long ageMs;
        private @Nullable Long timeoutMs;

        Draft at(TopicPartition partition, @Nullable Long offset, long count) {
            places.add(new Place(partition.topic(), partition.partition(), offset));
            offsets += count;
            return this;
        }
    }

    private final DescribeGroupResponse group;
    private final Topology topology;
    private final long nowMs;
    private final Map<TopicPartition, GroupMember> owners = new HashMap<>();
    private final Map<Key, Draft> drafts = new LinkedHashMap<>();

    Blockers(DescribeGroupResponse group, Topology topology, long nowMs) {
        this.group = group;
        this.topology = topology;
        this.nowMs = nowMs;
        group.getMembersList().forEach(member -> partitionsOf(member.getAssignmentList())
                .forEach(partition -> owners.put(partition, member)));
    }

    static Stream<TopicPartition> partitionsOf(List<TopicPartitions> topics) {
        return topics.stream().flatMap(topic -> topic.getPartitionsList().stream()
                .map(number -> new TopicPartition(topic.getTopic(), number)));
    }

    /** Call it once. The transactions are the open ones, oldest first. */
    List<Blocker> find(String groupId, List<Standing> standings, List<TransactionInfo> transactions) {
        Map<TopicPartition, List<TransactionInfo>> writers = new HashMap<>();
        transactions.forEach(transaction -> partitionsOf(transaction.getPartitionsList())
                .forEach(partition -> writers.computeIfAbsent(partition, absent -> new ArrayList<>())
                        .add(transaction)));
        for (Standing standing : standings) {
            checkReplicas(standing.partition);
            checkCommit(standing);
            if (isStuck(standing)) {
                blame(standing);
            } else {
                checkTransactions(standing, writers.getOrDefault(standing.partition, List.of()));
            }
        }
        if (group.getHasPendingOffsets()) {
            Predicate<TransactionInfo> sent =
                    transaction -> transaction.getGroupsList().contains(groupId);
            transactions.stream().filter(sent).forEach(transaction -> of(Cause.PENDING_OFFSETS, transaction));
            if (transactions.stream().noneMatch(sent)) {
                of(Cause.PENDING_OFFSETS);
            }
        }
        checkMembers();
        List<Blocker> oldestFirst = drafts.entrySet().stream()
                .map(draft -> blocker(draft.getKey(), draft.getValue()))
                .sorted(Comparator.comparing(Blocker::ageMs, Comparator.nullsFirst(Comparator.reverseOrder())))
                .toList();
        return Stream.of(Cause.values())
                .flatMap(cause -> oldestFirst.stream()
                        .filter(blocker -> blocker.cause == cause)
                        .limit(BLOCKERS_MAX))
                .toList();
    }

    private void checkReplicas(TopicPartition partition) {
        TopicDescription topic = topology.topics().get(partition.topic());
        if (topic == null || partition.partition() >= topic.getPartitionsCount()) {
            return;
        }
        PartitionRow.State state = PartitionRow.State.of(topic.getPartitions(partition.partition()));
        if (state == PartitionRow.State.OFFLINE) {
            of(Cause.OFFLINE).at(partition, null, 0);
        } else if (topic.getStatus().getState() == TopicState.TOPIC_STATE_RESTORING) {
            of(Cause.RESTORING).at(partition, null, 0);
        } else if (state == PartitionRow.State.UNDER_MIN_ISR) {
            of(Cause.UNDER_MIN_ISR).at(partition, null, 0);
        }
    }

    /** Any open transaction of a partition may have the first offset, so each is named. */
    private void checkTransactions(Standing standing, List<TransactionInfo> writers) {
        Long held = standing.held();
        if (held == null || held == 0 || standing.stable == null) {
            return;
        } else if (writers.isEmpty()) {
            of(Cause.TRANSACTION).at(standing.partition, standing.stable.end(), held);
        }
        for (TransactionInfo writer : writers) {
            Draft draft = of(Cause.TRANSACTION, writer).at(standing.partition, standing.stable.end(), held);
            draft.shared |= writers.size() > 1;
        }
    }

    private void checkCommit(Standing standing) {
        if (standing.commit == null || standing.stable == null || standing.highWatermark == null) {
            return;
        }
        long committed = standing.commit.getOffset();
        if (standing.isBeyondEnd()) {
            of(Cause.BEYOND_END).at(standing.partition, committed, 0);
        } else if (committed < standing.stable.start()) {
            of(Cause.DELETED).at(standing.partition, committed, standing.stable.start() - committed);
        }
        if (standing.lag == null || standing.lag == 0) {
            return;
        }
        GroupMember owner = owners.get(standing.partition);
        if (group.getMembersCount() == 0) {
            of(Cause.NO_MEMBERS).at(standing.partition, committed, standing.lag);
        } else if (owner == null && !owners.isEmpty() && group.getState() == GroupState.GROUP_STATE_STABLE) {
            of(Cause.UNASSIGNED).at(standing.partition, committed, standing.lag);
        }
    }

    /**
     * Whether the partition's member leaves records unread that no transaction holds back. Without a commit, nothing says when it got
     * the partition, so the age of the records decides, and an unknown age excuses nobody.
     */
    private boolean isStuck(Standing standing) {
        GroupMember owner = owners.get(standing.partition);
        boolean hasWork = Objects.requireNonNullElse(standing.lag, 0L) > 0
                && (standing.readable > 0 || Objects.equals(standing.held(), 0L));
        if (!hasWork || owner == null || owner.getMemberEpoch() == AWAY_EPOCH || InFlight.isShare(group)) {
            return false;
        }
        return standing.commit == null
                ? standing.lagMs == null || standing.lagMs >= IDLE_MS
                : standing.lagMs != null
                        && Math.min(standing.lagMs, nowMs - standing.commit.getCommitTimestampMs()) >= IDLE_MS;
    }

    private void blame(Standing standing) {
        GroupMember owner = Objects.requireNonNull(owners.get(standing.partition));
        long lag = Objects.requireNonNull(standing.lag);
        if (standing.commit == null) {
            of(Cause.NO_FIRST_COMMIT, owner)
                    .at(
                            standing.partition,
                            Objects.requireNonNull(standing.stable).start(),
                            lag);
        } else {
            long sinceCommitMs = nowMs - standing.commit.getCommitTimestampMs();
            Draft idle = of(Cause.NO_COMMITS, owner).at(standing.partition, standing.commit.getOffset(), lag);
            idle.ageMs = idle.ageMs == null ? sinceCommitMs : Math.min(idle.ageMs, sinceCommitMs);
        }
    }

    private void checkMembers() {
        for (GroupMember member : group.getMembersList()) {
            partitionsOf(member.getRevokingList())
                    .forEach(partition -> of(Cause.REVOKING, member).at(partition, null, 0));
            if (member.getMemberEpoch() == AWAY_EPOCH) {
                partitionsOf(member.getAssignmentList())
                        .forEach(partition -> of(Cause.AWAY, member).at(partition, null, 0));
            }
        }
        if (group.getState() == GroupState.GROUP_STATE_RECONCILING
                && drafts.keySet().stream().noneMatch(key -> key.cause == Cause.REVOKING)) {
            of(Cause.REBALANCING);
        }
    }

    private Draft of(Cause cause) {
        return of(cause, "");
    }

    private Draft of(Cause cause, String name) {
        return drafts.computeIfAbsent(new Key(cause, name), absent -> new Draft());
    }

    private Draft of(Cause cause, GroupMember member) {
        Draft draft = of(cause, member.getInstanceId().isEmpty() ? member.getMemberId() : member.getInstanceId());
        draft.clientId = member.getClientId();
        return draft;
    }

    private Draft of(Cause cause, TransactionInfo transaction) {
        Draft draft = of(cause, transaction.getTransactionalId());
        draft.ageMs = Math.max(0, nowMs - transaction.getStartTimeMs());
        draft.timeoutMs = (long) transaction.getTimeoutMs();
        return draft;
    }

    private static Blocker blocker(Key key, Draft draft) {
        return new Blocker(
                key.cause,
                key.name,
                draft.clientId,
                draft.places.stream().limit(PARTITIONS_MAX).toList(),
                draft.places.size(),
                draft.offsets,
                draft.shared,
                draft.ageMs,
                draft.timeoutMs,
                BlockerWording.of(key.cause, !key.name.isEmpty(), draft.shared));
    }
}
