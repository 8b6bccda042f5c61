// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.memory.Account;
import io.tidemark.metadata.image.PartitionKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A coordinator with a log of encoded records and a manual clock. */
final class CoordinatorRig {
    static final int SESSION_MS = 3_000;
    static final int REBALANCE_MS = 5_000;
    static final int BATCH_BYTES = 16_384;

    final GroupBudget budget;
    final GroupSettings settings;
    private final Map<Long, CompletableFuture<GroupReply>> replies = new HashMap<>();
    private final Set<String> readmitted = new HashSet<>();
    private GroupTopics topics =
            new TestTopics().with("a", 6).with("wide", 2_000).build();
    private GroupCoordinator coordinator;
    private Groups log = Groups.NONE;
    private List<GroupRecord> inFlight = List.of();
    private long nextId;
    private long nowMs = 1_000;

    CoordinatorRig() {
        this(new GroupBudget(1 << 24, 1, (held, used, capacity) -> true, Account.ALONE), 0);
    }

    CoordinatorRig(GroupBudget budget, int initialDelayMs) {
        this(budget, new ClassicSettings(1_000, 60_000, initialDelayMs, true, true));
    }

    CoordinatorRig(GroupBudget budget, ClassicSettings classic) {
        this.budget = budget;
        settings = new GroupSettings(SESSION_MS, 500, 1_000_000, 50, BATCH_BYTES, classic);
        coordinator = new GroupCoordinator(1, settings, topics, budget);
        coordinator.onLoaded(log, now(), this::take);
    }

    /** Submits a request and leaves its records uncommitted. */
    CompletableFuture<GroupReply> submit(GroupRequest request) {
        CompletableFuture<GroupReply> reply = new CompletableFuture<>();
        replies.put(++nextId, reply);
        coordinator.onRequest(nextId, request, now(), this::take);
        return reply;
    }

    GroupReply call(GroupRequest request) {
        return await(submit(request));
    }

    GroupReply await(CompletableFuture<GroupReply> reply) {
        commitAll();
        assertThat(reply).isDone();
        return reply.join();
    }

    GroupError error(GroupRequest request) {
        return call(request) instanceof GroupReply.Failed failed ? failed.error() : GroupError.NONE;
    }

    void commitOne() {
        if (!inFlight.isEmpty()) {
            store();
            coordinator.onAppended(this::take);
            assertThat(coordinator.committed()).isEqualTo(log);
        }
    }

    void commitAll() {
        while (!inFlight.isEmpty()) {
            commitOne();
        }
    }

    /** Whether, since the last call, a batch has removed a member of a KIP-848 group and admitted it again. No state of the log shows that. */
    boolean takeReadmission(String memberId) {
        return readmitted.remove(memberId);
    }

    private void store() {
        Set<String> removed = new HashSet<>();
        for (GroupRecord record : inFlight) {
            if (record instanceof GroupRecord.Subscription it && it.value() == null) {
                removed.add(it.memberId());
            } else if (record instanceof GroupRecord.Subscription it && removed.remove(it.memberId())) {
                readmitted.add(it.memberId());
            } else if (record instanceof ClassicRecord.Joined it) {
                // It only changes the protocol.
                removed.remove(it.memberId());
            }
            log = log.with(Objects.requireNonNull(
                    GroupRecordCodec.decode(GroupRecordCodec.key(record), GroupRecordCodec.value(record))));
        }
        inFlight = List.of();
    }

    void resign() {
        coordinator.onResigned(this::take);
        assertThat(replies).as("unanswered requests").isEmpty();
    }

    void failOver(boolean keepsInFlight) {
        if (keepsInFlight) {
            store();
        }
        inFlight = List.of();
        resign();
        coordinator = new GroupCoordinator(1, settings, topics, budget);
        coordinator.onLoaded(log, now(), this::take);
    }

    GroupCoordinator coordinator() {
        return coordinator;
    }

    void ranges(Map<PartitionKey, LogRange> ranges) {
        coordinator.onRanges(ranges, now(), this::take);
        commitAll();
    }

    void pass(long ms) {
        nowMs += ms;
        CheckedTicks.tick(coordinator, now(), this::take);
    }

    void topics(TestTopics changed) {
        topics = changed.build();
        coordinator.onTopics(topics, now(), this::take);
    }

    Groups log() {
        return log;
    }

    Group group() {
        return log.group("g");
    }

    void assertBudgetMatchesLog() {
        commitAll();
        assertThat(budget.offsetBytes() + budget.memberBytes())
                .isEqualTo(GroupSizes.of(log).totalBytes());
    }

    KafkaGroupRequest.Join join(String memberId, String instanceId, boolean isRecentClient, String... protocols) {
        ClassicMember member = new ClassicMember(
                instanceId,
                "client",
                "/host",
                SESSION_MS,
                REBALANCE_MS,
                Stream.of(protocols)
                        .map(name -> new ClassicMember.Protocol(name, ByteString.copyFromUtf8(name)))
                        .toList());
        return new KafkaGroupRequest.Join(
                "g", memberId, "m" + ++nextId, "test", member, isRecentClient, isRecentClient);
    }

    /** The leader assigns each member a text that names the generation, the leader and the member. */
    static KafkaGroupRequest.Sync sync(GroupReply.Joined joined) {
        Map<String, ByteString> assignments = new TreeMap<>();
        joined.members()
                .keySet()
                .forEach(id -> assignments.put(
                        id, ByteString.copyFromUtf8(joined.generation() + "/" + joined.memberId() + "/" + id)));
        return new KafkaGroupRequest.Sync("g", identity(joined), null, null, assignments);
    }

    static KafkaGroupRequest.Identity identity(GroupReply.Joined joined) {
        return new KafkaGroupRequest.Identity(joined.memberId(), "", joined.generation());
    }

    static KafkaGroupRequest.CommitOffsets commit(KafkaGroupRequest.Identity caller, long offset) {
        return new KafkaGroupRequest.CommitOffsets(
                "g",
                caller,
                new TreeMap<>(Map.of(TestTopics.key("a", 0), new CommittedOffset(offset, -1, "", 1_000))),
                true);
    }

    /** A KIP-848 heartbeat. Without a regex, it leaves the member unchanged. */
    static KafkaGroupRequest.ConsumerHeartbeat heartbeat(
            KafkaGroupRequest.Identity caller, @Nullable String regex, @Nullable SortedSet<PartitionKey> owned) {
        return new KafkaGroupRequest.ConsumerHeartbeat(
                "g",
                caller,
                new KafkaGroupRequest.MemberUpdate(
                        "client", "/host", null, regex == null ? -1 : REBALANCE_MS, null, regex, null),
                owned,
                expression -> topic -> topic.matches(expression));
    }

    private GroupTime now() {
        return new GroupTime(nowMs, nowMs);
    }

    private void take(GroupEffect effect) {
        if (effect instanceof GroupEffect.Append append) {
            inFlight = append.records();
            assertThat(inFlight.stream().mapToInt(GroupRecordCodec::sizeBytes).sum())
                    .isLessThanOrEqualTo(BATCH_BYTES);
        } else if (effect instanceof GroupEffect.Answer answer) {
            Objects.requireNonNull(replies.remove(answer.token()), "answered twice")
                    .complete(answer.reply());
        }
    }
}
