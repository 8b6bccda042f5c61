// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.remote;

import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.tidemark.metadata.client.Heartbeat;
import io.tidemark.metadata.client.HeartbeatAnswer;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.v1.BrokerHeartbeatsRequest;
import io.tidemark.v1.BrokerHeartbeatsResponse;
import io.tidemark.v1.BrokerLife;
import io.tidemark.v1.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The broker's heartbeat stream: the latest heartbeat follows the controller until it is answered or
 * the next one takes its place. An earlier one can still be answered for as long as its stream lasts, so a slow controller costs no
 * lease. Everything runs on the owner's thread.
 */
final class HeartbeatStream {
    private static final long RETRY_MS = 25;
    private static final int MISSED_MAX = 2;
    private static final int OVERTAKEN_MAX = 8;
    private static final long SELF_HINT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final String clusterId;
    private final QuorumChannels channels;
    private final ControllerLocator locator;
    private final LoopThread owner;
    private final ImageFollower follower;
    private long sequence;
    private @Nullable Long selfHintSinceNanos;
    private @Nullable Open open;
    private @Nullable Stream stream;

    HeartbeatStream(
            String clusterId,
            QuorumChannels channels,
            ControllerLocator locator,
            LoopThread owner,
            ImageFollower follower) {
        this.clusterId = clusterId;
        this.channels = channels;
        this.locator = locator;
        this.owner = owner;
        this.follower = follower;
    }

    private record Open(long sequence, Heartbeat heartbeat, CompletableFuture<HeartbeatAnswer> answer) {}

    void send(Heartbeat heartbeat, CompletableFuture<HeartbeatAnswer> answer) {
        Stream current = stream;
        Open before = open;
        if (current != null && before != null) {
            current.overtaken.add(before);
        } else {
            fail("the next heartbeat was due before this one was answered");
        }
        open = new Open(++sequence, heartbeat, answer);
        if (current == null) {
            connect();
        } else if (current.missed()) {
            abandon(current);
            connect();
        } else {
            current.transmit();
        }
    }

    void close() {
        fail("the client was closed");
        Stream current = stream;
        if (current != null) {
            current.leave();
            current.cancel();
        }
    }

    private void connect() {
        if (open == null || stream != null) {
            return;
        }
        Stream opened = new Stream(locator.target());
        stream = opened;
        channels.stub(opened.endpoint).brokerHeartbeats(opened);
        opened.transmit();
    }

    private void abandon(Stream silent) {
        silent.leave();
        locator.failed(silent.endpoint);
        silent.cancel();
    }

    /** The node at the controller's address names that address. If that lasts, another voter has taken it. */
    private void onSelfHint(Endpoint endpoint) {
        if (selfHintSinceNanos == null) {
            selfHintSinceNanos = System.nanoTime();
        } else if (System.nanoTime() - selfHintSinceNanos > SELF_HINT_NANOS) {
            channels.redial(endpoint);
        }
    }

    private void connectIn(long delayMs) {
        owner.after(delayMs, this::connect);
    }

    private void fail(String why) {
        Open unanswered = open;
        open = null;
        if (unanswered != null) {
            unanswered.answer.completeExceptionally(new IOException(why));
        }
    }

    private final class Stream implements ClientResponseObserver<BrokerHeartbeatsRequest, BrokerHeartbeatsResponse> {
        private final Endpoint endpoint;
        private @Nullable ClientCallStreamObserver<BrokerHeartbeatsRequest> requests;
        private int unanswered;

        /** Sent on this stream before the open heartbeat, and not answered yet. */
        private final List<Open> overtaken = new ArrayList<>(MISSED_MAX);

        Stream(Endpoint endpoint) {
            this.endpoint = endpoint;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<BrokerHeartbeatsRequest> call) {
            requests = call;
        }

        /** Whether so many heartbeats went unanswered that the node must be taken for silent. */
        boolean missed() {
            return unanswered >= MISSED_MAX || overtaken.size() > OVERTAKEN_MAX;
        }

        void leave() {
            stream = null;
            List<Open> lost = List.copyOf(overtaken);
            overtaken.clear();
            lost.forEach(each -> each.answer.completeExceptionally(new IOException("no controller responded")));
        }

        private @Nullable Open take(long answered) {
            Open latest = open;
            if (latest != null && latest.sequence == answered) {
                open = null;
                return latest;
            }
            // The controller responds in order.
            return !overtaken.isEmpty() && overtaken.get(0).sequence == answered ? overtaken.remove(0) : null;
        }

        void transmit() {
            Open heartbeat = open;
            ClientCallStreamObserver<BrokerHeartbeatsRequest> call = requests;
            if (heartbeat == null || call == null) {
                return;
            }
            unanswered++;
            Heartbeat beat = heartbeat.heartbeat;
            call.onNext(HealthWire.write(beat.health())
                    .setClusterId(clusterId)
                    .setBroker(BrokerLife.newBuilder()
                            .setBrokerId(beat.broker().brokerId())
                            .setBrokerEpoch(beat.broker().brokerEpoch()))
                    .setAppliedIndex(beat.appliedIndex())
                    .setWantUnfence(beat.wantUnfence())
                    .setWantShutdown(beat.wantShutdown())
                    .setSequence(heartbeat.sequence)
                    .build());
        }

        void cancel() {
            ClientCallStreamObserver<BrokerHeartbeatsRequest> call = requests;
            if (call != null) {
                call.cancel("reconnecting the heartbeat stream", null);
            }
        }

        @Override
        public void onNext(BrokerHeartbeatsResponse response) {
            if (stream != this) {
                return;
            }
            unanswered = 0;
            if (response.getError() == ErrorCode.ERROR_CODE_NOT_CONTROLLER) {
                leave();
                cancel();
                locator.refused(endpoint);
                if (endpoint.equals(ControllerHints.endpoint(response.getController()))) {
                    onSelfHint(endpoint);
                }
                connectIn(locator.learn(response.getController(), endpoint) ? 0 : RETRY_MS);
                return;
            }
            if (response.getError() == ErrorCode.ERROR_CODE_INCONSISTENT_CLUSTER_ID) {
                // That node knows nothing about this broker's registration.
                abandon(this);
                channels.onOtherCluster(endpoint);
                connectIn(RETRY_MS);
                return;
            }
            selfHintSinceNanos = null;
            follower.onControllerAt(endpoint, response.getMetadataIndex());
            Open answered = take(response.getSequence());
            if (answered != null) {
                answered.answer.complete(new HeartbeatAnswer(
                        response.getError(),
                        response.getFenced(),
                        response.getMayShutDown(),
                        response.getLeaseMs(),
                        response.getMetadataIndex()));
            }
        }

        @Override
        public void onError(Throwable failure) {
            if (stream == this) {
                leave();
                locator.failed(endpoint);
                connectIn(RETRY_MS);
            }
        }

        @Override
        public void onCompleted() {
            onError(Status.UNAVAILABLE.asException());
        }
    }
}
