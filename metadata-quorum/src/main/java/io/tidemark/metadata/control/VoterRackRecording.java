// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.SetVoterRacks;
import io.tidemark.metadata.image.VoterRacks;

/** Maintains {@link VoterRacks}. */
final class VoterRackRecording {
    private VoterRackRecording() {}

    static Decision decide(ClusterDraft cluster, SetVoterRacks command) {
        for (int nodeId : cluster.before().rows(VoterRacks.TABLE).keySet()) {
            if (!command.racks().containsKey(nodeId)) {
                cluster.remove(VoterRacks.TABLE, nodeId);
            }
        }
        command.toProto().getVotersList().forEach(row -> cluster.put(VoterRacks.TABLE, row));
        return cluster.done();
    }
}
