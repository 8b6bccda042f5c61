// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import io.tidemark.engine.group.GroupCoordinator;
import io.tidemark.engine.group.GroupEffect;
import io.tidemark.engine.group.GroupError;
import io.tidemark.engine.group.GroupRecord;
import io.tidemark.engine.group.GroupRecordCodec;
import io.tidemark.engine.group.GroupReply;
import io.tidemark.engine.group.GroupRequest;
import io.tidemark.engine.group.GroupTime;
import io.tidemark.engine.group.GroupTopics;
import io.tidemark.engine.group.Groups;
import io.tidemark.engine.group.LogRange;
import io.tidemark.metadata.image.PartitionKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the effects of the coordinator of one partition of the offsets topic. Group thread only. */
final class HostedGroups extends HostedCoordinator<GroupRecord, Groups> {
    static final CoordinatorFormat<GroupRecord, Groups> FORMAT = new Format();

    private static final Logger LOG = LoggerFactory.getLogger(HostedGroups.class);
    private static final Set<GroupError> MEMBER_ERRORS = Set.of(
            GroupError.UNKNOWN_MEMBER,
            GroupError.ILLEGAL_GENERATION,
            GroupError.FENCED_INSTANCE,
            GroupError.PARTITION_NOT_OWNED);
    private static final GroupReply UNCONFIRMED = new GroupReply.Failed(GroupError.COORDINATOR_NOT_AVAILABLE, "");

    private final GroupCoordinator coordinator;
    private final Map<Long, Consumer<GroupReply>> replies = new HashMap<>();
    private final List<GroupEffect> effects = new ArrayList<>();
    private long nextToken;

    private static final class Format implements CoordinatorFormat<GroupRecord, Groups> {
        @Override
        public Groups empty() {
            return Groups.NONE;
        }

        @Override
        public byte[] key(GroupRecord record) {
            return GroupRecordCodec.key(record);
        }

        @Override
        public byte @Nullable [] value(GroupRecord record) {
            return GroupRecordCodec.value(record);
        }

        @Override
        public Groups with(Groups groups, byte[] key, byte @Nullable [] value) {
            GroupRecord record = GroupRecordCodec.decode(key, value);
            return record == null ? groups : groups.with(record);
        }

        @Override
        public GroupRecord mark(int brokerId, int leaderEpoch) {
            return new GroupRecord.Began(brokerId, leaderEpoch);
        }
    }

    HostedGroups(CoordinatorParts parts, PartitionKey key, int leaderEpoch, GroupCoordinator coordinator) {
        super(parts, key, leaderEpoch, FORMAT);
        this.coordinator = coordinator;
    }

    /** Empty while the coordinator is loading. */
    Groups committed() {
        return Objects.requireNonNullElse(known(), Groups.NONE);
    }

    @Override
    @Nullable
    Groups known() {
        return coordinator.committed();
    }

    @Override
    void onLeaderEpoch(int leaderEpoch) {
        coordinator.onLeaderEpoch(leaderEpoch);
    }

    @Override
    void onLoaded(Groups groups) {
        coordinator.onLoaded(groups, now(), effects::add);
    }

    @Override
    void onReadable(Groups groups) {
        coordinator.onReadable(groups);
    }

    void onRequest(GroupRequest request, Consumer<GroupReply> reply) {
        if (FullDiskRules.refuses(request) && parts.isDiskFull()) {
            reply.accept(FullDiskRules.GROUP_REFUSAL);
            return;
        }
        long token = nextToken++;
        replies.put(token, request instanceof GroupRequest.CommitInTransaction ? provingRefusals(reply) : reply);
        guarded(() -> coordinator.onRequest(token, request, now(), effects::add));
    }

    /** The member may have joined a successor. Its producer takes a refusal for final, so a lease is not enough. */
    private Consumer<GroupReply> provingRefusals(Consumer<GroupReply> reply) {
        return result -> {
            if (result instanceof GroupReply.Failed failed && MEMBER_ERRORS.contains(failed.error())) {
                long token = nextToken++;
                replies.put(token, reply);
                log().prove(isLeader -> answer(new GroupEffect.Answer(token, isLeader ? result : UNCONFIRMED)));
            } else {
                reply.accept(result);
            }
        };
    }

    void onTopics(GroupTopics topics) {
        guarded(() -> coordinator.onTopics(topics, now(), effects::add));
    }

    Set<PartitionKey> takeWantedRanges() {
        return coordinator.takeWantedRanges();
    }

    void onRanges(Map<PartitionKey, LogRange> ranges) {
        guarded(() -> coordinator.onRanges(ranges, now(), effects::add));
    }

    /** While a request waits, each tick checks whether the broker has withdrawn from the partition. */
    long nextTickMs() {
        return replies.isEmpty() ? coordinator.nextTickMs() : Long.MIN_VALUE;
    }

    void tick() {
        guarded(() -> coordinator.onTick(now(), effects::add));
    }

    @Override
    void onResigned() {
        coordinator.onResigned(effects::add);
    }

    private GroupTime now() {
        return new GroupTime(parts.clock().monotonicMs(), parts.clock().wallMs());
    }

    @Override
    void carryOutEffects() {
        List<GroupEffect> wanted = List.copyOf(effects);
        effects.clear();
        wanted.forEach(this::carryOut);
    }

    @Override
    void reset() {
        effects.clear();
        coordinator.onResigned(effect -> {
            if (effect instanceof GroupEffect.Answer answer) {
                answer(answer);
            }
        });
        // The failed input and the discarded effects leave requests that the coordinator no longer knows.
        failWaiting();
    }

    /** Sends the callers of all waiting requests to look for the coordinator. Their outcome is unknown. */
    void failWaiting() {
        List.copyOf(replies.keySet()).forEach(token -> answer(new GroupEffect.Answer(token, notCoordinator())));
    }

    private void carryOut(GroupEffect effect) {
        if (effect instanceof GroupEffect.Answer answer) {
            answer(answer);
        } else if (effect instanceof GroupEffect.Append append) {
            append(append.records(), () -> coordinator.onAppended(effects::add), failure -> {
                if (failure.appended()) {
                    coordinator.onAppendFailed(failure.reason(), effects::add);
                } else {
                    coordinator.onAppendRefused(failure.reason(), effects::add);
                }
            });
        } else if (effect instanceof GroupEffect.Confirm confirm) {
            confirm(isLeader -> guarded(() -> coordinator.onConfirmed(confirm.token(), isLeader, effects::add)));
        } else if (effect instanceof GroupEffect.Load) {
            loadLater("a write failed");
        } else if (effect instanceof GroupEffect.Announce announce) {
            LOG.info("Groups of {} in leader epoch {}: {}", key, log().leaderEpoch(), announce.line());
        }
    }

    /** A consumer that starts from a stale offset would repeat a committed transaction, so a lease is not enough there. */
    private void confirm(Consumer<Boolean> isLeader) {
        Groups groups = known();
        if (groups == null || groups.lastMarkers().isEmpty()) {
            log().confirm(isLeader);
        } else {
            log().proveIfWritable(isLeader);
        }
    }

    private void answer(GroupEffect.Answer answer) {
        Consumer<GroupReply> reply = replies.remove(answer.token());
        if (reply != null) {
            reply.accept(answer.reply());
        }
    }

    static GroupReply notCoordinator() {
        return new GroupReply.Failed(GroupError.NOT_COORDINATOR, "");
    }
}
