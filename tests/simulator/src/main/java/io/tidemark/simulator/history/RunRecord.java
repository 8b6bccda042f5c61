// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.history;

import java.util.List;

/**
 * All data collected from a finished run.
 *
 * @param history the clients' operations
 * @param rest the state on disk after everything had stopped
 * @param samples the states that the nodes reported, in time order
 * @param faults the injected faults
 * @param conditions the conditions of the run
 */
public record RunRecord(
        History history, AtRest rest, List<NodeSample> samples, List<FaultRecord> faults, Conditions conditions) {
    /** A record of one topic whose replica assignment is unknown. */
    public RunRecord(History history, List<ReplicaLog> replicas, List<NodeSample> samples, List<FaultRecord> faults) {
        this(
                history,
                new AtRest(replicas.isEmpty() ? "" : replicas.get(0).topic(), replicas, List.of()),
                samples,
                faults,
                Conditions.GOOD);
    }

    /** With a history only. */
    public static RunRecord of(History history) {
        return new RunRecord(history, AtRest.NOTHING, List.of(), List.of(), Conditions.GOOD);
    }

    /** Every replica's log of the topic under load. */
    public List<ReplicaLog> replicas() {
        return rest.replicas();
    }
}
