// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

/** An event loop whose iterations run one at a time. */
interface Rounds {
    /** A round takes no more inputs after this long, because responses wait for its end and it may occupy a network thread. */
    long ROUND_MS = 100;

    /** Runs one iteration. Returns whether there was work. */
    boolean runOnce();

    /** Whether no input is waiting. Any thread. */
    boolean isIdle();

    /** When the next timer is due, in the clock's monotonic milliseconds. */
    long nextTickMs();
}
