// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import io.tidemark.simulator.simulation.cluster.SimSites;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Cuts the link between two sites just after the third voter became the controller, and names the invariant that breaks; null for none. */
public final class SiteSeedCheck implements LongFunction<@Nullable String> {
    /** Stateless. */
    public SiteSeedCheck() {}

    @Override
    public @Nullable String apply(long seed) {
        SiteOutage cut = new SiteOutage(SiteOutage.Kind.CUT, 0, SimSites.THIRD, SiteOutage.Step.NONE);
        Violation violation =
                SiteSimulation.run(seed, List.of(cut), false, false).violation();
        return violation == null ? null : violation.invariant();
    }
}
