// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.mutation;

import java.util.List;

/** A fault in each step of a switch. The simulated switches must detect every one. */
public final class SwitchMutants {
    static final String GUARD = "switches";
    private static final String MACHINE = "switches.";
    private static final Change NOTHING = new Change.Returns(Change.EMPTY_LIST);

    private SwitchMutants() {}

    /** All of them. */
    public static List<Mutant> all() {
        return List.of(
                mutant("abort-forgets-the-fence", "SwitchDecision", "abort", denies("controlsSource")),
                mutant("clients-not-redirected", MACHINE + "SwitchMachine", "step", denies("hasRedirectClients")),
                mutant("drain-ignores-the-backlog", "Drain", "waitingFor", new Change.Returns("")),
                mutant("drain-omits-the-groups", MACHINE + "Draining", "copyGroups", omits("followed")),
                mutant("unfence-opens-nothing", "Fencing", "unfence", NOTHING),
                mutant("promotion-records-no-fork", MACHINE + "Promoting", "pending", NOTHING),
                mutant("promotion-not-awaited", "LinkStep", "of", denies("isPromoting")),
                mutant("finish-reverses", "LinkStep", "afterSwitchover", denies("getNoReverse")),
                mutant("fence-omits-the-topics", MACHINE + "SourceWatch", "fenceListed", omits("originals")),
                mutant("watch-sees-no-writer", MACHINE + "SourceWatch", "hasSecondWriter", new Change.Returns(false)),
                mutant("reversal-left-out", "LinkStep", "afterSwitchover", denies("controlsSource")),
                mutant("failback-drops-the-tail", MACHINE + "ReversalPlan", "hasTail", new Change.Returns(false)),
                new Mutant(
                        "switch-failback-keeps-the-offsets",
                        GUARD,
                        List.of(new Site(
                                "io.tidemark.engine.group.OffsetChanges", "clampToForks", new Change.Returns(null)))),
                new Mutant(
                        "switch-offset-overshoots-the-gap",
                        GUARD,
                        List.of(new Site(
                                "io.tidemark.wire.OffsetGaps",
                                "after",
                                new Change.CallsInstead("getEndOffset", LongerGaps.class.getName())))));
    }

    private static Change denies(String callee) {
        return new Change.CallReturns(callee, false);
    }

    private static Change omits(String callee) {
        return new Change.CallReturns(callee, Change.EMPTY_LIST);
    }

    private static Mutant mutant(String name, String className, String method, Change change) {
        return new Mutant(
                "switch-" + name, GUARD, List.of(new Site("io.tidemark.mirror.sync." + className, method, change)));
    }
}
