// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.quorum;

import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.v1.QuorumVoter;
import java.util.List;
import java.util.Map;

/** Renders voters as text and JSON. */
final class QuorumText {
    private QuorumText() {}

    static void voters(Session session, OutputOptions output, List<QuorumVoter> voters) {
        if (output.isJson()) {
            session.terminal().json(Map.of("voters", json(voters)));
        } else {
            voters.forEach(voter -> session.terminal().line(line(voter)));
        }
    }

    static String line(QuorumVoter voter) {
        return "Voter: " + voter.getNodeId() + "  Address: " + voter.getAddress()
                + (voter.getRaftAddress().isEmpty() ? "" : "  Quorum address: " + voter.getRaftAddress())
                + (voter.getRack().isEmpty() ? "" : "  Rack: " + voter.getRack());
    }

    static List<Voter> json(List<QuorumVoter> voters) {
        return voters.stream()
                .map(voter -> new Voter(voter.getNodeId(), voter.getAddress(), voter.getRaftAddress(), voter.getRack()))
                .toList();
    }

    record Voter(int id, String address, String quorumAddress, String rack) {}
}
