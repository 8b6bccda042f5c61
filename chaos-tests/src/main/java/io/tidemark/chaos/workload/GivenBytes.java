// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.workload;

import java.util.Map;

/** Reports the bytes that the nodes have sent to consumers. */
public interface GivenBytes {
    /** The bytes of batches that each node has sent to consumers, by node id. Unreachable nodes are left out. */
    Map<Integer, Long> byNode();

    /** The rack of a node, which it shares with no other. */
    String rack(int nodeId);
}
