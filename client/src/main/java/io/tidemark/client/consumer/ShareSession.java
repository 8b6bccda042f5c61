// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.metadata.CallFault;
import io.tidemark.client.metadata.ClusterMetadata;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.Lane;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.metadata.UnaryCall;
import io.tidemark.v1.AcquiredRecords;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ShareAcknowledgeType;
import io.tidemark.v1.ShareFetchRequest;
import io.tidemark.v1.ShareFetchResponse;
import io.tidemark.v1.ShareFetchedPartition;
import io.tidemark.v1.ShareServiceGrpc;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A share consumer's session with one broker: a stream with at most one request in flight. The broker releases the session's records
 * when it ends, so an instance is never reopened. It belongs to the consumer's thread.
 */
final class ShareSession {
    private static final int CLOSING = -1;

    /** A response that is this much later than its long poll may come from a broker that has lost its partitions. */
    private static final int LATE_MS = 1_000;

    private final NodeAddress node;
    private final Owner owner;
    private final Deque<ShareRecord> ready = new ArrayDeque<>();
    private ShareVerdicts unsent = new ShareVerdicts();
    private Set<Partition> fetched = Set.of();
    private @Nullable ManagedChannel channel;
    private @Nullable FetchStream<ShareFetchRequest, ShareFetchResponse> stream;
    private @Nullable Exchange exchange;
    private int epoch;
    private boolean isEnded;

    record Partition(ByteString topicId, TopicPartition name) {}

    private record Arrival(ShareFetchResponse response, long timeMs) {}

    private record Exchange(CompletableFuture<Arrival> answer, ShareVerdicts verdicts, long dueMs) {}

    /** What the sessions of a consumer share. {@code template} is a fetch without partitions and epoch. */
    record Owner(
            ShareFetchRequest template,
            int requestTimeoutMs,
            Connections connections,
            ClusterMetadata metadata,
            Runnable wake,
            ShareFailures failures) {}

    ShareSession(NodeAddress node, Owner owner) {
        this.node = node;
        this.owner = owner;
    }

    /** Whether retrying cannot overcome an error. */
    static boolean isPermanent(ErrorCode error) {
        return CallFault.isAccessFailure(error)
                || error == ErrorCode.ERROR_CODE_INVALID_REQUEST
                || error == ErrorCode.ERROR_CODE_GROUP_NOT_FOUND
                || error == ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL;
    }

    boolean belongsTo(Owner consumer) {
        return owner.failures().equals(consumer.failures());
    }

    boolean isEnded() {
        return isEnded;
    }

    boolean isBusy() {
        return exchange != null;
    }

    /** Whether a verdict has no outcome yet. */
    boolean hasVerdicts() {
        return !unsent.isEmpty() || (exchange != null && !exchange.verdicts().isEmpty());
    }

    /** Moves acquired records to a poll's result, without those whose lock has expired while they waited here. */
    void drainTo(List<ShareRecord> records, int limit, long nowMs) {
        while (records.size() < limit && !ready.isEmpty()) {
            ShareRecord next = ready.remove();
            if (next.lockedUntilMs > nowMs) {
                records.add(next);
            }
        }
    }

    void acknowledge(ShareRecord record, ShareAcknowledgeType type) {
        if (isEnded) {
            owner.failures()
                    .onLost(
                            List.of(record),
                            ErrorCode.ERROR_CODE_SHARE_SESSION_NOT_FOUND,
                            "the session with " + node + " has ended",
                            Outcome.NOT_WRITTEN);
        } else {
            unsent.add(record.partition, record.record().offset(), type, record);
        }
    }

    /** Sends the unsent verdicts, and fetches these partitions if there are any. Does nothing while a request is in flight. */
    void send(Set<Partition> wanted, long nowMs) {
        if (exchange != null || isEnded) {
            return;
        }
        dropExpired(nowMs);
        // A fetch would add the partitions of its verdicts to the session.
        if (!wanted.isEmpty() && wanted.containsAll(unsent.partitions())) {
            ShareFetchRequest.Builder request = owner.template().toBuilder();
            fetched.stream()
                    .filter(partition -> !wanted.contains(partition))
                    .forEach(partition -> request.addForgottenBuilder()
                            .setTopicId(partition.topicId())
                            .addPartitions(partition.name().partition()));
            fetched = wanted;
            start(request, wanted, epoch, nowMs);
        } else if (!unsent.isEmpty()) {
            start(onlyAcknowledge(), unsent.partitions(), epoch, nowMs);
        }
    }

    /** Sends the unsent verdicts in the session's last request. Ends a session at once whose fetch holds up nothing. */
    void sendClose(long nowMs) {
        if (stream == null || (exchange != null && !hasVerdicts())) {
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

    private void start(ShareFetchRequest.Builder request, Set<Partition> partitions, int requestEpoch, long nowMs) {
        partitions.forEach(partition -> request.addPartitions(unsent.toWire(partition)));
        request.setSessionEpoch(requestEpoch);
        CompletableFuture<ShareFetchResponse> answer = new CompletableFuture<>();
        CompletableFuture<Arrival> arrival =
                answer.thenApply(response -> new Arrival(response, MonotonicClock.nowMs()));
        UnaryCall.whenDone(arrival, (value, failure) -> owner.wake().run());
        if (stream == null) {
            channel = owner.connections().channel(node, Lane.FETCH);
            stream = FetchStream.open(channel, ShareServiceGrpc.getShareFetchMethod(), request.build(), answer);
        } else if (!stream.send(request.build(), answer)) {
            end(
                    ErrorCode.ERROR_CODE_SHARE_SESSION_NOT_FOUND,
                    "the session with " + node + " has ended",
                    Outcome.NOT_WRITTEN);
            return;
        }
        exchange = new Exchange(arrival, unsent, nowMs + request.getMaxWaitMs());
        unsent = new ShareVerdicts();
        epoch = requestEpoch == CLOSING ? CLOSING : requestEpoch == Integer.MAX_VALUE ? 1 : requestEpoch + 1;
    }

    /** Handles the response if it has arrived or is overdue. Returns false if the next fetch should wait, because this one failed. */
    boolean receive(long nowMs) {
        Exchange current = exchange;
        boolean isFine = true;
        if (current != null && current.answer().isDone()) {
            try {
                isFine = onResponse(current.answer().join(), current.verdicts());
            } catch (CompletionException failed) {
                onFault(CallFault.of(failed));
            }
        } else if (current != null && nowMs - current.dueMs() > owner.requestTimeoutMs()) {
            end(ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT, node + " did not respond in time", Outcome.UNKNOWN);
        } else if (current != null && nowMs - current.dueMs() > LATE_MS) {
            refreshLeaders();
        }
        if (exchange == null && stream != null && stream.isClosed()) {
            end(
                    ErrorCode.ERROR_CODE_SHARE_SESSION_NOT_FOUND,
                    "the session with " + node + " has ended",
                    Outcome.NOT_WRITTEN);
        }
        return isFine && !isEnded;
    }

    private void onFault(CallFault fault) {
        if (fault.isConnectionFault() && channel != null) {
            owner.connections().drop(node, Lane.FETCH, channel);
        }
        if (!fault.isRetriable()) {
            owner.failures().onRefused(fault.code(), fault.at(node).message());
        }
        end(fault.code(), fault.at(node).message(), Outcome.UNKNOWN);
    }

    private boolean onResponse(Arrival arrival, ShareVerdicts verdicts) {
        ShareFetchResponse response = arrival.response();
        if (response.getError() != ErrorCode.ERROR_CODE_UNSPECIFIED) {
            owner.failures().onFetchFailed(response.getError(), response.getErrorMessage());
            end(response.getError(), response.getErrorMessage(), Outcome.NOT_WRITTEN);
            return false;
        }
        exchange = null;
        Map<List<Object>, Partition> known = new HashMap<>();
        Stream.concat(fetched.stream(), verdicts.partitions().stream())
                .forEach(each -> known.put(List.of(each.topicId(), each.name().partition()), each));
        Set<Partition> unanswered = new HashSet<>(verdicts.partitions());
        long lockedUntilMs = arrival.timeMs() + response.getLockDurationMs();
        boolean isFine = true;
        for (ShareFetchedPartition result : response.getPartitionsList()) {
            Partition partition = known.get(List.of(result.getTopicId(), result.getPartition()));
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
        return isFine || !ready.isEmpty();
    }

    private void onAcknowledged(
            Partition partition, ShareFetchedPartition result, ShareVerdicts verdicts, long lockedUntilMs) {
        ErrorCode error = result.getAcknowledgeError();
        if (error == ErrorCode.ERROR_CODE_UNSPECIFIED) {
            verdicts.onRenewed(partition, lockedUntilMs);
        } else {
            boolean isRefused = error == ErrorCode.ERROR_CODE_INVALID_RECORD_STATE || isPermanent(error);
            owner.failures()
                    .onLost(
                            verdicts.records(partition),
                            error,
                            result.getAcknowledgeErrorMessage(),
                            isRefused ? Outcome.NOT_WRITTEN : Outcome.UNKNOWN);
        }
    }

    private boolean onFetched(Partition partition, ShareFetchedPartition result, long lockedUntilMs) {
        if (result.hasCurrentLeader()) {
            owner.metadata().onHint(partition.name(), result.getCurrentLeader());
        }
        if (result.getError() != ErrorCode.ERROR_CODE_UNSPECIFIED) {
            owner.metadata().requestUpdate(partition.name().topic());
            owner.failures().onFetchFailed(result.getError(), partition.name() + ": " + result.getErrorMessage());
            return false;
        }
        Iterator<AcquiredRecords> ranges = result.getAcquiredList().iterator();
        long offset = 0;
        long endOffset = 0;
        try {
            RecordChunk chunk = null;
            ConsumerRecord next = null;
            while (ranges.hasNext()) {
                AcquiredRecords range = ranges.next();
                offset = range.getFirstOffset();
                endOffset = range.getEndOffset();
                chunk = chunk != null
                        ? chunk
                        : RecordChunk.of(
                                partition.name(), List.of(result.getBatches().asReadOnlyByteBuffer()));
                for (; offset < endOffset; offset++) {
                    next = chunk == null || (next != null && next.offset() >= offset) ? next : chunk.next(offset);
                    if (next != null && next.offset() == offset) {
                        ready.add(new ShareRecord(next, range.getDeliveryCount(), this, partition, lockedUntilMs));
                    } else {
                        unsent.add(partition, offset, ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_GAP, null);
                    }
                }
            }
            return true;
        } catch (TidemarkException corrupt) {
            release(partition, offset, endOffset);
            ranges.forEachRemaining(range -> release(partition, range.getFirstOffset(), range.getEndOffset()));
            owner.failures()
                    .onRefused(
                            corrupt.code(),
                            "a batch of " + partition.name() + " at or after offset " + offset
                                    + " is corrupt; its records are released");
            return false;
        }
    }

    private void release(Partition partition, long firstOffset, long endOffset) {
        for (long offset = firstOffset; offset < endOffset; offset++) {
            unsent.add(partition, offset, ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_RELEASE, null);
        }
    }

    private void refreshLeaders() {
        fetched.forEach(
                partition -> owner.metadata().requestUpdate(partition.name().topic()));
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
        ready.clear();
        if (stream != null) {
            stream.close();
        }
        refreshLeaders();
    }
}
