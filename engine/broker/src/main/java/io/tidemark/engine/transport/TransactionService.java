// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.stub.StreamObserver;
import io.tidemark.engine.request.group.GroupRequests;
import io.tidemark.engine.request.transaction.TransactionRequests;
import io.tidemark.v1.AbortTransactionRequest;
import io.tidemark.v1.AbortTransactionResponse;
import io.tidemark.v1.CommitOffsetsResponse;
import io.tidemark.v1.CommitTransactionOffsetsRequest;
import io.tidemark.v1.DescribeTransactionRequest;
import io.tidemark.v1.DescribeTransactionResponse;
import io.tidemark.v1.EndTransactionRequest;
import io.tidemark.v1.EndTransactionResponse;
import io.tidemark.v1.FindCoordinatorResponse;
import io.tidemark.v1.FindTransactionCoordinatorRequest;
import io.tidemark.v1.InitTransactionsRequest;
import io.tidemark.v1.InitTransactionsResponse;
import io.tidemark.v1.ListTransactionsRequest;
import io.tidemark.v1.ListTransactionsResponse;
import io.tidemark.v1.TransactionServiceGrpc;

/** The gRPC adapter of {@link TransactionRequests}, and of a group's transactional offsets. */
public final class TransactionService extends TransactionServiceGrpc.TransactionServiceImplBase {
    private final TransactionRequests requests;
    private final GroupRequests groups;

    /** Serves the given operations. */
    public TransactionService(TransactionRequests requests, GroupRequests groups) {
        this.requests = requests;
        this.groups = groups;
    }

    @Override
    public void findTransactionCoordinator(
            FindTransactionCoordinatorRequest request, StreamObserver<FindCoordinatorResponse> observer) {
        UnaryCalls.now(request, observer, requests::findCoordinator);
    }

    @Override
    public void initTransactions(InitTransactionsRequest request, StreamObserver<InitTransactionsResponse> observer) {
        UnaryCalls.later(request, observer, requests::init);
    }

    @Override
    public void commitTransactionOffsets(
            CommitTransactionOffsetsRequest request, StreamObserver<CommitOffsetsResponse> observer) {
        UnaryCalls.later(
                request,
                observer,
                (context, same) -> groups.commitOffsetsInTransaction(
                        context,
                        same.getTransactionalId(),
                        same.getProducer().getProducerId(),
                        same.getProducer().getEpoch(),
                        same.getCommit()));
    }

    @Override
    public void endTransaction(EndTransactionRequest request, StreamObserver<EndTransactionResponse> observer) {
        UnaryCalls.later(request, observer, requests::end);
    }

    @Override
    public void listTransactions(ListTransactionsRequest request, StreamObserver<ListTransactionsResponse> observer) {
        UnaryCalls.later(request, observer, requests::list);
    }

    @Override
    public void describeTransaction(
            DescribeTransactionRequest request, StreamObserver<DescribeTransactionResponse> observer) {
        UnaryCalls.later(request, observer, requests::describe);
    }

    @Override
    public void abortTransaction(AbortTransactionRequest request, StreamObserver<AbortTransactionResponse> observer) {
        UnaryCalls.later(request, observer, requests::abort);
    }
}
