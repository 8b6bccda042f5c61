// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.clients;

import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.simulation.cluster.SimRequests;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchOffsetsResponse;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An application with one transactional id and one group. It starts a new producer whenever the current one ends, and
 * sometimes while it still runs. Beside them it writes plain records, and an operator aborts its transactions now and then.
 */
public final class SimTransactionalApp extends SimClient {
    /** The longest transaction timeout that a producer chooses. */
    public static final int TIMEOUT_MAX_MS = 2_500;

    private final String id;
    private final TransactionJournal journal;
    private final double version2Chance;
    private final Calls calls = new Calls(this, 0, 0);
    private final TransactionApi api;
    private final List<SimTransactionalProducer> producers = new ArrayList<>();
    private final double delayChance = prng().pick(List.of(0.0, 0.02, 0.05, 0.15));
    /** The newest producer that has received its epoch. */
    private int lastStarted = -1;

    private Phase phase = Phase.WORKING;

    /** The last phases prove that a healed cluster serves transactions, and ends those that nobody else ends. */
    private enum Phase {
        WORKING,
        COMMITTING_ONE_MORE,
        LEAVING_ONE_OPEN,
        STOPPED,
        OFFSET_READ
    }

    /** Starts at once. Of three applications, one uses version 1, one version 2, and one changes between them. */
    public SimTransactionalApp(Stage stage, int node, TransactionJournal journal) {
        super(stage, node);
        this.id = "app" + node;
        this.journal = journal;
        this.version2Chance = node % 3 / 2.0;
        this.api = new TransactionApi(this, id, true);
        startProducer();
        interfere();
    }

    /** Makes the application commit one more transaction and then leave one open. */
    public void stop() {
        phase = Phase.COMMITTING_ONE_MORE;
    }

    /** Describes the phase that the application is still in; null once it has stopped. */
    public @Nullable String missing() {
        return phase.compareTo(Phase.STOPPED) < 0 ? id + " is still " + phase : null;
    }

    /** Records its group's final offset. */
    public void readOffset() {
        calls.repeat(api.fetchOffset(), Integer.MAX_VALUE, result -> {
            FetchOffsetsResponse response = result.response();
            if (response != null && result.isOk()) {
                journal.endsAt(id, TransactionApi.offsetOf(response));
                phase = Phase.OFFSET_READ;
            }
        });
    }

    /** Whether {@link #readOffset} has succeeded, which it cannot while an offset is pending. */
    public boolean hasReadOffset() {
        return phase == Phase.OFFSET_READ;
    }

    private void interfere() {
        world().after(prng().between(0, 1_000_000), this, World.CLIENT, () -> {
            List<PartitionKey> partitions = TransactionJournal.partitions(view());
            if (isStopping()) {
                return;
            }
            if (prng().chance(0.1)) {
                calls.call(prng().pick(stage().machines()).node(), api.abort(), response -> world().reached(
                                "operator's abort "
                                        + (response == null ? "unanswered" : SimRequests.nameOf(response.getError()))));
            } else if (!partitions.isEmpty()) {
                writePlain(prng().pick(partitions));
            }
            interfere();
        });
    }

    private void writePlain(PartitionKey key) {
        TransactionJournal.Entry entry = journal.begin(id + " plain at " + world().nowMicros());
        TransactionJournal.Batch batch = journal.add(entry, key, 1);
        entry.outcome = Outcome.INFO;
        calls.call(calls.leaderOf(key), api.write(key, batch.bytes), response -> {
            if (response != null && response.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED) {
                batch.baseOffset = response.getBaseOffset();
                entry.outcome = Outcome.OK;
            }
        });
    }

    private void startProducer() {
        SimTransactionalProducer producer =
                new SimTransactionalProducer(this, producers.size() + 1, prng().chance(version2Chance));
        producers.add(producer);
        producer.start();
    }

    void onStarted(SimTransactionalProducer producer) {
        lastStarted = Math.max(lastStarted, producers.indexOf(producer));
    }

    /** The producer has crashed or given up. Its successor may start only after its transaction has timed out. */
    void onEnded(SimTransactionalProducer producer) {
        world().after(
                        prng().between(0, prng().chance(0.8) ? 50_000 : 3_000_000),
                        this,
                        World.CLIENT,
                        () -> replace(producer));
    }

    /** Starts a successor, unless it has one. */
    void replace(SimTransactionalProducer producer) {
        if (isCurrent(producer)) {
            startProducer();
        }
    }

    void onCommitted() {
        phase = phase == Phase.COMMITTING_ONE_MORE ? Phase.LEAVING_ONE_OPEN : phase;
    }

    boolean isLeavingOpen() {
        return phase == Phase.LEAVING_ONE_OPEN;
    }

    /** Whether the producer abandons the transaction that it has just written, and so stops the application. */
    boolean leavesOpen(SimTransactionalProducer producer) {
        boolean leaves = isLeavingOpen() && isCurrent(producer);
        phase = leaves ? Phase.STOPPED : phase;
        return leaves;
    }

    boolean isStopping() {
        return phase != Phase.WORKING;
    }

    boolean isCurrent(SimTransactionalProducer producer) {
        return producers.get(producers.size() - 1).equals(producer);
    }

    boolean isFenced(SimTransactionalProducer producer) {
        return producers.indexOf(producer) < lastStarted;
    }

    /** Reports a broken promise of the coordinator, unless its topic has lost data. */
    void violated(String detail) {
        if (stage().keepsTransactionState()) {
            world().violated("the coordinator's responses agree with each other", detail);
        }
    }

    String id() {
        return id;
    }

    TransactionJournal journal() {
        return journal;
    }

    double delayChance() {
        return delayChance;
    }
}
