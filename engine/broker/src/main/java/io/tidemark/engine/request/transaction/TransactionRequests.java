// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.transaction;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_COORDINATOR_NOT_AVAILABLE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;

import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.PartitionRef;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.RejectedRequestException;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.TopicAccess;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.NamedThreads;
import io.tidemark.engine.runtime.coordinator.TransactionHost;
import io.tidemark.engine.runtime.coordinator.TransactionTopic;
import io.tidemark.engine.transaction.Participants;
import io.tidemark.engine.transaction.TransactionBudget;
import io.tidemark.engine.transaction.TransactionRequest;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.security.FairShare;
import io.tidemark.v1.AbortTransactionRequest;
import io.tidemark.v1.AbortTransactionResponse;
import io.tidemark.v1.AddToTransactionRequest;
import io.tidemark.v1.AddToTransactionResponse;
import io.tidemark.v1.DescribeTransactionRequest;
import io.tidemark.v1.DescribeTransactionResponse;
import io.tidemark.v1.EndTransactionRequest;
import io.tidemark.v1.EndTransactionResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FindCoordinatorResponse;
import io.tidemark.v1.FindTransactionCoordinatorRequest;
import io.tidemark.v1.InitTransactionsRequest;
import io.tidemark.v1.InitTransactionsResponse;
import io.tidemark.v1.LeaderHint;
import io.tidemark.v1.ListTransactionsRequest;
import io.tidemark.v1.ListTransactionsResponse;
import io.tidemark.v1.ProducerEpoch;
import io.tidemark.v1.TopicPartitions;
import io.tidemark.v1.TransactionInfo;
import io.tidemark.v1.TransactionParticipant;
import io.tidemark.v1.TransactionResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Operations on transactions. Thread-safe and non-blocking. A request that is malformed, or whose caller lacks the
 * permission on the transactional id or the cluster, throws {@code RejectedRequestException}. Every other error is
 * returned in the response.
 */
public final class TransactionRequests {
    /** Most characters of a transactional id. */
    public static final int ID_MAX_CHARS = ControlLimits.TRANSACTIONAL_ID_MAX_CHARS;

    private static final int LISTINGS_MAX = 256;

    /** A listing keeps its filter while it waits, even if its caller has left. So many producer ids count as one more listing. */
    private static final int IDS_PER_LISTING = 512;

    private static final String LIMIT = "memory for transactional ids";
    private static final String PENDING = "pending transaction requests";

    private final TransactionHost host;
    private final Supplier<ClusterImage> image;
    private final Authorizer authorizer;
    private final TopicAccess topics;
    private final TransactionViews views;

    private final Semaphore listingPermits = new Semaphore(LISTINGS_MAX);

    /** A listing visits every id and needs no permission, so it must not use the coordinators' thread. This one ends when idle. */
    private final Executor listings = new ThreadPoolExecutor(
            0, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new NamedThreads("tidemark-transaction-list"));

    /** Creates the operations on one broker's coordinators. */
    public TransactionRequests(TransactionHost host, Supplier<ClusterImage> image, Clock clock, Authorizer authorizer) {
        this.host = host;
        this.image = image;
        this.authorizer = authorizer;
        this.topics = new TopicAccess(image, authorizer);
        this.views = new TransactionViews(image, authorizer, clock);
    }

    /** Finds the coordinator of a transactional id. The first call creates the state topic. */
    public FindCoordinatorResponse findCoordinator(RequestContext context, FindTransactionCoordinatorRequest request) {
        admit(context, Permission.TRANSACTIONAL_ID_DESCRIBE, request.getTransactionalId());
        LeaderHint coordinator = coordinatorOf(context, request.getTransactionalId());
        FindCoordinatorResponse.Builder response =
                FindCoordinatorResponse.newBuilder().setCoordinator(coordinator);
        if (host.hasWithdrawnFrom(TransactionTopic.partitionOf(image.get(), request.getTransactionalId()))) {
            // With this error, a client asks another node.
            response.setError(ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE)
                    .setErrorMessage(
                            "this broker is cut off from the cluster and does not know the coordinator; ask another");
        } else if (coordinator.getLeaderId() < 0) {
            host.createTopic();
            response.setError(ERROR_CODE_COORDINATOR_NOT_AVAILABLE)
                    .setErrorMessage("the transactional id has no coordinator yet; retry");
        } else if (!context.network().isEmpty() && coordinator.getPort() == 0) {
            response.setError(ERROR_CODE_COORDINATOR_NOT_AVAILABLE)
                    .setErrorMessage("broker " + coordinator.getLeaderId()
                            + " coordinates the transactional id, and does not advertise the listener "
                            + context.network());
        }
        return response.build();
    }

    /** Starts a producer, in either protocol version. */
    public CompletionStage<InitTransactionsResponse> init(RequestContext context, InitTransactionsRequest request) {
        String id = request.getTransactionalId();
        admit(context, Permission.TRANSACTIONAL_ID_WRITE, id);
        String user = authorizer.shareOf(context);
        ProducerEpoch producer = request.hasProducer() ? request.getProducer() : null;
        return submit(context, new TransactionRequest.Init(id, request.getTransactionTimeoutMs(), producer, user))
                .thenApply(result -> audited(context, id, producer, result))
                .thenApply(result -> InitTransactionsResponse.newBuilder()
                        .setError(result.getError())
                        .setErrorMessage(result.getErrorMessage())
                        .setCoordinator(coordinatorOf(context, id))
                        .setProducer(result.getProducer())
                        .build());
    }

    /** A producer gets its id when it starts, and a new one when its epochs are used up. */
    private TransactionResult audited(
            RequestContext context, String id, @Nullable ProducerEpoch held, TransactionResult result) {
        long producerId = result.getProducer().getProducerId();
        if (result.getError() == ERROR_CODE_UNSPECIFIED
                && result.hasProducer()
                && (held == null || held.getProducerId() != producerId)) {
            authorizer.audit().producerIdGranted(context, producerId, id);
        }
        return result;
    }

    /** Adds partitions or a group under the rules of protocol version 1. {@code context.peer()} is the connection. */
    public CompletionStage<AddToTransactionResponse> add(RequestContext context, AddToTransactionRequest request) {
        admit(context, Permission.TRANSACTIONAL_ID_WRITE, request.getTransactionalId());
        ControlLimits.check(
                request.getPartitionsList().stream()
                        .mapToLong(TopicPartitions::getPartitionsCount)
                        .sum(),
                ControlLimits.ENTRIES_MAX,
                "partitions");
        List<TransactionParticipant> participants = new ArrayList<>();
        AddToTransactionResponse.Builder response = resolve(context, request.getPartitionsList(), participants);
        if (request.hasGroupId()) {
            Refusal denied = authorizer.check(context, Permission.GROUP_READ, request.getGroupId());
            if (denied != null) {
                response.clear().setError(denied.error()).setErrorMessage(denied.message());
            } else {
                ControlLimits.check(
                        request.getGroupId().length(), ControlLimits.NAME_MAX_CHARS, "characters in group_id");
                participants.add(Participants.ofGroup(request.getGroupId()));
            }
        }
        if (response.getError() != ERROR_CODE_UNSPECIFIED) {
            return CompletableFuture.completedFuture(response.build());
        }
        return submit(
                        context,
                        new TransactionRequest.Add(
                                request.getTransactionalId(), request.getProducer(), participants, context.peer()))
                .thenApply(result -> AddToTransactionResponse.newBuilder()
                        .setError(result.getError())
                        .setErrorMessage(result.getErrorMessage())
                        .build());
    }

    private AddToTransactionResponse.Builder resolve(
            RequestContext context, List<TopicPartitions> wanted, List<TransactionParticipant> found) {
        AddToTransactionResponse.Builder response = AddToTransactionResponse.newBuilder();
        for (TopicPartitions topic : wanted) {
            for (int partition : topic.getPartitionsList()) {
                TopicAccess.Resolved target = topics.resolve(
                        context,
                        Permission.TOPIC_WRITE,
                        new PartitionRef(topic.getTopic(), topic.getTopicId(), partition));
                PartitionKey key = target.key();
                response.addPartitionErrors(target.error());
                if (key == null) {
                    response.setError(target.error()).setErrorMessage(target.message());
                } else {
                    found.add(Participants.of(key));
                }
            }
        }
        return response;
    }

    /** Commits or aborts under the rules of protocol version 2, which raise the epoch. */
    public CompletionStage<EndTransactionResponse> end(RequestContext context, EndTransactionRequest request) {
        return end(context, request, null, false);
    }

    /** The same. Without {@code checksConnection} the request never has to be repeated, and may be a delayed one. */
    public CompletionStage<EndTransactionResponse> endKeepingEpoch(
            RequestContext context, EndTransactionRequest request, boolean checksConnection) {
        return end(context, request, context.peer(), checksConnection);
    }

    private CompletionStage<EndTransactionResponse> end(
            RequestContext context,
            EndTransactionRequest request,
            @Nullable String connection,
            boolean checksConnection) {
        String id = request.getTransactionalId();
        admit(context, Permission.TRANSACTIONAL_ID_WRITE, id);
        return submit(
                        context,
                        new TransactionRequest.End(
                                id, request.getProducer(), request.getCommit(), connection, checksConnection))
                .thenApply(result -> audited(context, id, request.getProducer(), result))
                .thenApply(result -> EndTransactionResponse.newBuilder()
                        .setError(result.getError())
                        .setErrorMessage(result.getErrorMessage())
                        .setCoordinator(coordinatorOf(context, id))
                        .setProducer(result.getProducer())
                        .build());
    }

    /**
     * The result of {@link #find}.
     *
     * @param transactions in order of their ids; none with an error. The iteration does the work, and may visit every id.
     */
    public record Found(ErrorCode error, Iterable<TransactionInfo> transactions) {}

    /** Lists the ids that this broker coordinates and the caller may describe. */
    public CompletionStage<ListTransactionsResponse> list(RequestContext context, ListTransactionsRequest request) {
        TopicAccess.requireUnmoved(context, image.get(), Stream.empty());
        ControlLimits.check(
                (long) request.getProducerIdsCount() + request.getStatesCount(), ControlLimits.ENTRIES_MAX, "filters");
        return readAll(request, read -> views.listing(context, request, read));
    }

    /** Like {@link #list} without pages, for an adapter that limits the sizes of its own request and response. */
    public CompletionStage<Found> find(RequestContext context, ListTransactionsRequest request) {
        return readAll(request, read -> new Found(read.result().getError(), views.matching(context, request, read)));
    }

    private <T> CompletionStage<T> readAll(ListTransactionsRequest request, Function<TransactionHost.Read, T> view) {
        int permits = Math.min(LISTINGS_MAX / 2, 1 + request.getProducerIdsCount() / IDS_PER_LISTING);
        if (!listingPermits.tryAcquire(permits)) {
            return CompletableFuture.completedFuture(
                    view.apply(new TransactionHost.Read(TransactionHost.TOO_MANY_PENDING, List.of())));
        }
        return host.readAll()
                .thenApplyAsync(view, listings)
                .whenComplete((response, failure) -> listingPermits.release(permits));
    }

    /** Describes an id, without the topics and groups that the caller may not describe. */
    public CompletionStage<DescribeTransactionResponse> describe(
            RequestContext context, DescribeTransactionRequest request) {
        String id = request.getTransactionalId();
        admit(context, Permission.TRANSACTIONAL_ID_DESCRIBE, id);
        TopicAccess.requireUnmoved(context, image.get(), Stream.empty());
        return host.read(id).thenApply(read -> views.description(context, id, read)
                .setCoordinator(coordinatorOf(context, id))
                .build());
    }

    /** Aborts an open transaction through its coordinator, wherever that is. Needs the permission to alter the cluster. */
    public CompletionStage<AbortTransactionResponse> abort(RequestContext context, AbortTransactionRequest request) {
        authorizer.require(context, Permission.CLUSTER_ALTER, Authorizer.CLUSTER);
        TopicAccess.requireUnmoved(context, image.get(), Stream.empty());
        if (!request.getTransactionalId().isEmpty() || !request.hasProducer()) {
            checkId(request.getTransactionalId());
        }
        return authorizer
                .audit()
                .recording(context, request, host.calls().abort(request), TransactionResult::getError)
                .thenApply(result -> AbortTransactionResponse.newBuilder()
                        .setError(result.getError())
                        .setErrorMessage(result.getErrorMessage())
                        .build());
    }

    /** Throws {@link RejectedRequestException} unless the text can be a transactional id. */
    public static void checkId(String transactionalId) {
        if (transactionalId.isEmpty() || transactionalId.length() > ID_MAX_CHARS) {
            throw RejectedRequestException.invalid(
                    "INVALID_ID", "transactional_id must have 1 to " + ID_MAX_CHARS + " characters");
        }
    }

    private void admit(RequestContext context, Permission permission, String transactionalId) {
        authorizer.require(context, permission, transactionalId);
        checkId(transactionalId);
    }

    private CompletionStage<TransactionResult> submit(RequestContext context, TransactionRequest request) {
        CompletableFuture<TransactionResult> result = new CompletableFuture<>();
        String user = authorizer.shareOf(context);
        host.request(user, request, answer -> {
            boolean isFull = answer.equals(TransactionBudget.FULL);
            if (!user.equals(FairShare.EXEMPT) && (isFull || answer.equals(TransactionHost.TOO_MANY_PENDING))) {
                authorizer.refusals().add(isFull ? LIMIT : PENDING, user);
            }
            result.complete(answer);
        });
        return result;
    }

    private LeaderHint coordinatorOf(RequestContext context, String transactionalId) {
        PartitionKey key = TransactionTopic.partitionOf(image.get(), transactionalId);
        return key == null || host.hasWithdrawnFrom(key)
                ? LeaderHint.newBuilder().setLeaderId(-1).build()
                : topics.seenBy(context).leaderOf(key);
    }
}
