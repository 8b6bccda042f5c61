// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.mirror;

import io.tidemark.chaos.process.Link;
import io.tidemark.chaos.process.ProcessCluster;
import java.io.IOException;
import java.util.List;

/** A fault of one cluster. */
enum SiteFault {
    NONE,
    KILL,
    KILL_ALL,
    FREEZE,
    /** The node loses its peers, while clients and the other cluster still reach it. */
    ISOLATE;

    void inject(ProcessCluster cluster, int victim) throws IOException {
        switch (this) {
            case NONE -> {}
            case KILL -> cluster.kill(List.of(victim));
            case KILL_ALL -> cluster.kill(cluster.nodeIds());
            case FREEZE -> cluster.freeze(victim);
            case ISOLATE -> {
                for (int peer : cluster.nodeIds()) {
                    if (peer != victim) {
                        cluster.network().cut(new Link(victim, peer, Link.Lane.ALL));
                        cluster.network().cut(new Link(peer, victim, Link.Lane.ALL));
                    }
                }
            }
        }
    }
}
