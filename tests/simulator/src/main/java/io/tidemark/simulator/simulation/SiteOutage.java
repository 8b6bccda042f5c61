// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import io.tidemark.simulator.simulation.cluster.Prng;
import io.tidemark.simulator.simulation.cluster.SimSites;
import java.util.List;

/**
 * One episode of a {@link SiteSimulation}.
 *
 * @param site the site with brokers that it concerns, 0 or 1
 * @param controllerSite where the controller is moved just before it begins
 * @param step what the operator does meanwhile
 */
record SiteOutage(Kind kind, int site, int controllerSite, Step step) {
    enum Kind {
        KILL,
        POWER,
        DISKS,
        SILENCE,
        /** The link between the two sites with brokers. */
        CUT,
        /** Only the messages from the site to the other one. */
        CUT_ONE_WAY,
        /** The link between the site and the third voter. */
        CUT_THIRD,
        CUT_THIRD_ONE_WAY,
        CUT_THEN_LOSS,
        THIRD_THEN_LOSS,
        /** One broker of the site is killed, and the link is cut before the controller has moved. */
        BROKER_THEN_CUT,
        FLAP,
        SLOW,
        ROLLING_RESTART
    }

    enum Step {
        NONE,
        CREATE_TOPIC,
        DECOMMISSION,
        CHANGE_PRIMARY,
        /** Sets {@code min.insync.racks} to 1, and back to 2 after the outage. */
        LOWER_RACKS
    }

    static SiteOutage draw(Prng prng) {
        return new SiteOutage(
                prng.pick(List.of(Kind.values())),
                prng.below(2),
                prng.below(SimSites.THIRD + 1),
                prng.pick(List.of(Step.values())));
    }
}
