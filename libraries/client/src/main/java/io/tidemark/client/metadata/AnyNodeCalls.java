// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import io.grpc.MethodDescriptor;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.v1.ErrorCode;
import io.tidemark.wire.ErrorMessages;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Blocking calls that any node can serve. Tries nodes in turn until a final response or a timeout. Thread-safe. */
public final class AnyNodeCalls {
    /** After this long without a response, the next node is tried. */
    private static final int ATTEMPT_TIMEOUT_MS = 5_000;

    private static final int PAUSE_MS = 50;

    private final ClusterMetadata metadata;
    private final Connections connections;
    /** The known nodes whose latest attempt got no response, the most recent last. Guarded by itself. */
    private final Set<NodeAddress> unresponsive = new LinkedHashSet<>();

    private volatile @Nullable NodeAddress lastGood;
    private volatile @Nullable NodeAddress preferred;

    /** Calls to the nodes that {@code metadata} knows. */
    public AnyNodeCalls(ClusterMetadata metadata, Connections connections) {
        this.metadata = metadata;
        this.connections = connections;
    }

    /**
     * A final response.
     *
     * @param value the response message
     * @param isRepetition whether an earlier attempt may also have been applied
     */
    public record Answer<R>(R value, boolean isRepetition) {}

    /**
     * A request.
     *
     * @param what description for error messages, such as "create topic orders"
     * @param method the gRPC method
     * @param request the request message
     * @param errorOf extracts a response's error code
     */
    public record Question<Q, R>(
            String what, MethodDescriptor<Q, R> method, Q request, Function<R, ErrorCode> errorOf) {}

    /**
     * Retries until success or a non-retriable error.
     *
     * @throws TidemarkException on timeout, with {@link Outcome#UNKNOWN} if an attempt may have been applied
     */
    public <Q, R> Answer<R> ask(Question<Q, R> question, long timeoutMs) {
        return ask(question, timeoutMs, ATTEMPT_TIMEOUT_MS);
    }

    /** Like {@link #ask(Question, long)}, for a request that may take a node up to {@code attemptTimeoutMs}. */
    public <Q, R> Answer<R> ask(Question<Q, R> question, long timeoutMs, long attemptTimeoutMs) {
        long deadlineMs = MonotonicClock.nowMs() + timeoutMs;
        boolean isUnsure = false;
        Pause pause = new Pause(question.what());
        CallFault last = new CallFault(ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT, metadata.lastFault(), true, false);
        NodeRejections rejections = new NodeRejections();
        while (true) {
            List<NodeAddress> nodes = nodesBestFirst();
            for (NodeAddress node : nodes) {
                long remainingMs = deadlineMs - MonotonicClock.nowMs();
                if (remainingMs <= 0) {
                    throw timedOut(question.what(), timeoutMs, last, isUnsure);
                }
                try {
                    R value = connections.ask(
                            node,
                            question.method(),
                            question.request(),
                            Math.min(remainingMs, attemptTimeoutMs),
                            pause);
                    onResponse(node);
                    ErrorCode error = question.errorOf().apply(value);
                    if (!isWorthAnotherNode(error)) {
                        lastGood = node;
                        return new Answer<>(value, isUnsure);
                    }
                    rejections.onResponse();
                    last = new CallFault(error, node + " returned " + ErrorMessages.of(error), true, false);
                    isUnsure = true;
                } catch (ExecutionException e) {
                    CallFault fault = onFailure(node, question.what(), CallFault.of(e), isUnsure);
                    // A node that had only the end of the call's time may be healthy.
                    if (2 * remainingMs >= timeoutMs) {
                        onNoResponse(node);
                    }
                    rejections.onFailure(node, CallFault.of(e), MonotonicClock.nowMs());
                    // An attempt that had almost no time left must not hide the cause of the earlier failures.
                    last = isUnsure && remainingMs < PAUSE_MS ? last : fault;
                    isUnsure |= !fault.isAccessFailure();
                }
            }
            CallFault rejection = rejections.verdict(nodes, MonotonicClock.nowMs());
            if (rejection != null) {
                throw rejection.toException(question.what(), isUnsure ? Outcome.UNKNOWN : Outcome.NOT_WRITTEN);
            }
            pause.backOff(PAUSE_MS, deadlineMs - timeoutMs, deadlineMs);
        }
    }

    /** Asks this node first from now on, even if it is not among the known ones. */
    public void prefer(NodeAddress node) {
        preferred = node;
        lastGood = node;
        onResponse(node);
    }

    private void onResponse(NodeAddress node) {
        synchronized (unresponsive) {
            unresponsive.remove(node);
        }
    }

    private void onNoResponse(NodeAddress node) {
        synchronized (unresponsive) {
            unresponsive.remove(node);
            unresponsive.add(node);
        }
    }

    /** Unresponsive nodes come last, or a silent site could use up the time of every call. */
    private List<NodeAddress> nodesBestFirst() {
        List<NodeAddress> nodes = metadata.nodes();
        NodeAddress best = lastGood;
        if (best != null && (nodes.remove(best) || best.equals(preferred))) {
            nodes.add(0, best);
        }
        synchronized (unresponsive) {
            unresponsive.retainAll(nodes);
            nodes.removeAll(unresponsive);
            nodes.addAll(unresponsive);
        }
        return nodes;
    }

    private static CallFault onFailure(NodeAddress node, String what, CallFault fault, boolean isUnsure) {
        // One node with a bad certificate must not fail a call that another can serve.
        if (!fault.isRetriable() && fault.code() != ErrorCode.ERROR_CODE_AUTHENTICATION_FAILED) {
            throw new TidemarkException(
                    fault.code(),
                    what + ": " + fault.message() + " at " + node,
                    isUnsure ? Outcome.UNKNOWN : Outcome.NOT_WRITTEN);
        }
        return fault.at(node);
    }

    private static boolean isWorthAnotherNode(ErrorCode error) {
        return switch (error) {
            case ERROR_CODE_UNKNOWN_SERVER_ERROR,
                    ERROR_CODE_REQUEST_TIMED_OUT,
                    ERROR_CODE_OVERLOADED,
                    ERROR_CODE_NOT_CONTROLLER,
                    ERROR_CODE_QUORUM_UNAVAILABLE,
                    ERROR_CODE_STALE_CONTROLLER,
                    UNRECOGNIZED -> true;
            default -> false;
        };
    }

    private static TidemarkException timedOut(String what, long timeoutMs, CallFault last, boolean isUnsure) {
        return new TidemarkException(
                last.code(),
                what + " did not succeed within " + timeoutMs + " ms: " + last.message()
                        + "; check that the cluster runs and has a quorum",
                isUnsure ? Outcome.UNKNOWN : Outcome.NOT_WRITTEN);
    }
}
