// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import io.tidemark.v1.VoterRack;
import java.util.SortedMap;
import java.util.TreeMap;

/** The {@code broker.rack} of each voter, which the active controller records within a few seconds of a change. */
public final class VoterRacks {
    /** By node id. */
    public static final Table<Integer, VoterRack> TABLE =
            Table.of("voter_racks", VoterRack.parser(), VoterRack::getNodeId);

    private VoterRacks() {}

    /** Every voter by node id, with "" if its rack is unset or unknown. Empty while no voter is known to have a rack. */
    public static SortedMap<Integer, String> all(ClusterImage image) {
        SortedMap<Integer, String> racks = new TreeMap<>();
        image.rows(TABLE).forEach((nodeId, row) -> racks.put(nodeId, row.getRack()));
        return racks;
    }

    /** A voter's rack; "" if it is unset or unknown. */
    public static String of(ClusterImage image, int nodeId) {
        VoterRack row = image.rows(TABLE).get(nodeId);
        return row == null ? "" : row.getRack();
    }
}
