// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.history;

/**
 * The conditions of a run.
 *
 * @param loadEndNanos when clients were asked to stop, on the history's clock
 * @param stalls a description of the machine stalls that delayed the harness itself; empty if there were none
 * @param clientsStartedNanos when the harness had started all clients, on the history's clock; 0 if all start at once
 */
public record Conditions(long loadEndNanos, String stalls, long clientsStartedNanos) {
    /** No machine stalls, and an unknown end of the load. */
    public static final Conditions GOOD = new Conditions(0, "");

    /** The conditions of a run whose clients all start at once. */
    public Conditions(long loadEndNanos, String stalls) {
        this(loadEndNanos, stalls, 0);
    }
}
