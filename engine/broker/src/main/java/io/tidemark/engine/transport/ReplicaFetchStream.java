// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.tidemark.engine.request.LentResponse;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.ReplicaRequests;
import io.tidemark.engine.request.ReplicaSession;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.v1.ReplicaFetchRequest;
import io.tidemark.v1.ReplicaFetchResponse;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Connects a follower's gRPC stream to its {@link ReplicaSession}. Messages count as sent when the stream is ready again, that
 * is, when gRPC buffers less than 32 KiB of it. Thread-safe; it never calls the session while it holds its own monitor.
 */
final class ReplicaFetchStream implements StreamObserver<ReplicaFetchRequest>, ReplicaRequests.Sink {
    /** Responses without records take no budget. With this many unsent, the stream reads no more fetches. */
    private static final int UNSENT_PARTITIONS = 1_024;

    private final ServerCallStreamObserver<ReplicaFetchResponse> out;
    private final LendingCalls.@Nullable Call<?, ?> lending = LendingCalls.current();
    private final ReplicaSession session;
    private final List<Runnable> unsent = new ArrayList<>();
    private int unsentPartitions;
    /** Used only by the call's listener methods, which gRPC runs one at a time. */
    private boolean paused;

    ReplicaFetchStream(
            RequestContext context, ReplicaRequests requests, ServerCallStreamObserver<ReplicaFetchResponse> out) {
        this.out = out;
        this.session = requests.open(context, this);
    }

    ReplicaFetchStream start() {
        out.disableAutoRequest();
        out.setOnReadyHandler(this::resume);
        out.setOnCancelHandler(this::end);
        out.setOnCloseHandler(this::end);
        out.request(1);
        return this;
    }

    @Override
    public void onNext(ReplicaFetchRequest request) {
        session.fetch(request);
        paused = true;
        resume();
    }

    private void resume() {
        if (releaseIfSent() < UNSENT_PARTITIONS && paused) {
            paused = false;
            out.request(1);
        }
    }

    @Override
    public synchronized void send(ReplicaFetchResponse response, Runnable sent) {
        unsent.add(sent);
        unsentPartitions += response.getPartitionsCount();
        out.onNext(response);
        releaseIfSent();
    }

    @Override
    public boolean borrows() {
        return lending != null;
    }

    @Override
    public synchronized void send(LentResponse<ReplicaFetchResponse> response) {
        if (lending == null) {
            send(response.message(), response::release);
            return;
        }
        unsent.add(response::release);
        unsentPartitions += response.message().getPartitionsCount();
        lending.send(response, LentFrames::ofFollower, out);
        releaseIfSent();
    }

    /** Returns the number of partitions whose responses are still unsent. */
    private synchronized int releaseIfSent() {
        if (!unsent.isEmpty() && out.isReady()) {
            release();
        }
        return unsentPartitions;
    }

    private synchronized void release() {
        unsent.forEach(Runnable::run);
        unsent.clear();
        unsentPartitions = 0;
    }

    @Override
    public void denied(Refusal refusal) {
        out.onError(Faults.refused("NOT_AUTHORIZED", refusal));
    }

    @Override
    public void forged(String message) {
        out.onError(Faults.unauthenticated("WRONG_REPLICA_SECRET", message));
    }

    @Override
    public void onError(Throwable failure) {
        end();
    }

    @Override
    public void onCompleted() {
        session.close();
        out.onCompleted();
    }

    private void end() {
        session.close();
        release();
    }
}
