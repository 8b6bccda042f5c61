// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import com.google.protobuf.UnsafeByteOperations;
import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.FetchReply;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.request.ReplicaWire;
import io.tidemark.engine.request.WireIds;
import io.tidemark.engine.runtime.BrokerIdentity;
import io.tidemark.engine.runtime.PartitionFetch;
import io.tidemark.engine.runtime.ReplicaFetchSender;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.ReplicaFetchRequest;
import io.tidemark.v1.ReplicaFetchedPartition;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Both ends of the replica fetch port, over simulated streams. */
final class SimFetches implements ReplicaFetchSender {
    private static final int WAIT_MS = 500;

    private final SimBroker broker;
    private final SimNetwork network;
    private final BrokerIdentity identity;

    SimFetches(SimBroker broker, SimNetwork network, BrokerIdentity identity) {
        this.broker = broker;
        this.network = network;
        this.identity = identity;
    }

    /** One message. */
    private record Request(int replicaId, long brokerEpoch, UUID secret, List<PartitionFetch> fetches, int waits) {
        ReplicaFetchRequest toWire() {
            ReplicaFetchRequest.Builder request = ReplicaFetchRequest.newBuilder()
                    .setReplicaId(replicaId)
                    .setBrokerEpoch(brokerEpoch)
                    .setReplicaSecret(WireIds.toWire(secret))
                    .setMaxWaitMs(WAIT_MS * waits);
            fetches.forEach(fetch -> request.addPartitions(ReplicaWire.toWire(fetch, SimBroker.FETCH_BYTES)));
            return request.build();
        }
    }

    @Override
    public Stream open(int leader, Endpoint endpoint, Listener listener) {
        SimConnection connection = new SimConnection(network, broker.node(), leader);
        connection.onBroken(broker, () -> listener.onBroken("the simulated stream broke"));
        Door door = new Door(connection, listener);
        return new Stream() {

            @Override
            public void send(List<PartitionFetch> fetches, int waits) {
                Request request = new Request(
                        identity.brokerId(),
                        identity.brokerEpoch(),
                        identity.replicaSecret(),
                        List.copyOf(fetches),
                        waits);
                broker.world().reached("effect SendFetch");
                connection.toServer(target -> door.onRequest((SimBroker) target, request));
                if (network.duplicates()) {
                    ghost(leader, request, listener);
                }
            }

            @Override
            public void close() {
                connection.close();
            }
        };
    }

    /** Delivers a duplicate of the request later, on a stream that is already closed. */
    private void ghost(int leader, Request request, Listener listener) {
        SimConnection gone = new SimConnection(network, broker.node(), leader);
        gone.close();
        network.deliverLate(leader, target -> new Door(gone, listener).onRequest((SimBroker) target, request));
    }

    /** The leader's end of a stream. Its open fetches belong to the stream and are unknown to a later leader incarnation. */
    private final class Door {
        private final SimConnection connection;
        private final Listener listener;
        private @Nullable SimReplicaStream stream;

        Door(SimConnection connection, Listener listener) {
            this.connection = connection;
            this.listener = listener;
        }

        void onRequest(SimBroker leader, Request request) {
            if (stream == null || stream.leader() != leader) {
                stream = new SimReplicaStream(leader, request.replicaId(), this::send);
                connection.onBroken(leader, stream::close);
            }
            stream.onRequest(request.toWire());
        }

        private void send(PartitionKey key, ReplicaFetchedPartition answer) {
            // Copy the bytes for each delivery, because the core takes ownership of the buffer.
            Runnable delivery = () -> listener.onReply(
                    key,
                    ReplicaWire.toReply(answer.toBuilder()
                            .setBatches(UnsafeByteOperations.unsafeWrap(
                                    answer.getBatches().toByteArray()))
                            .build()));
            connection.toClient(broker, delivery);
            if (network.duplicates()) {
                connection.toClientAgain(broker, delivery);
            }
        }
    }

    /** Sends this leader a fetch that impersonates the named broker and starts at the leader's log end offset. */
    void forge(SimBroker named, PartitionKey key, ReplicaState state) {
        OptionalInt lastEpoch = state.logEndOffset() == 0 ? OptionalInt.empty() : OptionalInt.of(state.leaderEpoch());
        Effect.SendFetch fetch = new Effect.SendFetch(
                Long.MAX_VALUE,
                broker.node(),
                state.leaderEpoch(),
                state.logEndOffset(),
                state.logEndOffset(),
                lastEpoch,
                state.logStartOffset(),
                state.highWatermark(),
                false,
                false,
                0);
        SimConnection gone = new SimConnection(network, named.node(), broker.node());
        gone.close();
        Request request = new Request(
                named.node(), named.brokerEpoch(), network.prng().uuid(), List.of(new PartitionFetch(key, fetch)), 1);
        new Door(gone, new Deaf()).onRequest(broker, request);
    }

    /** A listener that ignores all responses. */
    private static final class Deaf implements ReplicaFetchSender.Listener {
        @Override
        public void onReply(PartitionKey key, FetchReply reply) {
            // Only the forged fetch's effect on the leader matters.
        }

        @Override
        public void onBroken(String reason) {
            // A broken stream is irrelevant to a forged fetch.
        }

        @Override
        public void afterReplies(PartitionKey key, Runnable task) {
            task.run();
        }
    }
}
