// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.fake;

import io.grpc.stub.StreamObserver;
import io.tidemark.client.metadata.ClientKeys;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.v1.EndTransactionRequest;
import io.tidemark.v1.EndTransactionResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FindCoordinatorResponse;
import io.tidemark.v1.FindTransactionCoordinatorRequest;
import io.tidemark.v1.InitTransactionsRequest;
import io.tidemark.v1.InitTransactionsResponse;
import io.tidemark.v1.LeaderHint;
import io.tidemark.v1.ProducerEpoch;
import io.tidemark.v1.TransactionServiceGrpc;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/** A cluster of one broker whose coordinator raises the epoch with every success, and fails as a test orders. */
public final class FakeTransactionService extends TransactionServiceGrpc.TransactionServiceImplBase {
    public final FakeCluster cluster = new FakeCluster(1, (id, server) -> server.addService(this));

    /** Each request with its epoch, such as "commit 0". */
    public final List<String> requests = new CopyOnWriteArrayList<>();

    private final Queue<ErrorCode> errors = new ConcurrentLinkedQueue<>();
    private volatile ErrorCode lastingError = ErrorCode.ERROR_CODE_UNSPECIFIED;

    /** The next requests get these errors. */
    public void failNext(ErrorCode... next) {
        errors.addAll(List.of(next));
    }

    /** All later requests get this error. */
    public void failAll(ErrorCode error) {
        lastingError = error;
    }

    @Override
    public void findTransactionCoordinator(
            FindTransactionCoordinatorRequest request, StreamObserver<FindCoordinatorResponse> out) {
        NodeAddress node = cluster.config().get(ClientKeys.BOOTSTRAP_SERVERS).get(0);
        out.onNext(FindCoordinatorResponse.newBuilder()
                .setCoordinator(LeaderHint.newBuilder().setHost(node.host()).setPort(node.port()))
                .build());
        out.onCompleted();
    }

    @Override
    public void initTransactions(InitTransactionsRequest request, StreamObserver<InitTransactionsResponse> out) {
        int epoch = request.hasProducer() ? request.getProducer().getEpoch() : -1;
        out.onNext(InitTransactionsResponse.newBuilder()
                .setError(handle("init " + epoch))
                .setProducer(after(epoch))
                .build());
        out.onCompleted();
    }

    @Override
    public void endTransaction(EndTransactionRequest request, StreamObserver<EndTransactionResponse> out) {
        int epoch = request.getProducer().getEpoch();
        out.onNext(EndTransactionResponse.newBuilder()
                .setError(handle((request.getCommit() ? "commit " : "abort ") + epoch))
                .setProducer(after(epoch))
                .build());
        out.onCompleted();
    }

    private ErrorCode handle(String request) {
        requests.add(request);
        return Objects.requireNonNullElse(errors.poll(), lastingError);
    }

    private static ProducerEpoch after(int epoch) {
        return ProducerEpoch.newBuilder().setProducerId(7).setEpoch(epoch + 1).build();
    }
}
