// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.mutation;

import java.util.List;

/**
 * A build with one guard disabled.
 *
 * @param name the name that selects it, such as {@code g12-watermark-moves-below-the-minimum}
 * @param guard the guard in docs/internals/guards.md
 * @param sites the changed methods; more than one if the production code has redundant checks
 */
public record Mutant(String name, String guard, List<Site> sites) {
    /** Whether a class is changed. */
    boolean concerns(String internalClassName) {
        return sites.stream().anyMatch(site -> site.internalName().equals(internalClassName));
    }
}
