// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.clients;

import com.google.protobuf.ByteString;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.consumer.share.ShareTransport;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.share.ShareConnection;
import io.tidemark.engine.request.share.ShareRequests;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimConnection;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.v1.LeaderHint;
import io.tidemark.v1.ShareFetchRequest;
import io.tidemark.v1.ShareFetchResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Carries the Java client's share sessions over the simulated network, for a topic in which every offset has a record. */
final class SimShareTransport implements ShareTransport<ConsumerRecord> {
    private final SimClient client;
    private final Runnable wake;
    private boolean hasBroken;

    /** The response to the first request of each broker's latest session. */
    private final Map<NodeAddress, CompletableFuture<ShareFetchResponse>> openings = new LinkedHashMap<>();

    private final class SimStream implements Stream {
        private final NodeAddress address;
        private final SimConnection connection;
        private final RequestContext context;
        private final Map<SimBroker, ShareConnection> ends = new LinkedHashMap<>();
        private CompletableFuture<ShareFetchResponse> waiting = new CompletableFuture<>();

        SimStream(int broker) {
            address = addressOf(broker);
            connection = new SimConnection(client.stage().network(), client.node(), broker);
            context = new RequestContext(Principal.ANONYMOUS, "simulated", client.node() + ":" + broker, "");
            connection.onBroken(client, () -> {
                hasBroken = true;
                waiting.completeExceptionally(new IOException("the connection broke"));
            });
        }

        @Override
        public boolean send(ShareFetchRequest request, CompletableFuture<ShareFetchResponse> answer) {
            if (isClosed()) {
                return false;
            }
            waiting = answer;
            if (request.getSessionEpoch() == 0) {
                openings.put(address, answer);
            }
            connection.toServer(target -> serve((SimBroker) target, request, answer));
            return true;
        }

        private void serve(SimBroker broker, ShareFetchRequest request, CompletableFuture<ShareFetchResponse> answer) {
            if (isClosed()) {
                return;
            }
            ShareRequests shares = broker.coordinators().shares();
            ShareConnection end = ends.computeIfAbsent(broker, none -> shares.connect());
            List<FetchRequests.Fetch> fetch = new ArrayList<>();
            fetch.add(shares.fetch(context, end, request, response -> {
                client.world().after(0, broker, World.TASK, () -> fetch.get(0).close());
                if (!isClosed()) {
                    connection.toClient(client, () -> answer.complete(response));
                }
            }));
        }

        @Override
        public boolean isClosed() {
            return !connection.isOpen();
        }

        @Override
        public void close() {
            connection.close();
            ends.forEach((broker, end) -> client.world().after(1_000, broker, World.TASK, end::close));
        }

        @Override
        public void dropConnection() {
            close();
        }
    }

    SimShareTransport(SimClient client, Runnable wake) {
        this.client = client;
        this.wake = wake;
    }

    static NodeAddress addressOf(int broker) {
        return new NodeAddress("broker", broker + 1);
    }

    /** Whether a response may have been lost, whose deliveries the broker counts. */
    boolean hasBroken() {
        return hasBroken;
    }

    /** Whether the broker has yet to respond to the request that opens its session, for which it loads the group's state. */
    boolean isOpening(NodeAddress broker) {
        CompletableFuture<ShareFetchResponse> first = openings.get(broker);
        return first != null && !first.isDone();
    }

    @Override
    public Stream streamTo(NodeAddress node) {
        return new SimStream(node.port() - 1);
    }

    @Override
    public void onOutcome() {
        client.world().after(0, client, World.CLIENT, wake);
    }

    @Override
    public long nowMs() {
        return client.world().nowMs();
    }

    @Override
    public void refreshLeaders(String topic) {
        client.refresh();
    }

    @Override
    public void onLeader(TopicPartition partition, LeaderHint leader) {
        client.refresh();
    }

    @Override
    public long offsetOf(ConsumerRecord record) {
        return record.offset();
    }

    @Override
    public LongFunction<@Nullable ConsumerRecord> decode(TopicPartition partition, ByteString batches) {
        return offset -> new ConsumerRecord(partition.topic(), partition.partition(), offset, 0, null, null, List.of());
    }
}
