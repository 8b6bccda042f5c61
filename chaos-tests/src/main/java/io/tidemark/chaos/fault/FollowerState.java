// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.fault;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.chaos.process.ProcessCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A node's current view of a partition. It is queried directly, because the state watch's samples are too stale for faults
 * that depend on millisecond timing.
 *
 * @param isr the committed ISR in the node's view
 * @param logEnd the replica's log end offset
 */
record FollowerState(List<Integer> isr, long logEnd) {
    /** Queries a node. Returns empty if it does not respond or does not host the replica. */
    static Optional<FollowerState> of(Battlefield field, int nodeId, int partition) {
        JsonObject state = ProcessCluster.state(field.cluster().plan(nodeId));
        if (state == null) {
            return Optional.empty();
        }
        for (JsonElement element : state.getAsJsonArray("partitions")) {
            JsonObject one = element.getAsJsonObject();
            if (one.get("topic").getAsString().equals(field.topic())
                    && one.get("partition").getAsInt() == partition) {
                return Optional.of(of(one.getAsJsonObject("state")));
            }
        }
        return Optional.empty();
    }

    private static FollowerState of(JsonObject state) {
        List<Integer> isr = new ArrayList<>();
        state.getAsJsonArray("committedIsr").forEach(member -> isr.add(member.getAsInt()));
        return new FollowerState(isr, state.get("logEndOffset").getAsLong());
    }
}
