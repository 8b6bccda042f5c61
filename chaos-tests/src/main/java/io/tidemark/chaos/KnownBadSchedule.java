// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos;

import io.tidemark.chaos.process.Storage;
import io.tidemark.simulator.mutation.Mutant;
import io.tidemark.simulator.mutation.Mutants;
import io.tidemark.simulator.mutation.PlainFaults;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The known-bad builds and the fault schedule they all share, as far as the machine supports it. A schedule tailored to a
 * known bug would prove nothing.
 *
 * @param hasPowerCuts whether disks can lose unflushed data; without that, some builds cannot be distinguished from correct ones
 */
record KnownBadSchedule(boolean hasPowerCuts) {
    private static final List<String> FAULTS = List.of(
            "kill-leader",
            "kill-coordinator",
            "kill-successor",
            "kill-all",
            "kill-in-recovery",
            "kill-at-rejoin",
            "freeze-leader-over-lease",
            "partition-isolated-leader",
            "partition-leader-unheard",
            "partition-clients",
            "partition-isolated-coordinator");

    private static final String POWER_CUT = "power-cut-last-in-sync";

    /** Name prefixes of the mutants whose missing guard can be visible to clients. */
    private static final List<String> BUILDS = List.of(
            "acknowledges-before-replication",
            "g13-",
            "truncates-to-the-remembered-watermark",
            "epoch-checks-off",
            "g19-",
            "broker-epoch-checks-off",
            "g35-",
            "sequences-forgotten-on-restart",
            "offsets-reused-after-trim",
            "clean-shutdown-always-believed",
            "reads-above-the-watermark",
            "committed-offsets-told-unconfirmed",
            "lost-wake-up",
            "g40-",
            "g11-");

    /** These mutants trust a replica that lost data. That takes a power cut, because killing a process loses no writes. */
    private static final Set<String> SHOWN_BY_POWER_CUTS =
            Set.of("broker-epoch-checks-off", "g35-restart-keeps-its-place", "clean-shutdown-always-believed");

    /** Returns the schedule that this machine supports. */
    static KnownBadSchedule ofThisMachine() {
        return new KnownBadSchedule(Storage.IMAGE.isPossible());
    }

    Mix mix() {
        List<String> faults = new ArrayList<>(FAULTS);
        if (hasPowerCuts) {
            faults.add(POWER_CUT);
        }
        Mix mix = Mix.of("known-bad", faults.toArray(String[]::new));
        return hasPowerCuts ? mix.on(Storage.IMAGE) : mix;
    }

    boolean allows(Mutant build) {
        return hasPowerCuts || !SHOWN_BY_POWER_CUTS.contains(build.name());
    }

    /** Describes the faults and builds that this machine must skip, and why; empty if there are none. */
    String limits(List<Mutant> builds) {
        if (hasPowerCuts) {
            return "";
        }
        List<String> leftOut = builds.stream()
                .filter(build -> !allows(build))
                .map(Mutant::name)
                .toList();
        return "LEFT OUT, since power cuts need root, loop devices and mkfs.ext4: the fault " + POWER_CUT
                + " in every run" + (leftOut.isEmpty() ? "" : ", and the builds that only it can show: " + leftOut);
    }

    /**
     * Returns the matching builds in the requested order, without duplicates.
     *
     * @param beginnings name prefixes; empty for the default list of known-bad builds
     */
    static List<Mutant> builds(List<String> beginnings) {
        List<Mutant> known = new ArrayList<>(PlainFaults.all());
        known.addAll(Mutants.all());
        Set<Mutant> builds = new LinkedHashSet<>();
        for (String beginning : beginnings.isEmpty() ? BUILDS : beginnings) {
            List<Mutant> named = known.stream()
                    .filter(mutant -> mutant.name().startsWith(beginning))
                    .toList();
            if (named.isEmpty()) {
                throw new IllegalArgumentException("no known-bad build begins with " + beginning);
            }
            builds.addAll(named);
        }
        return List.copyOf(builds);
    }
}
