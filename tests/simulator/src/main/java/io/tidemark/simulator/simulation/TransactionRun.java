// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import io.tidemark.simulator.simulation.clients.SimStableReader;
import io.tidemark.simulator.simulation.clients.SimTransactionalApp;
import io.tidemark.simulator.simulation.clients.TransactionJournal;
import io.tidemark.simulator.simulation.cluster.Machine;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimClock;
import io.tidemark.simulator.simulation.cluster.SimNetwork;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.simulator.simulation.faults.Operator;
import io.tidemark.simulator.simulation.faults.TransactionOperator;
import io.tidemark.simulator.simulation.invariants.Rest;
import io.tidemark.simulator.simulation.invariants.TransactionModel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The clients of a run with transactions, and the checks that end it. */
final class TransactionRun {
    private static final int APPS = 3;
    /** For the abort and its markers, and for a delayed request that opens a transaction late. */
    private static final long TIMEOUT_SLACK_MS = 3_000;

    private static final long SETTLE_LIMIT_MS = 30_000;
    private static final long POLL_MS = 100;

    private final Stage stage;
    private final TransactionModel model;
    private final TransactionJournal journal;
    private final List<SimTransactionalApp> apps = new ArrayList<>();
    private final SimStableReader reader;

    TransactionRun(Stage stage, TransactionModel model, Operator operator) {
        this.stage = stage;
        this.model = model;
        this.journal =
                new TransactionJournal(stage.world().prng().fork("tombstones").chance(0.5));
        new TransactionOperator(stage, operator).start();
        for (int i = 0; i < APPS; i++) {
            apps.add(new SimTransactionalApp(stage, SimNetwork.FIRST_CLIENT + i, journal));
        }
        this.reader = new SimStableReader(stage, SimNetwork.FIRST_CLIENT + APPS, journal);
    }

    /** Each application commits one more transaction and leaves another open. */
    void stop() {
        apps.forEach(SimTransactionalApp::stop);
    }

    /** A coordinator that has lost records takes its numbers from the wall clock, which first has to pass the lost ones. */
    void advanceClocksIfStateWasLost() {
        if (!stage.keepsTransactionState()) {
            List<SimClock> clocks =
                    stage.machines().stream().map(Machine::clock).toList();
            long highestMs =
                    clocks.stream().mapToLong(SimClock::highestWallMs).max().orElseThrow();
            clocks.forEach(clock -> clock.jump(highestMs - clock.wallMs()));
        }
    }

    /** Null once all applications have stopped. */
    @Nullable
    String missing() {
        return apps.stream()
                .map(SimTransactionalApp::missing)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** With the cluster at rest: waits for the timeouts, reads everything, and checks the history. */
    void finish(LongConsumer runFor) {
        await(
                "a transaction ends at its timeout",
                SimTransactionalApp.TIMEOUT_MAX_MS + TIMEOUT_SLACK_MS,
                runFor,
                () -> model.unfinished(false));
        await("every transaction ends after healing", SETTLE_LIMIT_MS, runFor, () -> {
            String unfinished = model.unfinished(true);
            return unfinished != null ? unfinished : Rest.missing(stage, List.of(), List.of());
        });
        reader.sweep();
        await(
                "every replica is readable to its end",
                SETTLE_LIMIT_MS,
                runFor,
                () -> reader.hasSwept() ? null : "a read does not advance");
        apps.forEach(SimTransactionalApp::readOffset);
        await(
                "no offset stays pending",
                SETTLE_LIMIT_MS,
                runFor,
                () -> apps.stream().allMatch(SimTransactionalApp::hasReadOffset)
                        ? null
                        : "a group has no stable offset");
        await("every request gets one response", SETTLE_LIMIT_MS, runFor, this::unanswered);
        if (stage.world().violation() == null) {
            model.judge(journal);
        }
    }

    private @Nullable String unanswered() {
        for (Machine machine : stage.machines()) {
            SimBroker broker = machine.broker();
            if (broker != null && broker.coordinators().unanswered() != 0) {
                return "broker " + machine.node() + " owes "
                        + broker.coordinators().unanswered();
            }
        }
        return null;
    }

    private void await(String invariant, long limitMs, LongConsumer runFor, Supplier<@Nullable String> missing) {
        World world = stage.world();
        long deadlineMs = world.nowMs() + limitMs;
        for (String left = missing.get(); left != null && world.violation() == null; left = missing.get()) {
            if (world.nowMs() >= deadlineMs) {
                world.violated(invariant, left);
            }
            runFor.accept(POLL_MS);
        }
    }
}
