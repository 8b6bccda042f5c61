// SPDX-License-Identifier: Apache-2.0
/** Two simulated clusters that switch a link between them, with the production decisions, clients that follow and crashes. */
@NullMarked
package io.tidemark.simulator.simulation.switches;

import org.jspecify.annotations.NullMarked;
