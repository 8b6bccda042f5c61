// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import java.util.ArrayList;
import java.util.List;

/** Reports how many failures a quorum of a given size tolerates. Pure. */
final class QuorumCheckup {
    private static final String RESIZE = "use three or five voters";

    private QuorumCheckup() {}

    static List<Finding> run(int voterCount, int downCount) {
        if (voterCount == 0) {
            return List.of();
        }
        List<Finding> findings = new ArrayList<>();
        int tolerated = (voterCount - 1) / 2;
        if (tolerated == 0) {
            findings.add(new Finding(
                    FindingCode.QUORUM_NOT_REDUNDANT,
                    Resource.QUORUM,
                    "has " + voterCount + " voter(s): losing one stops leader elections and topic changes",
                    RESIZE));
        } else {
            findings.add(new Finding(
                    FindingCode.QUORUM_FAULT_TOLERANCE,
                    Resource.QUORUM,
                    "has " + voterCount + " voters and tolerates the loss of "
                            + (downCount == 0
                                    ? tolerated
                                    : Math.max(0, tolerated - downCount) + " more, with " + downCount + " down"),
                    ""));
        }
        if (voterCount > 1 && voterCount % 2 == 0) {
            findings.add(new Finding(
                    FindingCode.QUORUM_EVEN_SIZE,
                    Resource.QUORUM,
                    "has an even number of voters and tolerates no more failures than with one fewer",
                    RESIZE));
        }
        return findings;
    }
}
