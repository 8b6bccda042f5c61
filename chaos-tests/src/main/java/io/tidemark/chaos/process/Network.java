// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.process;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The network between nodes and clients, with operations to inject faults into it. Not thread-safe. */
public interface Network extends AutoCloseable {
    /** Assigns the nodes their addresses. Call it once. */
    List<NodePlan> plan(Path directory, int nodeCount) throws IOException;

    /** The command prefix that runs a node inside this network. */
    List<String> prefix(int nodeId);

    /** Records a node's current process. */
    void placed(int nodeId, long pid);

    /** Starts silently dropping the traffic on the link. */
    void cut(Link link) throws IOException;

    /** Undoes one cut. */
    void mend(Link link) throws IOException;

    /** Whether {@link #slow} is possible. */
    boolean canSlow();

    /** Starts delaying the traffic on the link. */
    void slow(Link link, int delayMs) throws IOException;

    /**
     * Whether there is evidence since {@link #cut} that the link is cut in its direction. Either bytes sent over it are
     * being held, or the kernel blackholes its packets and a connection between its ends cannot be established.
     */
    boolean isSeenCut(Link link) throws IOException;

    /** Whether the link has had no traffic since {@link #cut}, so that its state cannot be observed. */
    boolean isIdle(Link link);

    /** Undoes every cut and delay. */
    void heal() throws IOException;

    @Override
    void close() throws IOException;
}
