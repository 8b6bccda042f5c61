// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.source;

import io.tidemark.client.metadata.NodeAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Routes the fetches of any kind of source. Its nodes take turns at naming the leaders, so that one with stale metadata cannot stall
 * the link. Lookups run on the refresher's thread.
 */
public abstract class RoutedSource implements BatchSource {
    protected final RouteRefresher refresher = new RouteRefresher(this::lookUp);
    private final List<NodeAddress> bootstrap;
    private final String clusterId;
    private List<NodeAddress> live = List.of();
    private @Nullable SourceRoutes foreign;
    private int turn;

    /** Starts a thread, so a subclass must have done whatever can fail. */
    protected RoutedSource(List<NodeAddress> bootstrap, String clusterId) {
        this.bootstrap = bootstrap;
        this.clusterId = clusterId;
    }

    /** The routes as one node knows them; null if it is starting, or is not {@linkplain #isSource the source's}. */
    protected abstract @Nullable SourceRoutes ask(NodeAddress node, Set<String> topics)
            throws ExecutionException, InterruptedException;

    protected abstract String describe(NodeAddress node, ExecutionException failure);

    /** Sends a fetch to the broker that leads all its partitions. */
    protected abstract void send(SourceFetch fetch, List<SourceRoutes.Leader> leaders, Consumer<List<SourceRead>> done);

    @Override
    public final int leaderOf(SourcePartition partition) {
        return refresher.routes().leaderId(partition);
    }

    @Override
    public final void fetch(SourceFetch fetch, Consumer<List<SourceRead>> done) {
        SourceRoutes routes = refresher.routesFor(fetch);
        List<SourceRoutes.Leader> leaders = routes.leaders(fetch);
        if (leaders.isEmpty()) {
            done.accept(refresher.observe(routes.explain(fetch)));
        } else {
            send(fetch, leaders, done);
        }
    }

    private SourceRoutes lookUp(Set<String> topics) {
        List<NodeAddress> nodes = new ArrayList<>(live);
        Collections.rotate(nodes, turn++);
        nodes.addAll(bootstrap);
        String problem = "";
        foreign = null;
        for (NodeAddress node : new LinkedHashSet<>(nodes)) {
            try {
                SourceRoutes routes = ask(node, topics);
                if (routes != null) {
                    return routes;
                }
                problem = node + " is starting";
            } catch (ExecutionException failure) {
                problem = describe(node, failure);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        if (foreign != null) {
            return foreign;
        }
        throw new SourceException("no node of the source cluster responds: " + problem, null);
    }

    /** Checks the cluster id that a node has sent, which is empty while it starts. A node of another cluster loses its turn. */
    protected final boolean isSource(NodeAddress node, String actualId) {
        boolean isSource = clusterId.equals(actualId);
        if (!isSource && !"".equals(actualId)) {
            live = live.stream().filter(known -> !known.equals(node)).toList();
            foreign = SourceRoutes.wrongCluster(clusterId, actualId);
        }
        return isSource;
    }

    /** These take the next turns, unless there are none. */
    protected final void onBrokers(List<NodeAddress> brokers) {
        live = brokers.isEmpty() ? live : brokers;
    }
}
