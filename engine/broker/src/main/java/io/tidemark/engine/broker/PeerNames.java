// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.engine.runtime.NamedThreads;
import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.names.PeerAddresses;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Keeps the addresses of all voters and brokers current. A failover connects to peers that this node has never needed before. */
final class PeerNames implements AutoCloseable {
    private static final long INTERVAL_SECONDS = 10;

    private final List<VoterAddress> voters;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(new NamedThreads("tidemark-peer-names"));
    private volatile Map<Integer, BrokerImage> brokers = Map.of();

    PeerNames(List<VoterAddress> voters) {
        this.voters = voters;
        var unused = thread.scheduleWithFixedDelay(this::refresh, 0, INTERVAL_SECONDS, TimeUnit.SECONDS);
    }

    /** Looks up the brokers that have registered since the last image. Does not block. */
    void onImage(ClusterImage image) {
        Map<Integer, BrokerImage> before = brokers;
        brokers = image.brokers();
        for (BrokerImage broker : image.brokers().values()) {
            BrokerImage known = before.get(broker.brokerId());
            if (known == null || known.brokerEpoch() != broker.brokerEpoch()) {
                PeerAddresses.ofProcess().refresh(broker.endpoint().host());
            }
        }
    }

    private void refresh() {
        Stream.concat(
                        voters.stream().flatMap(voter -> Stream.of(voter.raft(), voter.grpc())),
                        brokers.values().stream().map(BrokerImage::endpoint))
                .forEach(peer -> PeerAddresses.ofProcess().refresh(peer.host()));
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
