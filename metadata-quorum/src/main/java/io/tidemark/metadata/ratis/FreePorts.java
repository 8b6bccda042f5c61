// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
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

    private FreePorts() {}

    /** Returns distinct free ports; see {@link #take(int, RandomGenerator)}. */
    public static List<Integer> take(int count) {
        return take(count, RandomGenerator.getDefault());
    }

    /**
     * Returns distinct free ports.
     *
     * @param random picks the ports to try
     * @throws IllegalStateException if too few are free
     */
    public static List<Integer> take(int count, RandomGenerator random) {
        Integer slice = Integer.getInteger(SLICE_PROPERTY);
        int width = (HIGHEST - LOWEST) / (slice == null ? 1 : SLICES);
        int first = LOWEST + (slice == null ? 0 : Math.floorMod(slice, SLICES) * width);
        List<Integer> ports = random.ints(first, first + width)
                .limit(ATTEMPTS)
                .filter(FreePorts::isFree)
                .distinct()
                .limit(count)
                .boxed()
                .toList();
        if (ports.size() < count) {
            throw new IllegalStateException("no " + count + " free ports between " + first + " and " + (first + width));
        }
        return ports;
    }

    /** Whether nobody listens on it. */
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
