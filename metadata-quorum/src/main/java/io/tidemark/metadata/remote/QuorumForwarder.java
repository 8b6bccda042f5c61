// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.remote;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.tls.NodeDialer;
import io.tidemark.v1.ChangeQuorumRequest;
import io.tidemark.v1.ChangeQuorumResponse;
import io.tidemark.v1.ControllerHint;
import io.tidemark.v1.ControllerServiceGrpc;
import io.tidemark.v1.DescribeQuorumRequest;
import io.tidemark.v1.DescribeQuorumResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.QuorumVoter;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Forwards DescribeQuorum and ChangeQuorum to the active controller, so that a client needs to reach only one node. It is
 * the whole quorum service of a broker-only node. No method blocks. Thread-safe.
 */
public final class QuorumForwarder extends ControllerServiceGrpc.ControllerServiceImplBase implements AutoCloseable {
    private static final int IN_FLIGHT_MAX = 64;
    private static final long LOCATE_MS = 1000;
    private static final long DESCRIBE_MS = 3000;
    /** Just above the longest timeout that a change may ask for. */
    private static final long CHANGE_MS = 61_000;

    private static final ControllerHint NO_CONTROLLER =
            ControllerHint.newBuilder().setNodeId(-1).build();

    private final String clusterId;
    private final Supplier<List<VoterAddress>> voters;
    private final QuorumPeers peers;
    private final Semaphore inFlight = new Semaphore(IN_FLIGHT_MAX);

    /** With the node's transport security. */
    public QuorumForwarder(String clusterId, Supplier<List<VoterAddress>> voters, NodeDialer dialer) {
        this.peers = new QuorumPeers("quorum-forwarder", dialer);
        this.clusterId = clusterId;
        this.voters = voters;
    }

    @Override
    public void describeQuorum(DescribeQuorumRequest request, StreamObserver<DescribeQuorumResponse> responses) {
        forward(request.getDirect(), responses, view -> {
            Endpoint controller = ControllerHints.endpoint(view.getController());
            return controller == null || !request.getCheckReplication()
                    ? CompletableFuture.completedFuture(view)
                    : peers.describe(controller, request, DESCRIBE_MS);
        });
    }

    @Override
    public void changeQuorum(ChangeQuorumRequest request, StreamObserver<ChangeQuorumResponse> responses) {
        forward(request.getDirect(), responses, view -> {
            Endpoint controller = ControllerHints.endpoint(view.getController());
            return controller == null
                    ? CompletableFuture.completedFuture(ChangeQuorumResponse.newBuilder()
                            .setError(ErrorCode.ERROR_CODE_NOT_CONTROLLER)
                            .setErrorMessage("no active controller is reachable")
                            .setController(NO_CONTROLLER)
                            .build())
                    : peers.change(controller, request, CHANGE_MS);
        });
    }

    private <R> void forward(
            boolean direct, StreamObserver<R> responses, Function<DescribeQuorumResponse, CompletableFuture<R>> call) {
        if (direct) {
            responses.onError(Status.UNIMPLEMENTED
                    .withDescription("this node does not have the quorum role")
                    .asException());
        } else if (!inFlight.tryAcquire()) {
            responses.onError(Status.RESOURCE_EXHAUSTED
                    .withDescription(IN_FLIGHT_MAX + " quorum requests are already in flight; retry later")
                    .asException());
        } else {
            var unused = locate().thenCompose(call).whenComplete((response, failure) -> {
                inFlight.release();
                if (failure == null) {
                    responses.onNext(response);
                    responses.onCompleted();
                } else {
                    responses.onError(Status.UNAVAILABLE
                            .withDescription("forwarding to the controller failed: " + failure.getMessage())
                            .asException());
                }
            });
        }
    }

    /** The active controller's view as soon as it arrives; otherwise the newest view, naming no controller. */
    private CompletableFuture<DescribeQuorumResponse> locate() {
        CompletableFuture<DescribeQuorumResponse> located = new CompletableFuture<>();
        Queue<DescribeQuorumResponse> views = new ConcurrentLinkedQueue<>();
        CompletableFuture<?>[] requests = voters.get().stream()
                .map(VoterAddress::grpc)
                .distinct()
                .map(voter -> peers.describe(voter, LOCATE_MS)
                        .thenCompose(this::followHint)
                        .thenAccept(view -> {
                            if (view.getClusterId().equals(clusterId) && view.getVotersCount() > 0) {
                                views.add(view);
                                if (isControllers(view)) {
                                    located.complete(view);
                                }
                            }
                        }))
                .toArray(CompletableFuture<?>[]::new);
        var unused =
                CompletableFuture.allOf(requests).whenComplete((done, failure) -> located.complete(leaderless(views)));
        return located;
    }

    private CompletableFuture<DescribeQuorumResponse> followHint(DescribeQuorumResponse view) {
        Endpoint hinted = ControllerHints.endpoint(view.getController());
        return hinted == null || isControllers(view)
                ? CompletableFuture.completedFuture(view)
                : peers.describe(hinted, LOCATE_MS).exceptionally(unreachable -> view);
    }

    private static boolean isControllers(DescribeQuorumResponse view) {
        return view.getController().getNodeId() == view.getNodeId();
    }

    private DescribeQuorumResponse leaderless(Collection<DescribeQuorumResponse> views) {
        return views.stream()
                .max(Comparator.comparingLong(DescribeQuorumResponse::getAppliedIndex))
                .map(DescribeQuorumResponse::toBuilder)
                .orElseGet(this::configured)
                .setController(NO_CONTROLLER)
                .build();
    }

    private DescribeQuorumResponse.Builder configured() {
        DescribeQuorumResponse.Builder view = DescribeQuorumResponse.newBuilder()
                .setClusterId(clusterId)
                .setNodeId(-1)
                .setTerm(-1)
                .setAppliedIndex(-1);
        for (VoterAddress voter : voters.get()) {
            view.addVoters(QuorumVoter.newBuilder()
                    .setNodeId(voter.nodeId())
                    .setAddress(voter.grpc().toString())
                    .setRaftAddress(voter.raft().toString()));
        }
        return view;
    }

    @Override
    public void close() {
        peers.close();
    }
}
