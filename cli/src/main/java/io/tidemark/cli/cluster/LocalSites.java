// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cluster;

import java.util.List;

/** The racks and roles of a local cluster across two sites: two brokers and a voter in each, and a voter in a third. */
final class LocalSites {
    static final String PRIMARY = "east";
    static final int NODE_COUNT = 5;
    static final String SUMMARY = "Sites: east has nodes 1 and 2, west has 3 and 4, and node 5 only votes";

    private static final List<String> RACKS = List.of(PRIMARY, PRIMARY, "west", "west", "third");

    private LocalSites() {}

    static String rackOf(LocalNode node) {
        return RACKS.get(node.nodeId() - 1);
    }

    static boolean isVoter(LocalNode node) {
        return node.nodeId() % 2 == 1;
    }

    static boolean isBroker(LocalNode node) {
        return node.nodeId() < NODE_COUNT;
    }
}
