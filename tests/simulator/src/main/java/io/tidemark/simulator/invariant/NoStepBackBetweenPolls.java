// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.invariant;

import io.tidemark.simulator.history.History;
import java.util.List;

/** A client's poll never returns a record that precedes its position (nonmonotonic-poll). */
public final class NoStepBackBetweenPolls implements HistoryInvariant {
    /** Stateless. */
    public NoStepBackBetweenPolls() {}

    @Override
    public List<String> violations(History history) {
        return PollPairs.between(history, distance -> distance < 1, "stepped back between polls");
    }
}
