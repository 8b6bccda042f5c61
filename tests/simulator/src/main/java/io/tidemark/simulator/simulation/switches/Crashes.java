// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.switches;

import io.tidemark.mirror.sync.LinkStep;
import io.tidemark.mirror.sync.switches.SwitchRequest;
import io.tidemark.simulator.simulation.cluster.Prng;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Crashes a cluster while a request of a switch is under way. A point is one request of one step, in one phase of one site's link.
 * Each is drawn for once, so the switch gets past it at the next attempt.
 */
final class Crashes {
    private final Prng prng;
    private final double chance;
    private final boolean swapsSides;
    private final Set<String> passed = new TreeSet<>();
    private long lastMs;

    /**
     * @param chance 1 to crash at every point
     * @param swapsSides of two runs that differ in this, one crashes the source at a point, and the other the target
     */
    Crashes(Prng prng, double chance, boolean swapsSides) {
        this.swapsSides = swapsSides;
        this.prng = prng;
        this.chance = chance;
    }

    /** The time of the last crash. */
    long lastMs() {
        return lastMs;
    }

    /** The observer of one attempt's requests. */
    Consumer<SwitchRequest<?>> attempt(String step, SimBroker broker, Site target, Site source) {
        String scope =
                target.image().clusterId() + " " + Site.linkIn(broker.image()).getPhase() + " ";
        Map<String, Integer> counts = new TreeMap<>();
        return request -> {
            String kind = step + " " + request.getClass().getSimpleName();
            String point = scope + kind + " " + counts.merge(kind, 1, Integer::sum);
            if (step.equals(LinkStep.FOLLOW.name())) {
                return;
            }
            broker.world().say("broker " + broker.node() + " at " + point);
            if (passed.add(point) && prng.chance(chance)) {
                boolean hitsTarget = new Prng(point.hashCode()).chance(0.5) != swapsSides;
                broker.world().reached("switch crashes the " + (hitsTarget ? "target" : "source") + " at " + kind);
                Stage stage = (hitsTarget ? target : source).stage();
                int node =
                        hitsTarget ? broker.node() : prng.below(stage.machines().size());
                // Before the request arrives, while it is served, or before its response is used.
                stage.world().after(prng.between(0, 15_000), null, World.FAULT, () -> crash(stage, node));
            }
        };
    }

    private void crash(Stage stage, int node) {
        lastMs = stage.world().nowMs();
        if (prng.chance(0.5)) {
            stage.machines().get(node).crash(false, prng.between(100, 1_500));
        } else {
            crashAll(stage);
        }
    }

    /** Kills every broker and replaces the controller. */
    void crashAll(Stage stage) {
        lastMs = stage.world().nowMs();
        stage.machines().forEach(machine -> machine.crash(false, prng.between(100, 800)));
        stage.quorum().changeLeader(0);
    }
}
