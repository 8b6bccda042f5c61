// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.invariant;

import io.tidemark.simulator.history.History;
import java.util.List;

/** A poll continues where the previous one ended (poll-skip). */
public final class NoSkipBetweenPolls implements HistoryInvariant {
    /** Stateless. */
    public NoSkipBetweenPolls() {}

    @Override
    public List<String> violations(History history) {
        return PollPairs.between(history, distance -> distance > 1, "skipped between polls");
    }
}
