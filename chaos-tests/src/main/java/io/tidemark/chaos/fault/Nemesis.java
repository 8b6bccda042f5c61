// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.fault;

import java.io.IOException;
import java.time.Duration;

/** One kind of fault. Stateless; called by one thread. */
public interface Nemesis {
    /** The name that selects this fault on the command line. */
    String name();

    /** Whether this cluster and machine support the fault. */
    boolean suits(Battlefield field);

    /** Whether it cuts or slows links. Other faults run without proxies, so a dead node's port refuses connections. */
    default boolean usesNetwork() {
        return false;
    }

    /** Whether it needs the agent that changes a node's clock or disk. */
    default boolean usesSeams() {
        return false;
    }

    /** Whether it takes records from a replica in a way that the node cannot detect. */
    default boolean losesRecordsUndetected() {
        return false;
    }

    /** Injects the fault and returns without waiting for {@link #hold} to elapse. */
    Injury strike(Battlefield field) throws IOException;

    /** How long the fault stays in effect before it is healed. */
    Duration hold();
}
