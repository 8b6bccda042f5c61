// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.invariant;

import io.tidemark.simulator.history.History;
import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.SendOperation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A record that was reported as not written is never read (aborted read). */
public final class RefusedRecordsNeverAppear implements HistoryInvariant {
    /** Stateless. */
    public RefusedRecordsNeverAppear() {}

    @Override
    public List<String> violations(History history) {
        Map<Long, SendOperation> refused = new HashMap<>();
        for (SendOperation send : history.sends()) {
            if (send.outcome() == Outcome.FAIL) {
                refused.put(send.value(), send);
            }
        }
        List<String> found = new ArrayList<>();
        Sighting.forEachRead(history, seen -> {
            SendOperation send = refused.get(seen.value());
            if (send != null) {
                found.add("refused but read: " + send + ", read as " + seen);
            }
        });
        return found;
    }
}
