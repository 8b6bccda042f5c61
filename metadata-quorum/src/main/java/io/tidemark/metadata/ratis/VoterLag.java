// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * How far a voter trails the active controller.
 *
 * @param entries log entries that the controller has stored and the voter has not; -1 if it has confirmed none in this
 *     term
 * @param silenceMs time since its last response
 */
public record VoterLag(int nodeId, long entries, long silenceMs) {
    static List<VoterLag> of(QuorumDivision division) {
        Map<RaftPeerId, Long> stored = division.storedIndices();
        long end = stored.values().stream().mapToLong(Long::longValue).max().orElse(-1);
        // While a voter's disk is being replaced, two peers can have the same node id.
        Map<Integer, VoterLag> lags = new TreeMap<>();
        division.followers().forEach(follower -> {
            RaftPeerId peer = RaftPeerId.valueOf(follower.getId().getId());
            long index = stored.getOrDefault(peer, -1L);
            int nodeId = QuorumIdentity.nodeId(peer);
            lags.put(nodeId, new VoterLag(nodeId, index < 0 ? -1 : end - index, follower.getLastRpcElapsedTimeMs()));
        });
        return List.copyOf(lags.values());
    }
}
