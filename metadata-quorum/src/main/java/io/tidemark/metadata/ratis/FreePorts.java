// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Finds unused loopback ports for nodes that run on one machine. Any thread. */
public final class FreePorts {
    /** Below the ports that systems hand out to outgoing connections, so that a stopped node's port stays free. */
    private static final int LOWEST = 12_000;

    private static final int HIGHEST = 32_000;
    private static final int ATTEMPTS = 10_000;

    /** JVMs that run side by side get disjoint ranges by setting this property to consecutive numbers. */
    private static final String SLICE_PROPERTY = "tidemark.ports.slice";

    private static final int SLICES = 8;

    private static final int RECENT_MAX = 1_000;

    /** The ports that were returned last. They can be free and still belong to a node that is stopped or not started yet. */
    private static final Set<Integer> RECENT = new LinkedHashSet<>();

    private FreePorts() {}

    /** Returns distinct free ports that no recent call has returned; see {@link #take(int, RandomGenerator)}. */
    public static synchronized List<Integer> take(int count) {
        List<Integer> ports = take(count, RandomGenerator.getDefault(), RECENT);
        RECENT.addAll(ports);
        RECENT.stream().limit(Math.max(0, RECENT.size() - RECENT_MAX)).toList().forEach(RECENT::remove);
        return ports;
    }

    /**
     * Returns distinct free ports.
     *
     * @param random picks the ports to try
     * @throws IllegalStateException if too few are free
     */
    public static List<Integer> take(int count, RandomGenerator random) {
        return take(count, random, Set.of());
    }

    private static List<Integer> take(int count, RandomGenerator random, Set<Integer> excluded) {
        Integer slice = Integer.getInteger(SLICE_PROPERTY);
        int width = (HIGHEST - LOWEST) / (slice == null ? 1 : SLICES);
        int first = LOWEST + (slice == null ? 0 : Math.floorMod(slice, SLICES) * width);
        List<Integer> ports = random.ints(first, first + width)
                .limit(ATTEMPTS)
                .filter(port -> !excluded.contains(port) && isFree(port))
                .distinct()
                .limit(count)
                .boxed()
                .toList();
        if (ports.size() < count) {
            throw new IllegalStateException("no " + count + " free ports between " + first + " and " + (first + width));
        }
        return ports;
    }

    /** Whether the port can be bound on the loopback address. */
    public static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
