// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.remote;

import io.tidemark.metadata.client.Heartbeat;
import io.tidemark.metadata.client.HeartbeatAnswer;
import io.tidemark.metadata.client.ImageListener;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.RegisterBroker;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.command.MetadataCodec;
import io.tidemark.metadata.control.FailedCommand;
import io.tidemark.metadata.control.Migration;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.tls.NodeDialer;
import io.tidemark.v1.CommandRecord;
import io.tidemark.v1.DescribeQuorumRequest;
import io.tidemark.v1.DescribeQuorumResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FollowMetadataResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A {@link MetadataClient} over gRPC. It has three threads: an event loop for the sockets, a loop that owns the calls, and
 * one that delivers images, so that a slow listener delays neither commands nor heartbeats. Futures complete on the loop
 * thread, so dependent stages must not block.
 */
public final class RemoteMetadataClient implements MetadataClient {
    private static final long DESCRIBE_TIMEOUT_MS = 5_000;

    private final LoopThread loop = new LoopThread("metadata-client");
    private final LoopThread delivery = new LoopThread("metadata-delivery");
    private final AtomicBoolean closed = new AtomicBoolean();
    private final DeliveredImage delivered;
    private final QuorumChannels channels;
    private final ControllerLocator locator;
    private final CommandCalls commands;
    private final HeartbeatStream heartbeats;
    private final ImageFollower follower;

    private RemoteMetadataClient(String clusterId, List<Endpoint> endpoints, NodeDialer dialer) {
        delivered = new DeliveredImage(clusterId);
        channels = new QuorumChannels("metadata-client", loop, dialer);
        locator = new ControllerLocator(endpoints, System::nanoTime);
        commands = new CommandCalls(
                clusterId, channels, locator, loop, () -> delivered.received().index() >= 0);
        follower = new ImageFollower(clusterId, channels, locator, loop, new Delivery());
        heartbeats = new HeartbeatStream(clusterId, channels, locator, loop, follower);
    }

    /**
     * Starts to follow a cluster's metadata. Returns at once; the image comes when a node is reached. It needs the gRPC address of at
     * least one quorum node, and refuses the nodes of another cluster.
     */
    public static RemoteMetadataClient connect(
            String clusterId, List<Endpoint> quorumGrpcEndpoints, NodeDialer dialer) {
        RemoteMetadataClient client = new RemoteMetadataClient(clusterId, quorumGrpcEndpoints, dialer);
        client.loop.execute(client.follower::start);
        return client;
    }

    @Override
    public CompletionStage<CommandAnswer> submit(ClusterCommand command, long timeoutMs) {
        ClusterImage received = delivered.received();
        if (Migration.isNeeded(received)) {
            return CompletableFuture.completedFuture(CommandAnswer.failed(
                    ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE, DeliveredImage.awaitedMigration(received), -1));
        }
        if (command instanceof RegisterBroker registration
                && registration.observedBrokerEpoch() == RegisterBroker.NOT_OBSERVED) {
            return register(registration, timeoutMs);
        }
        CommandRecord record = MetadataCodec.toProto(command, new CommandContext(-1, 0, 0, 0));
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        return CommandParts.submit(record, part -> send(part, deadlineNanos));
    }

    private CompletableFuture<CommandAnswer> send(CommandRecord record, long deadlineNanos) {
        CompletableFuture<CommandAnswer> answer = new CompletableFuture<>();
        if (!onLoop(() -> commands.submit(record, deadlineNanos, answer))) {
            answer.complete(FailedCommand.notApplied(
                    ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE, "this node is stopping", "retry"));
        }
        return answer;
    }

    /**
     * Adds the broker epoch that the registration replaces, so that a delayed registration cannot replace a later
     * incarnation. This requires a metadata image.
     */
    private CompletionStage<CommandAnswer> register(RegisterBroker registration, long timeoutMs) {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        return delivered
                .first()
                .copy()
                .completeOnTimeout(ClusterImage.EMPTY, timeoutMs, TimeUnit.MILLISECONDS)
                .thenCompose(first -> {
                    if (first.index() < 0) {
                        return CompletableFuture.completedFuture(CommandAnswer.failed(
                                ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE,
                                "timed out waiting for metadata from the quorum",
                                -1));
                    }
                    BrokerImage present = image().brokers().get(registration.brokerId());
                    long restMs = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
                    return submit(registration.observing(present == null ? -1 : present.brokerEpoch()), restMs);
                });
    }

    @Override
    public CompletionStage<HeartbeatAnswer> heartbeat(Heartbeat heartbeat) {
        CompletableFuture<HeartbeatAnswer> answer = new CompletableFuture<>();
        if (!onLoop(() -> heartbeats.send(heartbeat, answer))) {
            answer.completeExceptionally(new IOException("the client is closed"));
        }
        return answer;
    }

    @Override
    public CompletionStage<DescribeQuorumResponse> describeQuorum() {
        CompletableFuture<DescribeQuorumResponse> answer = new CompletableFuture<>();
        DescribeQuorumRequest request =
                DescribeQuorumRequest.newBuilder().setCheckReplication(true).build();
        Runnable call = () -> channels.stub(locator.target())
                .withDeadlineAfter(DESCRIBE_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .describeQuorum(request, new QuorumPeers.Answers<>(answer));
        if (!onLoop(call)) {
            answer.completeExceptionally(new IOException("the client is closed"));
        }
        return answer;
    }

    @Override
    public ClusterImage image() {
        return delivered.image();
    }

    @Override
    public void addListener(ImageListener listener) {
        delivery.offer(() -> delivered.add(listener));
    }

    @Override
    public int controllerId() {
        return locator.controllerId();
    }

    /**
     * Stops following and releases connections and threads. Open commands are answered as unknown. Waits a little; not to
     * be called by a listener.
     */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        try {
            CompletableFuture.runAsync(this::endCalls, loop)
                    .exceptionally(failure -> null)
                    .join();
            channels.close();
            loop.close();
            delivery.close();
            loop.awaitEnd(2000);
            delivery.awaitEnd(2000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void endCalls() {
        commands.close();
        heartbeats.close();
        follower.close();
    }

    private boolean onLoop(Runnable task) {
        return !closed.get() && loop.offer(task);
    }

    private final class Delivery implements ImageFollower.ImageSink {
        @Override
        public long appliedIndex() {
            return delivered.image().index();
        }

        @Override
        public void onStep(FollowMetadataResponse step, Runnable taken) {
            delivery.offer(() -> onLoop(delivered.apply(step) ? taken : follower::resume));
        }
    }
}
