// SPDX-License-Identifier: Apache-2.0
package io.tidemark.disk;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.Pipe;
import java.util.ArrayList;
import java.util.List;

/**
 * Divides a node's file descriptors, so that connections cannot take those that its logs need. The logs come first, then a fixed
 * number for libraries, threads, the metadata log and outgoing connections. Incoming connections share the rest.
 *
 * @param max the most descriptors that the process may have open
 */
public record Descriptors(long max) {
    private static final long USUAL_MAX = 65_536;

    /** An eighth of the limit may be open logs, with four files each, and an eighth more of them may be waiting to close. */
    private static final int LOG_SIXTEENTHS = 9;

    private static final int FIXED = 256;
    private static final int SHARE_MIN = 8;

    /** Each broker makes four connections to every other one. */
    private static final int NODES_MIN = 64;

    /** With two descriptors each, enough to open a log and start a segment. */
    private static final int PROBE_PIPES = 4;

    /** With this process's current limit. */
    public static Descriptors ofProcess() {
        long max = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount()
                : USUAL_MAX;
        // An unlimited process reports a negative number.
        return new Descriptors(max > 0 ? Math.min(max, Integer.MAX_VALUE) : Integer.MAX_VALUE);
    }

    /** Whether this process can open a few more files now. */
    public static boolean areAvailable() {
        List<Pipe> pipes = new ArrayList<>();
        try {
            try {
                while (pipes.size() < PROBE_PIPES) {
                    pipes.add(Pipe.open());
                }
                return true;
            } finally {
                for (Pipe pipe : pipes) {
                    pipe.sink().close();
                    pipe.source().close();
                }
            }
        } catch (IOException exhausted) {
            return false;
        }
    }

    /** How many this process has open; negative if the system does not report that. */
    public long open() {
        try {
            return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                    ? unix.getOpenFileDescriptorCount()
                    : -1;
        } catch (InternalError noneLeftForCounting) {
            return max;
        }
    }

    /** Client connections of all listeners. An eighth more may wait for their login. */
    public int clients() {
        return share(2);
    }

    /** Connections to the gRPC ports whose kind is not known yet. */
    public int arrivals() {
        return share(8);
    }

    /**
     * The limit for each kind of connection from other nodes. Under a low limit it may exceed its share: a lack of descriptors
     * passes, but a refused broker could never replicate or end a transaction.
     */
    public int nodes() {
        return Math.max(NODES_MIN, others());
    }

    /** The limit for each other kind of incoming connection. */
    public int others() {
        return share(16);
    }

    private int share(int parts) {
        long connections = Math.max(max / 8, max - max / 16 * LOG_SIXTEENTHS - FIXED);
        return (int) Math.max(SHARE_MIN, connections / parts);
    }
}
