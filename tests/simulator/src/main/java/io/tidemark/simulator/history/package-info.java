// SPDX-License-Identifier: Apache-2.0
/**
 * The recorded operations and observations of a run's clients and nodes. The simulator and the chaos runs record them, and
 * the invariants check them.
 */
@NullMarked
package io.tidemark.simulator.history;

import org.jspecify.annotations.NullMarked;
