// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import java.io.IOException;
import java.lang.reflect.Field;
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
        try {
            synchronized (field(PeerProxyMap.class, "resetLock").get(proxies)) {
                proxies.addRaftPeers(peer);
                Map<?, ?> entries =
                        (Map<?, ?>) field(PeerProxyMap.class, "peers").get(proxies);
                Object entry = Objects.requireNonNull(entries.get(peer.getId()));
                Field target = field(entry.getClass(), "peer");
                if (((RaftPeer) target.get(entry)).getAddress().equals(peer.getAddress())) {
                    return;
                }
                target.set(entry, peer);
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of Apache Ratis is not supported", e);
        }
        proxies.resetProxy(peer.getId());
    }

    /** Drops the connections to a peer at once, so that Ratis makes new ones. Its own close would wait seconds for each. */
    static void reconnect(RaftServer server, RaftPeerId peer) throws IOException {
        PeerProxyMap<?> proxies = ((RaftServerRpcWithProxy<?, ?>) server.getServerRpc()).getProxies();
        Object client = proxies.getProxy(peer);
        try {
            for (String name : List.of("channel", "hbChannel")) {
                if (field(client.getClass(), name).get(client) instanceof ManagedChannel channel) {
                    channel.shutdownNow();
                }
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of Apache Ratis is not supported", e);
        }
        proxies.resetProxy(peer);
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
