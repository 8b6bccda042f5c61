// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.history;

/** The result of an operation, as its client saw it. */
public enum Outcome {
    /** Done. */
    OK,
    /** Certainly without effect. */
    FAIL,
    /** Not known. */
    INFO
}
