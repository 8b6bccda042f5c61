// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.consumer.CoordinatorCalls;
import io.tidemark.client.metadata.AnyNodeCalls;
import io.tidemark.client.metadata.ClusterMetadata;
import io.tidemark.client.metadata.Connections;
import io.tidemark.v1.AbortTransactionRequest;
import io.tidemark.v1.AbortTransactionResponse;
import io.tidemark.v1.DescribeTransactionRequest;
import io.tidemark.v1.DescribeTransactionResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.LeaderHint;
import io.tidemark.v1.ListTransactionsRequest;
import io.tidemark.v1.ListTransactionsResponse;
import io.tidemark.v1.TransactionInfo;
import io.tidemark.v1.TransactionServiceGrpc;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Lists, describes and aborts transactions; see {@link Admin#transactions}. Thread-safe. Calls block and fail with {@link
 * TidemarkException}.
 */
public final class TransactionAdmin {
    private static final int PAGE_SIZE = 10_000;

    private final ClusterMetadata metadata;
    private final Connections connections;
    private final AnyNodeCalls anyNode;
    private final int timeoutMs;

    TransactionAdmin(ClusterMetadata metadata, Connections connections, AnyNodeCalls anyNode, int timeoutMs) {
        this.metadata = metadata;
        this.connections = connections;
        this.anyNode = anyNode;
        this.timeoutMs = timeoutMs;
    }

    /**
     * The matching transactional ids that the caller may describe, in order, without their partitions and groups. Fails if
     * an unfenced broker does not respond. An id is missing while its coordinator's partition has no leader. It requests
     * all pages.
     */
    public List<TransactionInfo> list(ListTransactionsRequest filter) {
        // An id can appear twice while its coordinator moves.
        Map<String, TransactionInfo> byId = new TreeMap<>();
        ListTransactionsRequest.Builder page = filter.toBuilder();
        if (page.getPageSize() <= 0) {
            page.setPageSize(PAGE_SIZE);
        }
        while (true) {
            // Every broker has listed its ids up to the lowest end of a page.
            TreeSet<String> pageEnds = new TreeSet<>();
            for (ListTransactionsResponse response : listPage(page.build())) {
                response.getTransactionsList().forEach(each -> byId.put(each.getTransactionalId(), each));
                if (response.getHasMore()) {
                    pageEnds.add(response.getTransactions(response.getTransactionsCount() - 1)
                            .getTransactionalId());
                }
            }
            if (pageEnds.isEmpty()) {
                return List.copyOf(byId.values());
            }
            page.setAfterTransactionalId(pageEnds.first());
        }
    }

    private List<ListTransactionsResponse> listPage(ListTransactionsRequest page) {
        return new EveryBroker(anyNode, connections, timeoutMs)
                .ask(
                        new AnyNodeCalls.Question<>(
                                "transactions",
                                TransactionServiceGrpc.getListTransactionsMethod(),
                                page,
                                ListTransactionsResponse::getError),
                        ListTransactionsResponse::getErrorMessage);
    }

    /** A transactional id and its latest transaction. */
    public TransactionInfo describe(String transactionalId) {
        String what = "describe transactional id " + transactionalId;
        DescribeTransactionRequest request = DescribeTransactionRequest.newBuilder()
                .setTransactionalId(transactionalId)
                .build();
        DescribeTransactionResponse response = CoordinatorCalls.ofTransactionalId(
                        transactionalId, metadata, connections)
                .ask(
                        new CoordinatorCalls.Question<>(
                                what,
                                TransactionServiceGrpc.getDescribeTransactionMethod(),
                                leaderEpoch -> request,
                                DescribeTransactionResponse::getError,
                                DescribeTransactionResponse::getCoordinator),
                        timeoutMs)
                .value();
        AdminErrors.check(what, response.getError(), response.getErrorMessage());
        return response.getTransaction();
    }

    /**
     * Aborts a listed or described transaction as its timeout would. If its producer has moved to another epoch since, nothing
     * is aborted and the call fails.
     */
    public void abort(TransactionInfo transaction) {
        String what = "abort the transaction of " + transaction.getTransactionalId();
        AbortTransactionRequest request = AbortTransactionRequest.newBuilder()
                .setTransactionalId(transaction.getTransactionalId())
                .setProducer(transaction.getProducer())
                .build();
        // Any broker would forward it, but only the coordinator is sure to know the id.
        AnyNodeCalls.Answer<AbortTransactionResponse> answer = CoordinatorCalls.ofTransactionalId(
                        transaction.getTransactionalId(), metadata, connections)
                .ask(
                        new CoordinatorCalls.Question<>(
                                what,
                                TransactionServiceGrpc.getAbortTransactionMethod(),
                                leaderEpoch -> request,
                                AbortTransactionResponse::getError,
                                response -> LeaderHint.getDefaultInstance()),
                        timeoutMs);
        AbortTransactionResponse response = answer.value();
        if (answer.isRepetition() && response.getError() != ErrorCode.ERROR_CODE_UNSPECIFIED) {
            throw new TidemarkException(
                    response.getError(),
                    what + ": " + response.getErrorMessage() + "; an earlier attempt may have aborted it",
                    Outcome.UNKNOWN);
        }
        AdminErrors.check(what, response.getError(), response.getErrorMessage());
    }
}
