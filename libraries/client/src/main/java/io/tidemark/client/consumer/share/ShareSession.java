// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer.share;

import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.metadata.CallFault;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.metadata.UnaryCall;
import io.tidemark.v1.AcquiredRecords;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ShareAcknowledgeType;
import io.tidemark.v1.ShareFetchRequest;
import io.tidemark.v1.ShareFetchResponse;
import io.tidemark.v1.ShareFetchedPartition;
import io.tidemark.wire.ErrorMessages;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A share consumer's session with one broker: a stream with at most one request in flight. The broker releases the session's records
 * when it ends, so an instance is never reopened. Not thread-safe.
 */
final class ShareSession<R> {
    private static final int CLOSING = -1;

    /** A response that is this much later than its long poll may come from a broker that has lost its partitions. */
    private static final int LATE_MS = 1_000;

    /** Enough for another member's read of the partition to end. */
    private static final int ACQUIRE_WAIT_MS = 10;

    /** Enough to load the group's state. The other leaders may be waiting for this one's turn. */
    private static final int OPENING_WAIT_MS = 250;

    private static final CallFault OLDER_BROKER = new CallFault(
            ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL,
            "is older than release 0.5.0, which this share consumer needs; upgrade the cluster, or use the client of its release",
            false,
            false);

    /** The leader with the lowest value has waited longest. */
    long turn;

    private final NodeAddress node;
    private final Owner<R> owner;
    private final ShareTransport.Stream stream;

    /** The acquired records that no poll has returned; at most those of one response. */
    private final Deque<ShareDelivery<R>> ready = new ArrayDeque<>();

    private ShareVerdicts unsent = new ShareVerdicts();
    private Set<AssignedPartition> fetched = Set.of();
    private @Nullable Exchange exchange;
    private int epoch;
    private boolean isEnded;
    private boolean hasResponded;

    /** Whether the broker has reported records to acquire. */
    private boolean hasRecords;

    private long keepReadyUntilMs;

    /** What a response means for the pause before the next fetch. */
    enum Progress {
        NONE,
        SUCCEEDED,
        FAILED
    }

    private record Arrival(ShareFetchResponse response, long timeMs) {}

    private record Exchange(
            ShareFetchRequest request, CompletableFuture<Arrival> answer, ShareVerdicts verdicts, long sentMs) {
        boolean acquires() {
            return request.getMaxRecords() > 0;
        }

        long overdueMs(long nowMs) {
            return nowMs - sentMs - request.getMaxWaitMs();
        }
    }

    /** What the sessions of a consumer share. {@code template} is a fetch without partitions and epoch. */
    record Owner<R>(
            ShareFetchRequest template, int requestTimeoutMs, ShareTransport<R> transport, ShareFailures failures) {}

    ShareSession(NodeAddress node, Owner<R> owner, long turn) {
        this.node = node;
        this.owner = owner;
        this.turn = turn;
        this.stream = owner.transport().streamTo(node);
    }

    boolean belongsTo(Owner<?> consumer) {
        return owner.failures().equals(consumer.failures());
    }

    boolean isEnded() {
        return isEnded;
    }

    boolean hasResponded() {
        return hasResponded;
    }

    boolean isLate(long nowMs) {
        return exchange != null && exchange.overdueMs(nowMs) > LATE_MS;
    }

    boolean isAcquiring() {
        return exchange != null && exchange.acquires();
    }

    boolean mayHaveRecords() {
        return hasRecords;
    }

    /** Whether a verdict has no outcome yet. */
    boolean hasVerdicts() {
        return !unsent.isEmpty() || (exchange != null && !exchange.verdicts().isEmpty());
    }

    /** Whether the broker may have locked records for this session that the application has not seen. */
    boolean hasUnseen() {
        return isAcquiring() || !ready.isEmpty() || unsent.hasUnseen();
    }

    /** Moves acquired records to a poll's result. */
    void drainTo(List<ShareDelivery<R>> records, int limit) {
        while (records.size() < limit && !ready.isEmpty()) {
            records.add(ready.remove());
        }
    }

    /** Gives up the acquired records that no poll will return, or that have used a quarter of their lock's duration. */
    void giveBackUnseen(Predicate<String> isWanted, long nowMs) {
        List<ShareDelivery<R>> counted = new ArrayList<>();
        for (Iterator<ShareDelivery<R>> records = ready.iterator(); records.hasNext(); ) {
            ShareDelivery<R> record = records.next();
            boolean isExpired = record.lockedUntilMs <= nowMs;
            if (isExpired || !isWanted.test(record.partition.name().topic()) || hasWaitedTooLong(nowMs)) {
                records.remove();
                if (isExpired) {
                    counted.add(record);
                } else {
                    unsent.add(
                            record.partition,
                            record.offset(),
                            ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_UNSEEN,
                            null);
                }
            }
        }
        owner.failures().onUnseenLost(counted, "their locks have expired");
    }

    private boolean hasWaitedTooLong(long nowMs) {
        return nowMs >= keepReadyUntilMs;
    }

    void acknowledge(ShareDelivery<R> record, ShareAcknowledgeType type) {
        if (isEnded) {
            owner.failures()
                    .onLost(
                            List.of(record),
                            ErrorCode.ERROR_CODE_SHARE_SESSION_NOT_FOUND,
                            "the session with " + node + " has ended",
                            Outcome.NOT_WRITTEN);
        } else {
            unsent.add(record.partition, record.offset(), type, record);
        }
    }

    /** Locks the records that these partitions have now. Like the other requests, it is not sent while one is in flight. */
    void acquire(Set<AssignedPartition> wanted, long nowMs) {
        ShareFetchRequest.Builder request = owner.template().toBuilder();
        send(request.setMaxWaitMs(Math.min(request.getMaxWaitMs(), ACQUIRE_WAIT_MS)), wanted, nowMs);
    }

    /** Asks the broker to respond once these partitions have records, without locking any. */
    void watch(Set<AssignedPartition> wanted, long nowMs) {
        ShareFetchRequest.Builder request =
                owner.template().toBuilder().setOnlyWait(true).clearMaxRecords();
        if (!hasResponded) {
            request.setMaxWaitMs(Math.min(request.getMaxWaitMs(), OPENING_WAIT_MS));
        }
        send(request, wanted, nowMs);
    }

    void sendVerdicts(long nowMs) {
        send(onlyAcknowledge(), Set.of(), nowMs);
    }

    /** Sends the verdicts only if unseen records are among them. */
    void sendUnseen(long nowMs) {
        if (unsent.hasUnseen()) {
            sendVerdicts(nowMs);
        }
    }

    private void send(ShareFetchRequest.Builder fetch, Set<AssignedPartition> wanted, long nowMs) {
        if (exchange != null || isEnded) {
            return;
        }
        dropExpired(nowMs);
        // A fetch would add the partitions of its verdicts to the session.
        if (!wanted.isEmpty() && wanted.containsAll(unsent.partitions())) {
            fetched.stream()
                    .filter(partition -> !wanted.contains(partition))
                    .forEach(partition -> fetch.addForgottenBuilder()
                            .setTopicId(partition.topicId())
                            .addPartitions(partition.name().partition()));
            fetched = wanted;
            start(fetch, wanted, epoch, nowMs);
        } else if (!unsent.isEmpty()) {
            start(onlyAcknowledge(), unsent.partitions(), epoch, nowMs);
        }
    }

    /** Sends the unsent verdicts in the session's last request. Ends a session at once that only waits for records. */
    void sendClose(long nowMs) {
        if (epoch == 0 || (exchange != null && exchange.request().getOnlyWait() && !hasVerdicts())) {
            end(ErrorCode.ERROR_CODE_SHARE_SESSION_NOT_FOUND, "the consumer is closed", Outcome.UNKNOWN);
        } else if (exchange == null && !isEnded) {
            dropExpired(nowMs);
            start(onlyAcknowledge(), unsent.partitions(), CLOSING, nowMs);
        }
    }

    private ShareFetchRequest.Builder onlyAcknowledge() {
        return owner.template().toBuilder()
                .setOnlyAcknowledge(true)
                .clearMaxWaitMs()
                .clearMaxRecords();
    }

    private void dropExpired(long nowMs) {
        owner.failures()
                .onLost(
                        unsent.removeExpired(nowMs),
                        ErrorCode.ERROR_CODE_INVALID_RECORD_STATE,
                        "its lock has expired",
                        Outcome.NOT_WRITTEN);
    }

    private void start(
            ShareFetchRequest.Builder builder, Set<AssignedPartition> partitions, int requestEpoch, long nowMs) {
        partitions.forEach(partition -> builder.addPartitions(unsent.toWire(partition)));
        ShareFetchRequest request = builder.setSessionEpoch(requestEpoch).build();
        CompletableFuture<ShareFetchResponse> answer = new CompletableFuture<>();
        CompletableFuture<Arrival> arrival = answer.thenApply(
                response -> new Arrival(response, owner.transport().nowMs()));
        UnaryCall.whenDone(arrival, (value, failure) -> owner.transport().onOutcome());
        if (!stream.send(request, answer)) {
            end(
                    ErrorCode.ERROR_CODE_SHARE_SESSION_NOT_FOUND,
                    "the session with " + node + " has ended",
                    Outcome.NOT_WRITTEN);
            return;
        }
        exchange = new Exchange(request, arrival, unsent, nowMs);
        unsent = new ShareVerdicts();
        epoch = requestEpoch == CLOSING ? CLOSING : requestEpoch == Integer.MAX_VALUE ? 1 : requestEpoch + 1;
    }

    /** Handles the response if it has arrived or is overdue. */
    Progress receive(long nowMs) {
        Exchange current = exchange;
        Progress progress = Progress.NONE;
        if (current != null && current.answer().isDone()) {
            try {
                progress = onResponse(current.answer().join(), current);
            } catch (CompletionException failed) {
                onFault(CallFault.of(failed));
            }
        } else if (current != null && current.overdueMs(nowMs) > owner.requestTimeoutMs()) {
            end(ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT, node + " did not respond in time", Outcome.UNKNOWN);
        } else if (isLate(nowMs)) {
            refreshLeaders();
        }
        if (exchange == null && stream.isClosed()) {
            end(
                    ErrorCode.ERROR_CODE_SHARE_SESSION_NOT_FOUND,
                    "the session with " + node + " has ended",
                    Outcome.NOT_WRITTEN);
        }
        return isEnded ? Progress.FAILED : progress;
    }

    private void onFault(CallFault fault) {
        if (fault.isConnectionFault()) {
            stream.dropConnection();
        }
        if (!fault.isRetriable()) {
            owner.failures().onRefused(fault.code(), fault.at(node).message());
        }
        end(fault.code(), fault.at(node).message(), Outcome.UNKNOWN);
    }

    private Progress onResponse(Arrival arrival, Exchange ended) {
        ShareVerdicts verdicts = ended.verdicts();
        ShareFetchResponse response = arrival.response();
        if (response.getError() != ErrorCode.ERROR_CODE_UNSPECIFIED) {
            owner.failures().onFetchFailed(response.getError(), response.getErrorMessage());
            end(response.getError(), response.getErrorMessage(), Outcome.NOT_WRITTEN);
            return Progress.FAILED;
        }
        if (!response.getSupportsUnseen()) {
            onFault(OLDER_BROKER);
            return Progress.FAILED;
        }
        exchange = null;
        hasResponded = true;
        Map<List<Object>, AssignedPartition> known = new HashMap<>();
        Stream.concat(fetched.stream(), verdicts.partitions().stream())
                .forEach(each -> known.put(List.of(each.topicId(), each.name().partition()), each));
        Set<AssignedPartition> unanswered = new HashSet<>(verdicts.partitions());
        long lockedUntilMs = arrival.timeMs() + response.getLockDurationMs();
        boolean isFine = true;
        for (ShareFetchedPartition result : response.getPartitionsList()) {
            AssignedPartition partition = known.get(List.of(result.getTopicId(), result.getPartition()));
            if (partition != null) {
                unanswered.remove(partition);
                onAcknowledged(partition, result, verdicts, lockedUntilMs);
                isFine &= onFetched(partition, result, lockedUntilMs);
            }
        }
        unanswered.forEach(partition -> owner.failures()
                .onLost(
                        verdicts.records(partition),
                        ErrorCode.ERROR_CODE_UNKNOWN_SERVER_ERROR,
                        node + " reported no outcome",
                        Outcome.UNKNOWN));
        if (epoch == CLOSING) {
            end(ErrorCode.ERROR_CODE_SHARE_SESSION_NOT_FOUND, "the consumer is closed", Outcome.NOT_WRITTEN);
        }
        if (!ended.request().getOnlyAcknowledge()) {
            keepReadyUntilMs = arrival.timeMs() + response.getLockDurationMs() / 4;
            hasRecords = response.getHasRecords();
        }
        // A partition whose reads fail still has records.
        if (ended.request().getOnlyWait() && response.getHasRecords()) {
            return Progress.NONE;
        }
        return isFine || !ready.isEmpty() ? Progress.SUCCEEDED : Progress.FAILED;
    }

    private void onAcknowledged(
            AssignedPartition partition, ShareFetchedPartition result, ShareVerdicts verdicts, long lockedUntilMs) {
        ErrorCode error = result.getAcknowledgeError();
        if (error == ErrorCode.ERROR_CODE_UNSPECIFIED) {
            verdicts.onRenewed(partition, lockedUntilMs);
        } else {
            boolean isRefused = error == ErrorCode.ERROR_CODE_INVALID_RECORD_STATE || ShareFailures.isPermanent(error);
            owner.failures()
                    .onLost(
                            verdicts.records(partition),
                            error,
                            result.getAcknowledgeErrorMessage(),
                            isRefused ? Outcome.NOT_WRITTEN : Outcome.UNKNOWN);
        }
    }

    private boolean onFetched(AssignedPartition partition, ShareFetchedPartition result, long lockedUntilMs) {
        if (result.hasCurrentLeader()) {
            owner.transport().onLeader(partition.name(), result.getCurrentLeader());
        }
        if (result.getError() != ErrorCode.ERROR_CODE_UNSPECIFIED) {
            owner.transport().refreshLeaders(partition.name().topic());
            owner.failures()
                    .onFetchFailed(
                            result.getError(),
                            partition.name() + ": " + ErrorMessages.of(result.getError(), result.getErrorMessage()));
            return false;
        }
        Iterator<AcquiredRecords> ranges = result.getAcquiredList().iterator();
        long offset = 0;
        long endOffset = 0;
        try {
            LongFunction<@Nullable R> records = null;
            R next = null;
            while (ranges.hasNext()) {
                AcquiredRecords range = ranges.next();
                offset = range.getFirstOffset();
                endOffset = range.getEndOffset();
                records = records != null ? records : owner.transport().decode(partition.name(), result.getBatches());
                for (; offset < endOffset; offset++) {
                    next = next != null && owner.transport().offsetOf(next) >= offset ? next : records.apply(offset);
                    if (next != null && owner.transport().offsetOf(next) == offset) {
                        ready.add(new ShareDelivery<>(
                                next, offset, range.getDeliveryCount(), this, partition, lockedUntilMs));
                    } else {
                        unsent.add(partition, offset, ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_GAP, null);
                    }
                }
            }
            return true;
        } catch (TidemarkException corrupt) {
            // The application learns of this offset only, so only its delivery counts.
            unsent.add(partition, offset, ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_RELEASE, null);
            giveBack(partition, offset + 1, endOffset);
            ranges.forEachRemaining(range -> giveBack(partition, range.getFirstOffset(), range.getEndOffset()));
            owner.failures()
                    .onRefused(
                            corrupt.code(),
                            "a batch of " + partition.name() + " at or after offset " + offset
                                    + " is corrupt; its records are released");
            return false;
        }
    }

    private void giveBack(AssignedPartition partition, long firstOffset, long endOffset) {
        for (long offset = firstOffset; offset < endOffset; offset++) {
            unsent.add(partition, offset, ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_UNSEEN, null);
        }
    }

    private void refreshLeaders() {
        fetched.forEach(
                partition -> owner.transport().refreshLeaders(partition.name().topic()));
    }

    /** Ends the session, and fails its verdicts. {@code inFlight} is the outcome of those that were sent. */
    void end(ErrorCode error, String reason, Outcome inFlight) {
        if (isEnded) {
            return;
        }
        isEnded = true;
        Exchange current = exchange;
        exchange = null;
        if (current != null) {
            current.verdicts().partitions().forEach(each -> owner.failures()
                    .onLost(current.verdicts().records(each), error, reason, inFlight));
        }
        unsent.partitions()
                .forEach(each -> owner.failures().onLost(unsent.records(each), error, reason, Outcome.NOT_WRITTEN));
        unsent = new ShareVerdicts();
        owner.failures().onUnseenLost(List.copyOf(ready), reason);
        ready.clear();
        stream.close();
        refreshLeaders();
    }
}
