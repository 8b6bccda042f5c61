// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.share;

import io.tidemark.engine.group.share.ShareSettings;
import io.tidemark.engine.group.share.ShareTotals;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.WireIds;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.DeadLetterProblem;
import io.tidemark.v1.ShareFetchRequest;
import io.tidemark.v1.ShareFetchResponse;
import io.tidemark.v1.SharePartitionRequest;
import io.tidemark.v1.ShareStateCall;
import io.tidemark.v1.TopicPartitions;
import io.tidemark.v1.TransactionCall;
import io.tidemark.v1.TransactionResult;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Fetches and acknowledgements of share groups (KIP-932) in the partitions that this broker leads. Thread-safe and non-blocking. */
public final class ShareRequests {
    /** The longest {@code max_wait_ms}. */
    public static final int WAIT_MAX_MS = 60_000;

    private static final int REQUEST_BYTES = 4_096;
    private static final int PARTITION_BYTES = 512;
    private static final int ACKNOWLEDGEMENT_BYTES = 64;
    private static final FetchRequests.Fetch REFUSED = () -> {};
    private static final Refusal STOPPING = Refusal.overloaded("the node is shutting down");

    private final ShareParts parts;
    private final PeerCalls peers;
    private final HostedShares shares;
    private final ShareSessions sessions;
    private final DeadLetterSurvey survey;
    private final Set<ShareFetchCall> calls = new LinkedHashSet<>();

    /** Serves nothing until started. It takes ownership of the thread and shuts it down. */
    public ShareRequests(ShareParts parts) {
        this.parts = parts;
        this.peers = new PeerCalls(parts, this::resume);
        this.shares = new HostedShares(parts, peers);
        this.sessions = new ShareSessions(parts, shares);
        this.survey = new DeadLetterSurvey(parts, peers);
    }

    public void start() {
        parts.thread().start(() -> {
            shares.tick();
            long nowMs = parts.nowMs();
            List.copyOf(calls).forEach(call -> call.tick(nowMs));
            survey.tick(nowMs);
            // A share-partition polls its log and its leadership, until it closes for being idle.
            return shares.isEmpty() && calls.isEmpty() ? survey.nextTickMs() : nowMs;
        });
    }

    /** Responds to the waiting requests and stops the thread. What is not stored yet is delivered again by the next leader. */
    public void stop() throws InterruptedException {
        parts.thread().stop(() -> {
            shares.stop();
            List.copyOf(calls).forEach(ShareFetchCall::close);
        });
    }

    /** The limit on the members of one group. */
    public int maxMembers() {
        return parts.settings().maxMembers();
    }

    /** The configs in force for a group. */
    public ShareSettings settingsOf(String groupId) {
        return parts.settingsOf(groupId);
    }

    /** The listener must close the result when the client's connection ends. */
    public ShareConnection connect() {
        return new ShareConnection(closed -> parts.thread().execute(() -> sessions.onClosed(closed)));
    }

    /**
     * Serves one request of a share session. Every error is part of the response.
     *
     * @param out called once, on any thread and possibly before this returns; it must neither block nor throw
     * @return to be closed when the response has left the process, or the caller is gone
     */
    public FetchRequests.Fetch fetch(
            RequestContext context,
            ShareConnection connection,
            ShareFetchRequest request,
            Consumer<ShareFetchResponse> out) {
        MemoryPool.Lease lease = parts.path()
                .memory()
                .open()
                .lease(context.peer(), parts.path().authorizer().shareOf(context));
        Refusal refusal = check(context, request);
        if (refusal == null && !lease.tryHold(sizeBytes(request))) {
            parts.path().metrics().requestOverloaded();
            refusal = Refusal.overloaded("the node has no memory for more open requests; retry with back-off");
        }
        if (refusal != null) {
            out.accept(refused(refusal));
            return REFUSED;
        }
        ShareFetchCall call = new ShareFetchCall(parts, shares, context, request, out);
        if (!parts.executeFor(context, () -> begin(call, connection))) {
            out.accept(refused(STOPPING));
        }
        return () -> {
            lease.release();
            parts.thread().execute(() -> {
                calls.remove(call);
                call.close();
            });
        };
    }

    private void begin(ShareFetchCall call, ShareConnection connection) {
        calls.add(call);
        shares.follow();
        call.start(sessions, connection);
    }

    private @Nullable Refusal check(RequestContext context, ShareFetchRequest request) {
        Refusal denied = parts.path().authorizer().check(context, Permission.GROUP_READ, request.getGroupId());
        if (denied != null) {
            return denied;
        } else if (!isId(request.getGroupId()) || !isId(request.getMemberId())) {
            return Refusal.invalid(
                    "the group id and the member id must have 1 to " + ControlLimits.NAME_MAX_CHARS + " characters");
        } else if (request.getMaxWaitMs() < 0 || request.getMaxWaitMs() > WAIT_MAX_MS) {
            return Refusal.invalid("max_wait_ms must be 0 to " + WAIT_MAX_MS);
        } else if (request.getMaxBytes() < 0 || request.getMaxRecords() < 0) {
            return Refusal.invalid("max_bytes and max_records must not be negative");
        } else if (sizeBytes(request) > parts.path().memory().open().capacityBytes()) {
            return Refusal.invalid(
                    "the request has too many partitions or acknowledgements for this node's heap; split it");
        }
        return Stream.concat(
                                request.getPartitionsList().stream().map(SharePartitionRequest::getTopicId),
                                request.getForgottenList().stream().map(TopicPartitions::getTopicId))
                        .allMatch(id -> WireIds.fromWire(id) != null)
                ? null
                : Refusal.invalid("a topic id must have 16 bytes");
    }

    private static boolean isId(String id) {
        return !id.isEmpty() && id.length() <= ControlLimits.NAME_MAX_CHARS;
    }

    private static long sizeBytes(ShareFetchRequest request) {
        long bytes = REQUEST_BYTES + 3L * request.getSerializedSize();
        for (SharePartitionRequest partition : request.getPartitionsList()) {
            bytes += PARTITION_BYTES + (long) ACKNOWLEDGEMENT_BYTES * partition.getAcknowledgementsCount();
        }
        return bytes;
    }

    static ShareFetchResponse refused(Refusal refusal) {
        return ShareFetchResponse.newBuilder()
                .setError(refusal.error())
                .setErrorMessage(refusal.message())
                .build();
    }

    /** Whether {@link #serve} takes this call of another broker. */
    public static boolean serves(TransactionCall call) {
        return call.hasShareState() || call.hasDeadLetters() || call.hasShareStart() || call.hasShareResume();
    }

    /** Serves a call of another broker. The result comes once, on any thread. */
    public void serve(TransactionCall call, Consumer<TransactionResult> done) {
        peers.serve(call, done);
    }

    private void resume(ShareStateCall call) {
        UUID topicId = WireIds.fromWire(call.getTopicId());
        PartitionKey key = topicId == null ? null : new PartitionKey(topicId, call.getPartition());
        shares.follow();
        if (key != null && DeadLetterSurvey.isActive(parts.image(), key)) {
            shares.open(new ShareId(call.getGroupId(), key), call.getUser());
        }
    }

    /**
     * The lasting causes that keep dead letters waiting, in the selected groups.
     *
     * @param showsSource whether a problem may name a topic that a group reads
     */
    public CompletableFuture<List<DeadLetterProblem>> deadLetterProblems(
            Predicate<String> showsGroup, Predicate<String> showsSource) {
        return survey.problems(showsGroup, showsSource);
    }

    /** The counts of {@link ShareTotals#UNPROCESSED} in all groups, since the broker started. */
    public CompletableFuture<ShareTotals> unprocessed() {
        return CompletableFuture.supplyAsync(shares::unprocessed, parts.thread().executor());
    }

    /** The share-partitions that are loaded here. Throws {@code RejectedExecutionException} once the thread has stopped. */
    public CompletableFuture<List<ShareSample>> samples() {
        return CompletableFuture.supplyAsync(shares::samples, parts.thread().executor());
    }

    public int sessionCount() {
        return sessions.count();
    }
}
