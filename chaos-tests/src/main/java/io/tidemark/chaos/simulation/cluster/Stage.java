// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.simulation.cluster;

import java.util.List;

/** Everything that plays in a run, for those who act on each other. */
public interface Stage {
    World world();

    SimulationConfig config();

    SimNetwork network();

    SimQuorum quorum();

    Witness oracle();

    List<Machine> machines();
}
