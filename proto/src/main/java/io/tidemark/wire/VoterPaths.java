// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import io.tidemark.v1.QuorumVoter;
import java.util.List;

/** Interprets the voters' reports of whom they cannot reach. Pure. */
public final class VoterPaths {
    private VoterPaths() {}

    /** Whether one of these voters could collect that many votes from them. */
    public static boolean canElect(List<QuorumVoter> voters, int majority) {
        return voters.stream()
                .anyMatch(candidate -> voters.stream()
                                .filter(voter -> !areApart(candidate, voter))
                                .count()
                        >= majority);
    }

    /** One report is not enough: it may be about a voter that has just returned. */
    public static boolean areApart(QuorumVoter one, QuorumVoter other) {
        return one.getUnreachableVotersList().contains(other.getNodeId())
                && other.getUnreachableVotersList().contains(one.getNodeId());
    }
}
