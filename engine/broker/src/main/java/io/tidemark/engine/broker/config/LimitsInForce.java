// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import io.netty.util.NetUtil;
import io.tidemark.engine.runtime.NamedThreads;
import io.tidemark.engine.transport.connection.ConnectionLimits;
import io.tidemark.metadata.control.StoredLimits;
import io.tidemark.v1.ConfigEntry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a node's {@link ConnectionLimits} equal to its settings and the limits that are stored in the cluster. Thread-safe. */
public final class LimitsInForce implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LimitsInForce.class);
    private static final long RETRY_MS = 1_000;

    private final NodeValues config;
    private final ConnectionLimits target;
    private final Names names;

    /** A name lookup can block, so it has its own thread. Only the latest change waits for it. */
    private final ThreadPoolExecutor resolver = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(1),
            new NamedThreads("tidemark-limit-resolver"),
            new ThreadPoolExecutor.DiscardOldestPolicy());

    private Map<String, String> clusterConfigs = Map.of();
    private Map<String, Integer> overrides;

    /** The addresses of the host names in the overrides, as far as they are resolved. */
    private final Map<String, List<InetAddress>> resolved = new HashMap<>();

    /** The name service. */
    interface Names {
        InetAddress[] addresses(String host) throws UnknownHostException;
    }

    /** Applies the node's own settings. */
    public LimitsInForce(NodeValues config, ConnectionLimits target) throws IOException {
        this(config, target, InetAddress::getAllByName);
    }

    LimitsInForce(NodeValues config, ConnectionLimits target, Names names) throws IOException {
        this.names = names;
        this.config = config;
        this.target = target;
        overrides = StoredLimits.parseOverrides(value(StoredLimits.OVERRIDES));
        for (String host : overrides.keySet()) {
            try {
                resolved.put(host, List.of(names.addresses(host)));
            } catch (UnknownHostException unknown) {
                throw new IOException("cannot resolve " + host + "; correct " + StoredLimits.OVERRIDES, unknown);
            }
        }
        apply();
    }

    private List<ConfigEntry> describe() {
        return StoredLimits.NAMES.stream().map(this::inForce).toList();
    }

    /** Applies the stored limits without blocking. The override of a new host name follows when it is resolved. */
    public synchronized void onClusterConfigs(Map<String, String> changed) {
        if (changed.equals(clusterConfigs)) {
            return;
        }
        List<ConfigEntry> before = describe();
        if (ConfigKey.CONNECTIONS.isLockedOut(config, changed)
                && !ConfigKey.CONNECTIONS.isLockedOut(config, clusterConfigs)) {
            LOG.warn(
                    "Ignoring the stored limits per address: with this broker's settings they admit no client. Store"
                            + " both {} and {}, or remove them",
                    StoredLimits.PER_ADDRESS,
                    StoredLimits.OVERRIDES);
        }
        clusterConfigs = changed;
        List<ConfigEntry> after = describe();
        if (after.equals(before)) {
            return;
        }
        after.stream()
                .filter(limit -> !before.contains(limit))
                .forEach(limit -> LOG.info("{} is now '{}'", limit.getName(), limit.getValue()));
        overrides = StoredLimits.parseOverrides(value(StoredLimits.OVERRIDES));
        resolved.keySet().retainAll(overrides.keySet());
        apply();
        List<String> hosts = overrides.keySet().stream()
                .filter(host -> NetUtil.createInetAddressFromIpAddressString(host) == null)
                .toList();
        if (!hosts.isEmpty()) {
            resolver.execute(() -> resolve(hosts));
        }
    }

    /** Repeats the lookups that fail, until the limits change. A node can start before its name server. */
    private void resolve(List<String> hosts) {
        List<String> left = new ArrayList<>(hosts);
        left.removeIf(this::tryToResolve);
        left.forEach(host -> LOG.warn("Failed to resolve {} of {}; retrying", host, StoredLimits.OVERRIDES));
        while (!left.isEmpty() && resolver.getQueue().isEmpty() && !resolver.isShutdown()) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MS));
            left.removeIf(this::tryToResolve);
        }
    }

    /** Returns false if the name is still needed. */
    private boolean tryToResolve(String host) {
        try {
            if (isWanted(host)) {
                onResolved(host, List.of(names.addresses(host)));
            }
            return true;
        } catch (UnknownHostException unknown) {
            return false;
        }
    }

    private synchronized boolean isWanted(String host) {
        return overrides.containsKey(host) && !resolver.isShutdown();
    }

    private synchronized void onResolved(String host, List<InetAddress> addresses) {
        if (overrides.containsKey(host)) {
            resolved.put(host, addresses);
            apply();
        }
    }

    private void apply() {
        Map<InetAddress, Integer> limits = new HashMap<>();
        overrides.forEach((host, limit) -> {
            InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
            (literal == null ? resolved.getOrDefault(host, List.of()) : List.of(literal))
                    .forEach(address -> limits.put(address, limit));
        });
        int others = Integer.parseInt(value(StoredLimits.PER_ADDRESS));
        target.limitAddresses(address -> limits.getOrDefault(address, others));
        target.limitClients(Integer.parseInt(value(StoredLimits.TOTAL)));
    }

    private String value(String name) {
        return inForce(name).getValue().strip();
    }

    private ConfigEntry inForce(String name) {
        return ConfigKey.CONNECTIONS.levels(config, clusterConfigs, name).get(0);
    }

    @Override
    public void close() {
        resolver.shutdownNow();
    }
}
