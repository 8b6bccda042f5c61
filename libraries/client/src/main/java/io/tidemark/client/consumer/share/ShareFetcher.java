// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer.share;

import io.tidemark.client.Outcome;
import io.tidemark.client.metadata.Backoff;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ShareAcknowledgeType;
import io.tidemark.v1.ShareFetchRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of one share consumer. A lock that expires or is released counts as a delivery, so it locks only what a poll is about
 * to return: it waits at all leaders without locking, and acquires from one at a time, in turn. Records that still miss their poll
 * are given back as unseen. No method blocks; the caller repeats a step until it has a result. Not thread-safe.
 */
public final class ShareFetcher<R> {
    /** How often the caller repeats a step without news, and calls {@link #tend}. */
    public static final int STEP_MS = 50;

    private static final int RETRY_FIRST_MS = 20;
    private static final int RETRY_MAX_MS = 500;

    private final ShareSession.Owner<R> owner;
    private final Map<NodeAddress, ShareSession<R>> sessions = new LinkedHashMap<>();
    private final Map<NodeAddress, Backoff> backoffs = new HashMap<>();
    private List<String> topics = List.of();
    private long turns;
    private long uncommitted;
    private boolean hasDelivered;

    /** {@code template} is a fetch without partitions and epoch. */
    public ShareFetcher(ShareFetchRequest template, int requestTimeoutMs, ShareTransport<R> transport) {
        this.owner = new ShareSession.Owner<>(
                template, requestTimeoutMs, transport, new ShareFailures(template.getGroupId()));
    }

    /** Polls return only records of these topics from now on. */
    public void subscribe(List<String> names) {
        topics = names;
    }

    /**
     * One step of a poll. Returns null while the poll must continue, which it does beyond its timeout for records that a broker is
     * locking. Throws a failure that retrying cannot overcome.
     *
     * @param leaders the partitions to read at each leader, in a map that may be changed
     * @param isFirst whether the poll begins with this step
     * @param isOver whether its timeout has passed
     */
    public @Nullable List<ShareDelivery<R>> poll(
            Supplier<Map<NodeAddress, Set<AssignedPartition>>> leaders, boolean isFirst, boolean isOver) {
        long nowMs = receive();
        owner.failures().throwRefusal();
        List<ShareDelivery<R>> records = new ArrayList<>();
        sessions.values()
                .forEach(session -> session.drainTo(records, owner.template().getMaxRecords()));
        hasDelivered |= !records.isEmpty();
        if (records.isEmpty() && (isFirst || !isOver)) {
            fetch(leaders.get(), nowMs);
        } else {
            sessions.values().forEach(session -> session.sendVerdicts(nowMs));
        }
        return records.isEmpty() && (!isOver || isAcquiring(nowMs)) ? null : records;
    }

    /** Handles the responses that have arrived, and returns the time. */
    private long receive() {
        long nowMs = owner.transport().nowMs();
        sessions.forEach((node, session) -> {
            ShareSession.Progress progress = session.receive(nowMs);
            if (progress == ShareSession.Progress.FAILED) {
                backoffs.computeIfAbsent(node, absent -> new Backoff(RETRY_FIRST_MS, RETRY_MAX_MS))
                        .onFailure(nowMs);
            } else if (progress == ShareSession.Progress.SUCCEEDED) {
                backoffs.remove(node);
            }
            session.giveBackUnseen(topics::contains, nowMs);
        });
        sessions.values().removeIf(ShareSession::isEnded);
        return nowMs;
    }

    private void fetch(Map<NodeAddress, Set<AssignedPartition>> wanted, long nowMs) {
        backoffs.keySet().retainAll(wanted.keySet());
        backoffs.forEach((node, backoff) -> {
            if (!backoff.isOver(nowMs)) {
                wanted.remove(node);
            }
        });
        wanted.keySet().forEach(node -> sessions.computeIfAbsent(node, this::open));
        NodeAddress next = isAcquiring(nowMs) ? null : nextInTurn(wanted.keySet(), nowMs);
        sessions.forEach((node, session) -> {
            Set<AssignedPartition> partitions = wanted.getOrDefault(node, Set.of());
            if (!session.mayHaveRecords()) {
                session.watch(partitions, nowMs);
            } else if (hasTurn(node, next)) {
                session.acquire(partitions, nowMs);
                endTurn(session);
            } else {
                session.sendVerdicts(nowMs);
            }
        });
    }

    private static boolean hasTurn(NodeAddress node, @Nullable NodeAddress next) {
        return node.equals(next);
    }

    /** A session whose acknowledgements had to go first keeps its turn. */
    private void endTurn(ShareSession<R> session) {
        if (session.isAcquiring()) {
            session.turn = ++turns;
        }
    }

    /** Members begin with different leaders, because each may poll only once. */
    private ShareSession<R> open(NodeAddress node) {
        SplittableRandom order = new SplittableRandom((owner.template().getMemberId() + node).hashCode());
        return new ShareSession<>(node, owner, order.nextLong(Long.MIN_VALUE, 0));
    }

    /** A leader keeps its turn until it is late, also for its first response, or the fastest one would always be first. */
    private @Nullable NodeAddress nextInTurn(Set<NodeAddress> leaders, long nowMs) {
        return sessions.entrySet().stream()
                .filter(each ->
                        leaders.contains(each.getKey()) && !each.getValue().isLate(nowMs))
                .filter(each -> each.getValue().mayHaveRecords()
                        || !(hasDelivered || each.getValue().hasResponded()))
                .min(Comparator.comparingLong(each -> each.getValue().turn))
                .map(Map.Entry::getKey)
                .orElse(null);
    }

    private boolean isAcquiring(long nowMs) {
        return sessions.values().stream().anyMatch(session -> session.isAcquiring() && !session.isLate(nowMs));
    }

    /** While this is true, {@link #tend} must be called, whatever the application does. */
    public boolean hasUnseen() {
        return sessions.values().stream().anyMatch(ShareSession::hasUnseen);
    }

    /** Gives back the records that no poll has taken in time. */
    public void tend() {
        long nowMs = receive();
        sessions.values().forEach(session -> session.sendUnseen(nowMs));
    }

    /** Records a verdict for the next request. */
    public void acknowledge(ShareDelivery<R> record, ShareAcknowledgeType type) {
        if (!record.session.belongsTo(owner)) {
            throw new IllegalArgumentException("another consumer has received " + record);
        } else if (record.isDecided) {
            throw new IllegalStateException(record + " has already been acknowledged");
        }
        record.isDecided = type != ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_RENEW;
        record.session.acknowledge(record, type);
        uncommitted++;
    }

    /** One step of a commit. Returns whether every verdict has an outcome. */
    public boolean sendVerdicts() {
        long nowMs = receive();
        sessions.values().forEach(session -> session.sendVerdicts(nowMs));
        return sessions.values().stream().noneMatch(ShareSession::hasVerdicts);
    }

    /** Ends a commit. Verdicts without an outcome fail for this reason. Throws if any has failed since the last commit. */
    public void endCommit(String reason) {
        sessions.values().stream()
                .filter(ShareSession::hasVerdicts)
                .forEach(session -> session.end(ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT, reason, Outcome.UNKNOWN));
        long total = uncommitted;
        uncommitted = 0;
        owner.failures().throwLosses(total);
    }

    /** One step of a close. Returns whether all sessions have ended. */
    public boolean sendClose() {
        subscribe(List.of());
        long nowMs = receive();
        sessions.values().forEach(session -> session.sendClose(nowMs));
        return sessions.values().stream().allMatch(ShareSession::isEnded);
    }

    /** Ends the sessions that have not closed in time. */
    public void endClose() {
        sessions.values()
                .forEach(session ->
                        session.end(ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT, "the consumer is closed", Outcome.UNKNOWN));
        sessions.clear();
    }
}
