// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.metadata.image.Endpoint;
import io.tidemark.names.PeerAddresses;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconnects to a voter as soon as the network path to it returns. Ratis keeps its connections through a partition, and TCP's
 * retransmission back-off would leave them idle for about as long again. A voter that is only slow keeps its connections.
 * A silent voter whose name has a new address is reconnected too: another process may keep the old connections open.
 */
final class PathWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PathWatch.class);
    private static final int INTERVAL_MS = 1_000;
    private static final int CONNECT_TIMEOUT_MS = 1_000;

    private final Supplier<Map<Integer, Endpoint>> peers;
    private final IntPredicate isSilent;
    private final Predicate<Endpoint> hasPath;
    private final Function<Endpoint, Set<InetAddress>> lookUp;
    private final IntConsumer reconnect;
    private final Map<Integer, Set<InetAddress>> addresses = new HashMap<>();
    private final Set<Integer> unreachable = new TreeSet<>();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread watching = new Thread(task, "path-watch");
        watching.setDaemon(true);
        return watching;
    });

    /**
     * @param peers the Raft addresses of the other voters
     * @param lookUp empty if the name does not resolve
     */
    PathWatch(
            Supplier<Map<Integer, Endpoint>> peers,
            IntPredicate isSilent,
            Predicate<Endpoint> hasPath,
            Function<Endpoint, Set<InetAddress>> lookUp,
            IntConsumer reconnect) {
        this.lookUp = lookUp;
        this.peers = peers;
        this.isSilent = isSilent;
        this.hasPath = hasPath;
        this.reconnect = reconnect;
    }

    void start() {
        Runnable guarded = () -> {
            try {
                check();
            } catch (RuntimeException failed) {
                LOG.debug("Failed to check the paths to the voters", failed);
            }
        };
        var unused = thread.scheduleWithFixedDelay(guarded, INTERVAL_MS, INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    /** Probes the voters that are silent or were unreachable. One thread. */
    void check() {
        Map<Integer, Endpoint> current = peers.get();
        unreachable.retainAll(current.keySet());
        addresses.keySet().retainAll(current.keySet());
        current.forEach((nodeId, endpoint) -> {
            addresses.computeIfAbsent(nodeId, first -> lookUp.apply(endpoint));
            if (!unreachable.contains(nodeId) && !isSilent.test(nodeId)) {
                return;
            }
            if (!hasPath.test(endpoint)) {
                unreachable.add(nodeId);
                return;
            }
            boolean hasMoved = hasMoved(nodeId, endpoint);
            if (unreachable.remove(nodeId) || hasMoved) {
                LOG.info("Voter {} at {} is reachable again; reconnecting", nodeId, endpoint);
                reconnect.accept(nodeId);
            }
        });
    }

    private boolean hasMoved(int nodeId, Endpoint endpoint) {
        Set<InetAddress> found = lookUp.apply(endpoint);
        return !found.isEmpty() && !found.equals(addresses.put(nodeId, found));
    }

    static Set<InetAddress> lookUp(Endpoint endpoint) {
        try {
            return Set.copyOf(PeerAddresses.ofProcess().resolve(endpoint.host()));
        } catch (UnknownHostException unknown) {
            return Set.of();
        }
    }

    /** Whether the host responds. A refusal is a response: the voter has exited, and Ratis notices that by itself. */
    static boolean responds(Endpoint endpoint) {
        try (SocketChannel channel = SocketChannel.open()) {
            channel.socket().connect(ProcessProbe.addressOf(endpoint), CONNECT_TIMEOUT_MS);
            return true;
        } catch (ConnectException refused) {
            return true;
        } catch (IOException failed) {
            return false;
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
