// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.mirror;

import io.tidemark.chaos.process.Link;
import java.io.IOException;
import java.util.stream.Stream;

/** A fault of the network between the clusters. Clients and replication are not affected. */
enum LinkFault {
    NONE,
    BLOCK_REQUESTS,
    BLOCK_RESPONSES,
    /** One source node is unreachable, so group offsets can arrive while their records do not. */
    BLOCK_ONE_NODE,
    DELAY;

    private static final int DELAY_MS = 300;

    void inject(Sites sites, int sourceNode) throws IOException {
        for (Link link : this == BLOCK_REQUESTS ? sites.requests() : sites.responses()) {
            if (this == DELAY) {
                sites.source.network().slow(link, DELAY_MS);
            } else if (this != NONE && (this != BLOCK_ONE_NODE || link.from() == sourceNode)) {
                sites.source.network().cut(link);
            }
        }
    }

    /** Whether a block has held back any bytes, which shows that it took effect. */
    static boolean hasBlockedTraffic(Sites sites) throws IOException {
        for (Link link : Stream.concat(sites.requests().stream(), sites.responses().stream())
                .toList()) {
            if (sites.source.network().isSeenCut(link)) {
                return true;
            }
        }
        return false;
    }
}
