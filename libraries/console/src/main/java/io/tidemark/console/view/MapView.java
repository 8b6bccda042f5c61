// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.view;

import io.tidemark.console.http.Query;
import io.tidemark.console.source.Topology;
import java.util.List;

/** One page of the broker-by-partition map, with the totals of the same moment. */
record MapView(ClusterTotals cluster, Page<PartitionRow> partitions) {
    private static final int CELLS_MAX = 3_000;
    private static final int PARTITIONS_MAX = 500;

    static MapView of(Topology topology, Query query) {
        List<PartitionRow> rows = topology.matching(query::matches)
                .flatMap(topic -> topic.getPartitionsList().stream()
                        .map(partition -> PartitionRow.of(topic.getName(), partition)))
                .filter(row -> !query.has("problems") || row.state() != PartitionRow.State.IN_SYNC)
                .toList();
        int columns = CELLS_MAX / Math.max(1, topology.cluster().getBrokersCount());
        return new MapView(
                ClusterTotals.of(topology), Page.of(rows, query, Math.max(1, Math.min(PARTITIONS_MAX, columns))));
    }
}
