// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.invariant;

import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.ReplicaLog;
import io.tidemark.simulator.history.RunRecord;
import io.tidemark.simulator.history.SendOperation;
import io.tidemark.simulator.history.StoredRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A record that was reported as not written is in no log. */
public final class RefusedRecordsAreInNoLog implements RunInvariant {
    /** Stateless. */
    public RefusedRecordsAreInNoLog() {}

    @Override
    public List<String> violations(RunRecord run) {
        Map<Long, SendOperation> refused = new HashMap<>();
        run.history().sends().stream()
                .filter(send -> send.outcome() == Outcome.FAIL)
                .forEach(send -> refused.put(send.value(), send));
        List<String> found = new ArrayList<>();
        for (ReplicaLog log : run.replicas()) {
            for (StoredRecord record : log.records()) {
                SendOperation send = refused.get(record.value());
                if (send != null) {
                    found.add("refused but stored on node " + log.nodeId() + " in partition " + log.partition() + ": "
                            + record + " of " + send);
                }
            }
        }
        return found;
    }
}
