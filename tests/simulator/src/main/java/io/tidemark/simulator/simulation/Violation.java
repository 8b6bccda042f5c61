// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import io.tidemark.simulator.simulation.cluster.World;
import org.jspecify.annotations.Nullable;

/**
 * An invariant that did not hold.
 *
 * @param invariant its name
 * @param detail a description of the violation
 * @param atMs virtual time, milliseconds
 * @param step how many steps had been taken
 */
public record Violation(String invariant, String detail, long atMs, long step) {
    /** Returns the violation that ended the run in this world; null if there was none. */
    static @Nullable Violation in(World world) {
        World.Breach breach = world.violation();
        return breach == null ? null : new Violation(breach.invariant(), breach.detail(), breach.atMs(), breach.step());
    }
}
