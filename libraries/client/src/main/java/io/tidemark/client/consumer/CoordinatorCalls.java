// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.metadata.AnyNodeCalls;
import io.tidemark.client.metadata.CallFault;
import io.tidemark.client.metadata.ClusterMetadata;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.Lane;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.metadata.Pause;
import io.tidemark.client.metadata.UnaryCall;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FindCoordinatorRequest;
import io.tidemark.v1.FindCoordinatorResponse;
import io.tidemark.v1.FindTransactionCoordinatorRequest;
import io.tidemark.v1.GroupServiceGrpc;
import io.tidemark.v1.LeaderHint;
import io.tidemark.v1.TransactionServiceGrpc;
import io.tidemark.wire.ErrorMessages;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Calls to the coordinator of a group or a transactional id, wherever it is. Thread-safe. */
public final class CoordinatorCalls {
    private static final int ATTEMPT_TIMEOUT_MS = 10_000;
    private static final int PAUSE_MS = 25;

    private final String subject;
    private final AnyNodeCalls.Question<?, FindCoordinatorResponse> search;
    private final boolean isTransaction;
    private final AnyNodeCalls anyNode;
    private final Connections connections;
    private final ClusterMetadata metadata;
    private volatile @Nullable Coordinator coordinator;

    /** The value of {@link #clusterChanges} before the coordinator was looked up. */
    private volatile int foundAfterChanges;

    /** Calls to the coordinator of this group. */
    public CoordinatorCalls(String groupId, ClusterMetadata metadata, Connections connections) {
        this(
                "group " + groupId,
                GroupServiceGrpc.getFindCoordinatorMethod(),
                FindCoordinatorRequest.newBuilder().setGroupId(groupId).build(),
                false,
                metadata,
                connections);
    }

    private <Q> CoordinatorCalls(
            String subject,
            MethodDescriptor<Q, FindCoordinatorResponse> method,
            Q request,
            boolean isTransaction,
            ClusterMetadata metadata,
            Connections connections) {
        this.subject = subject;
        this.search = new AnyNodeCalls.Question<>(
                "find the coordinator of " + subject, method, request, FindCoordinatorResponse::getError);
        this.isTransaction = isTransaction;
        this.metadata = metadata;
        this.anyNode = new AnyNodeCalls(metadata, connections);
        this.connections = connections;
    }

    /** Calls to the coordinator of this transactional id. */
    public static CoordinatorCalls ofTransactionalId(String id, ClusterMetadata metadata, Connections connections) {
        return new CoordinatorCalls(
                "transactional id " + id,
                TransactionServiceGrpc.getFindTransactionCoordinatorMethod(),
                FindTransactionCoordinatorRequest.newBuilder()
                        .setTransactionalId(id)
                        .build(),
                true,
                metadata,
                connections);
    }

    /**
     * A request to the coordinator.
     *
     * @param what description for error messages
     * @param method the gRPC method
     * @param request builds each attempt's request from the coordinator's leader epoch
     * @param errorOf extracts a response's error code
     * @param hintOf extracts a response's coordinator hint
     */
    public record Question<Q, R>(
            String what,
            MethodDescriptor<Q, R> method,
            IntFunction<Q> request,
            Function<R, ErrorCode> errorOf,
            Function<R, LeaderHint> hintOf) {}

    private record Coordinator(NodeAddress node, int leaderEpoch) {
        static @Nullable Coordinator of(LeaderHint hint) {
            return hint.getPort() > 0
                    ? new Coordinator(new NodeAddress(hint.getHost(), hint.getPort()), hint.getLeaderEpoch())
                    : null;
        }
    }

    /** One attempt at the known coordinator, which is looked up first if necessary. */
    <Q, R> CompletableFuture<R> start(MethodDescriptor<Q, R> method, Q request, long timeoutMs) {
        return attempt(method, leaderEpoch -> request, timeoutMs);
    }

    private <Q, R> CompletableFuture<R> attempt(
            MethodDescriptor<Q, R> method, IntFunction<Q> requestTo, long timeoutMs) {
        Coordinator asked = find(timeoutMs);
        NodeAddress node = asked.node();
        Q request = requestTo.apply(asked.leaderEpoch());
        ManagedChannel channel = connections.channel(node, Lane.CONTROL);
        CompletableFuture<R> answer = UnaryCall.start(channel, method, request, timeoutMs);
        UnaryCall.whenDone(answer, (value, failure) -> {
            if (failure != null && !answer.isCancelled()) {
                coordinator = null;
                if (CallFault.of(failure).isConnectionFault()) {
                    connections.drop(node, Lane.CONTROL, channel);
                }
            }
        });
        return answer;
    }

    /** Handles a response from a node that is not the coordinator or is unavailable. Returns true if a retry may help. */
    boolean isPassing(ErrorCode error, LeaderHint hint) {
        switch (error) {
            case ERROR_CODE_NOT_COORDINATOR, ERROR_CODE_UNKNOWN_SERVER_ERROR -> {
                coordinator = Coordinator.of(hint);
                return true;
            }
            case ERROR_CODE_COORDINATOR_LOADING,
                    ERROR_CODE_CONCURRENT_TRANSACTIONS,
                    ERROR_CODE_COORDINATOR_NOT_AVAILABLE,
                    ERROR_CODE_REQUEST_TIMED_OUT,
                    ERROR_CODE_OVERLOADED -> {
                return true;
            }
            default -> {
                return false;
            }
        }
    }

    /**
     * Retries until success or a non-retriable error. The result is marked as a repetition if an earlier attempt may
     * have been applied.
     *
     * @throws TidemarkException on timeout, with {@link Outcome#UNKNOWN} if an attempt may have been applied
     */
    public <Q, R> AnyNodeCalls.Answer<R> ask(Question<Q, R> question, long timeoutMs) {
        long deadlineMs = MonotonicClock.nowMs() + timeoutMs;
        boolean isUnsure = false;
        String problem = "no coordinator is known";
        ErrorCode code = ErrorCode.ERROR_CODE_COORDINATOR_NOT_AVAILABLE;
        long leftMs = timeoutMs;
        while (leftMs > 0) {
            try {
                R answer = attempt(question.method(), question.request(), Math.min(leftMs, ATTEMPT_TIMEOUT_MS))
                        .get();
                code = question.errorOf().apply(answer);
                if (!isPassing(code, question.hintOf().apply(answer))) {
                    return new AnyNodeCalls.Answer<>(answer, isUnsure);
                }
                // Only a group coordinator promises that these two errors changed nothing.
                isUnsure |= isTransaction
                        || (code != ErrorCode.ERROR_CODE_COORDINATOR_LOADING
                                && code != ErrorCode.ERROR_CODE_COORDINATOR_NOT_AVAILABLE);
                problem = ErrorMessages.of(code);
            } catch (ExecutionException failed) {
                CallFault fault = CallFault.of(failed);
                if (!fault.isRetriable()) {
                    throw new TidemarkException(
                            fault.code(),
                            question.what() + ": " + fault.message(),
                            isUnsure ? Outcome.UNKNOWN : Outcome.NOT_WRITTEN);
                }
                isUnsure = true;
                code = fault.code();
                problem = fault.message();
            } catch (TidemarkException notFound) {
                code = notFound.code();
                problem = String.valueOf(notFound.getMessage());
                if (endsSearch(code)) {
                    throw new TidemarkException(code, problem, isUnsure ? Outcome.UNKNOWN : Outcome.NOT_WRITTEN);
                }
            } catch (InterruptedException interrupted) {
                throw new Pause(question.what()).interrupted();
            }
            new Pause(question.what()).backOff(PAUSE_MS, deadlineMs - timeoutMs, deadlineMs);
            leftMs = deadlineMs - MonotonicClock.nowMs();
        }
        throw new TidemarkException(
                code,
                question.what() + " did not succeed within " + timeoutMs + " ms: " + problem,
                isUnsure ? Outcome.UNKNOWN : Outcome.NOT_WRITTEN);
    }

    private boolean endsSearch(ErrorCode error) {
        boolean isRefused = error == ErrorCode.ERROR_CODE_INVALID_REQUEST
                || error == ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL;
        return CallFault.isAccessFailure(error) || (isTransaction && isRefused);
    }

    /** How often the client has moved to another cluster. */
    int clusterChanges() {
        return metadata.clusterChanges();
    }

    /** The coordinator's address; null if it is not known. */
    @Nullable
    NodeAddress address() {
        Coordinator known = coordinator;
        return known == null ? null : known.node();
    }

    /** One attempt at a coordinator in a cluster that the client has left. Its outcome is ignored. */
    <Q, R> void notifyFormer(NodeAddress node, MethodDescriptor<Q, R> method, Q request) {
        var unused = UnaryCall.start(connections.channel(node, Lane.CONTROL), method, request, ATTEMPT_TIMEOUT_MS);
    }

    private Coordinator find(long timeoutMs) {
        int changes = clusterChanges();
        Coordinator known = foundAfterChanges == changes ? coordinator : null;
        long deadlineMs = MonotonicClock.nowMs() + timeoutMs;
        while (known == null) {
            FindCoordinatorResponse answer = anyNode.ask(search, timeoutMs).value();
            if (endsSearch(answer.getError())) {
                throw new TidemarkException(
                        answer.getError(),
                        subject + ": " + ErrorMessages.of(answer.getError(), answer.getErrorMessage()),
                        Outcome.NOT_WRITTEN);
            }
            known = Coordinator.of(answer.getCoordinator());
            coordinator = known;
            foundAfterChanges = changes;
            long leftMs = deadlineMs - MonotonicClock.nowMs();
            if (known == null && leftMs <= 0) {
                throw new TidemarkException(
                        ErrorCode.ERROR_CODE_COORDINATOR_NOT_AVAILABLE,
                        subject + " has no coordinator: "
                                + ErrorMessages.of(answer.getError(), answer.getErrorMessage()),
                        Outcome.NOT_WRITTEN);
            }
            if (known == null) {
                new Pause("finding the coordinator").backOff(PAUSE_MS, deadlineMs - timeoutMs, deadlineMs);
            }
        }
        return known;
    }
}
