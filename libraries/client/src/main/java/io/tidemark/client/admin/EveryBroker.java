// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.metadata.AnyNodeCalls;
import io.tidemark.client.metadata.AnyNodeCalls.Question;
import io.tidemark.client.metadata.CallFault;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.Lane;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.metadata.UnaryCall;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.DeadLetterProblem;
import io.tidemark.v1.DescribeSharePartitionsRequest;
import io.tidemark.v1.DescribeSharePartitionsResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.SharePartitionActivity;
import io.tidemark.v1.ShareServiceGrpc;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** Collects a listing from all coordinators. It fails rather than leave out a broker that does not respond. */
record EveryBroker(AnyNodeCalls anyNode, Connections connections, int timeoutMs) {
    private static final int ATTEMPT_TIMEOUT_MS = 2_000;
    private static final int PAUSE_NS = 50_000_000;

    /** @param listing its description names the items, such as "groups" */
    <Q, R> List<R> ask(Question<Q, R> listing, Function<R, String> messageOf) {
        // A fenced broker leads nothing, and so coordinates nothing.
        return RegisteredBrokers.of(anyNode, "describe the cluster", timeoutMs).stream()
                .filter(broker -> !broker.getFenced())
                .map(broker -> ask(broker, listing, messageOf))
                .toList();
    }

    /** An empty id selects all share groups. */
    List<SharePartitionActivity> sharePartitions(String groupId) {
        return shares(groupId).stream()
                .flatMap(response -> response.getPartitionsList().stream())
                .toList();
    }

    /** Brokers can differ in their settings, and only a group's coordinator knows the topics that it reads. */
    List<DeadLetterProblem> deadLetterProblems(String groupId) {
        return shares(groupId).stream()
                .flatMap(response -> response.getDeadLetterProblemsList().stream())
                .distinct()
                .toList();
    }

    private List<DescribeSharePartitionsResponse> shares(String groupId) {
        return ask(
                new Question<>(
                        "share partitions",
                        ShareServiceGrpc.getDescribeSharePartitionsMethod(),
                        DescribeSharePartitionsRequest.newBuilder()
                                .setGroupId(groupId)
                                .build(),
                        DescribeSharePartitionsResponse::getError),
                DescribeSharePartitionsResponse::getErrorMessage);
    }

    private <Q, R> R ask(BrokerDescription broker, Question<Q, R> listing, Function<R, String> messageOf) {
        NodeAddress node = NodeAddress.of(broker.getEndpoint());
        long deadlineMs = MonotonicClock.nowMs() + timeoutMs;
        String problem;
        do {
            try {
                R answer = UnaryCall.start(
                                connections.channel(node, Lane.CONTROL),
                                listing.method(),
                                listing.request(),
                                ATTEMPT_TIMEOUT_MS)
                        .get();
                if (listing.errorOf().apply(answer) == ErrorCode.ERROR_CODE_UNSPECIFIED) {
                    return answer;
                }
                problem = messageOf.apply(answer);
            } catch (ExecutionException failed) {
                CallFault fault = CallFault.of(failed).at(node);
                if (!fault.isRetriable()) {
                    throw fault.toException("list " + listing.what(), Outcome.NOT_WRITTEN);
                }
                problem = String.valueOf(failed.getMessage());
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                problem = "interrupted";
            }
            LockSupport.parkNanos(PAUSE_NS);
        } while (MonotonicClock.nowMs() < deadlineMs && !Thread.currentThread().isInterrupted());
        throw new TidemarkException(
                ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT,
                "broker " + broker.getBrokerId() + " failed to list its " + listing.what() + ": " + problem,
                Outcome.NOT_WRITTEN);
    }
}
