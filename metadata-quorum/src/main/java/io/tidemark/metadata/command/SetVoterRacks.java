// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import io.tidemark.v1.VoterRack;
import io.tidemark.v1.VoterRackList;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Replaces the recorded racks of the voters. Controller only.
 *
 * @param racks by node id
 */
public record SetVoterRacks(SortedMap<Integer, String> racks) implements ClusterCommand.Extension {
    /** Copies the racks. */
    public SetVoterRacks {
        racks = Collections.unmodifiableSortedMap(new TreeMap<>(racks));
    }

    public static SetVoterRacks of(VoterRackList message) {
        SortedMap<Integer, String> racks = new TreeMap<>();
        message.getVotersList().forEach(row -> racks.put(row.getNodeId(), row.getRack()));
        return new SetVoterRacks(racks);
    }

    public VoterRackList toProto() {
        VoterRackList.Builder message = VoterRackList.newBuilder();
        racks.forEach((nodeId, rack) ->
                message.addVoters(VoterRack.newBuilder().setNodeId(nodeId).setRack(rack)));
        return message.build();
    }
}
