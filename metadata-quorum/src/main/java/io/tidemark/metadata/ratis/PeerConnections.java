// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpcWithProxy;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.util.PeerProxyMap;

/**
 * Points Ratis' connection to a peer at another address. Ratis has no API for this: {@code PeerProxyMap} keeps the
 * first address it sees for a peer id, and {@code setConfiguration} ignores a change of address. So this replaces the
 * peer in the map's entry by reflection. {@code VoterMoveTest} fails if a Ratis upgrade changes these fields.
 */
final class PeerConnections {
    private PeerConnections() {}

    /** Does nothing if the peer already has this address. May block for seconds while the old connection closes. */
    static void route(RaftServer server, RaftPeer peer) {
        PeerProxyMap<?> proxies = ((RaftServerRpcWithProxy<?, ?>) server.getServerRpc()).getProxies();
        synchronized (RatisFields.get(proxies, "resetLock")) {
            proxies.addRaftPeers(peer);
            Map<?, ?> entries = (Map<?, ?>) RatisFields.get(proxies, "peers");
            Object entry = Objects.requireNonNull(entries.get(peer.getId()));
            if (((RaftPeer) RatisFields.get(entry, "peer")).getAddress().equals(peer.getAddress())) {
                return;
            }
            RatisFields.set(entry, "peer", peer);
        }
        proxies.resetProxy(peer.getId());
    }

    /** Drops the connections to a peer at once, so that Ratis makes new ones. Its own close would wait seconds for each. */
    static void reconnect(RaftServer server, RaftPeerId peer) throws IOException {
        PeerProxyMap<?> proxies = ((RaftServerRpcWithProxy<?, ?>) server.getServerRpc()).getProxies();
        Object client = proxies.getProxy(peer);
        for (String name : List.of("channel", "hbChannel")) {
            if (RatisFields.get(client, name) instanceof ManagedChannel channel) {
                channel.shutdownNow();
            }
        }
        proxies.resetProxy(peer);
    }
}
