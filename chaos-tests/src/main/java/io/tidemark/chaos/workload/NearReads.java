// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.workload;

import io.tidemark.chaos.history.Membership;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads each node's partitions once from that node's rack, where it is the only node, so that every in-sync replica is
 * read. The leader redirects such a consumer to the replica in its rack and returns no records (KIP-392). Node metrics
 * confirm the source: while only that consumer is reading, its rack's node serves more than all other nodes.
 */
final class NearReads implements Runnable {
    private static final String RACK = "client.rack";

    private final ClientContext context;
    private final GivenBytes given;
    private final List<String> unproven = new ArrayList<>();

    NearReads(ClientContext context, GivenBytes given) {
        this.context = context;
        this.given = given;
    }

    @Override
    public void run() {
        inSync().forEach((nodeId, partitions) -> {
            Map<Integer, Long> before = given.byNode();
            new LastReader(context, context.plan().config().with(RACK, given.rack(nodeId)), partitions).run();
            note(nodeId, before, given.byNode());
        });
    }

    /** By node. With more brokers than replicas, a node lacks some partitions, and others would serve those. */
    private Map<Integer, List<Integer>> inSync() {
        Map<Integer, List<Integer>> partitions = new TreeMap<>();
        for (Membership membership :
                LastMembers.of(context.plan(), List.of(context.plan().topic()))) {
            membership.isr().forEach(nodeId -> partitions
                    .computeIfAbsent(nodeId, unused -> new ArrayList<>())
                    .add(membership.partition()));
        }
        partitions.values().forEach(Collections::sort);
        return partitions;
    }

    private void note(int nodeId, Map<Integer, Long> before, Map<Integer, Long> after) {
        long near = 0;
        long far = 0;
        for (Map.Entry<Integer, Long> entry : after.entrySet()) {
            long bytes = entry.getValue() - before.getOrDefault(entry.getKey(), 0L);
            if (entry.getKey() == nodeId) {
                near = bytes;
            } else {
                far += bytes;
            }
        }
        if (near <= far) {
            unproven.add("nothing shows that the last read beside node " + nodeId + " came from it: it gave " + near
                    + " bytes and others gave " + far);
        }
    }

    /** The nodes for which there is no evidence that they served reads; complete once the reads have ended. */
    List<String> unproven() {
        return List.copyOf(unproven);
    }
}
