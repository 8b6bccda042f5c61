// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import io.tidemark.mirror.source.SourceAddress;
import io.tidemark.mirror.source.SourceProvider;
import io.tidemark.mirror.source.SourceServers;
import io.tidemark.mirror.sync.Links;
import io.tidemark.v1.MirrorLink;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Where a link's source is now, by cluster id. The clients follow a name to whichever cluster responds there, as those of
 * applications must after a failover, so they get the configured address only while none of the stored brokers responds.
 *
 * @param servers all that were asked
 * @param address the servers to connect to, without those that lead to another cluster
 * @param found whether the source has responded
 * @param answered whether any cluster has responded
 */
record SourceSearch(SourceAddress servers, SourceAddress address, boolean found, boolean answered) {
    /** Blocks. Throws if every server leads to another cluster. */
    static SourceSearch run(TargetCluster target, MirrorLink link) {
        SourceAddress servers = target.serversOf(link);
        return of(link, servers, SourceProvider.of(servers).identify(servers, link.getSourceClusterId()));
    }

    /** {@code ids} has the cluster ids of the servers that have responded. */
    static SourceSearch of(MirrorLink link, SourceAddress servers, Map<String, String> ids) {
        String sought = link.getSourceClusterId();
        List<String> possible = SourceServers.of(servers).stream()
                .filter(server -> ids.getOrDefault(server, sought).equals(sought))
                .sorted(Comparator.comparing(server -> !ids.containsKey(server)))
                .toList();
        if (possible.isEmpty()) {
            ids.values().forEach(id -> Links.requireSource(link, id));
        }
        List<String> brokers =
                possible.stream().filter(link.getSourceBrokersList()::contains).toList();
        return new SourceSearch(
                servers,
                SourceServers.with(servers, brokers.stream().anyMatch(ids::containsKey) ? brokers : possible),
                ids.containsValue(sought),
                !ids.isEmpty());
    }

    /** Whether clients that were opened after an earlier search must be replaced. An outage alone is no reason. */
    boolean outdates(SourceSearch earlier) {
        return answered && !Set.copyOf(SourceServers.of(address)).equals(Set.copyOf(SourceServers.of(earlier.address)));
    }
}
