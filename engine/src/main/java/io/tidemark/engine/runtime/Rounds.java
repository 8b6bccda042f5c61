// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

/** An event loop whose iterations run one at a time. */
interface Rounds {
    /** Runs one iteration. Returns whether there was work. */
    boolean runOnce();

    /** Whether no input is waiting. Any thread. */
    boolean isIdle();

    /** When the next timer is due, in the clock's monotonic milliseconds. */
    long nextTickMs();
}
