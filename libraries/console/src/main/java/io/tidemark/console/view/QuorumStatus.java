// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.view;

import io.tidemark.v1.DescribeQuorumResponse;
import io.tidemark.v1.QuorumVoter;
import io.tidemark.v1.VoterReplication;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The metadata quorum. Without a controller, no voter's progress is known. */
record QuorumStatus(int controller, long term, long appliedIndex, int featureLevel, List<Voter> voters) {
    record Voter(
            int id,
            String address,
            String raftAddress,
            @Nullable Boolean replicating,
            @Nullable Long matchIndex,
            @Nullable Long lag) {}

    static QuorumStatus of(DescribeQuorumResponse quorum) {
        long lastIndex = quorum.getReplicationList().stream()
                .mapToLong(VoterReplication::getMatchIndex)
                .max()
                .orElse(-1);
        List<Voter> voters = new ArrayList<>();
        for (QuorumVoter voter : quorum.getVotersList()) {
            Optional<VoterReplication> progress = quorum.getReplicationList().stream()
                    .filter(state -> state.getNodeId() == voter.getNodeId())
                    .findFirst();
            Long index =
                    Values.known(progress.map(VoterReplication::getMatchIndex).orElse(-1L));
            voters.add(new Voter(
                    voter.getNodeId(),
                    voter.getAddress(),
                    voter.getRaftAddress(),
                    progress.map(VoterReplication::getReplicating).orElse(null),
                    index,
                    index == null ? null : lastIndex - index));
        }
        voters.sort(Comparator.comparingInt(Voter::id));
        return new QuorumStatus(
                quorum.getController().getNodeId(),
                quorum.getTerm(),
                quorum.getAppliedIndex(),
                quorum.getFeatureLevel(),
                voters);
    }
}
