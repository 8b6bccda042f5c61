// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.engine.replication.OpenTransaction;
import io.tidemark.engine.runtime.PartitionHost;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.simulator.isolation.Findings;
import io.tidemark.simulator.isolation.IsolationChecker;
import io.tidemark.simulator.isolation.TransactionHistory;
import io.tidemark.simulator.simulation.clients.TransactionJournal;
import io.tidemark.simulator.simulation.cluster.Lineage;
import io.tidemark.simulator.simulation.cluster.Machine;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.Truth;
import io.tidemark.wire.ReservedNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A model of the committed state of a run's partitions and transaction coordinators, for the transaction invariants. */
public final class TransactionModel {
    private final Stage stage;
    private final CommittedDecisions decisions;
    private final Map<PartitionKey, CommittedPartition> partitions = new TreeMap<>();

    /** After an unclean election: the models of the replicas' logs, and those of the committed records. */
    private final Map<Tip, CommittedPartition> ofLogs = new HashMap<>();

    private final Map<Tip, CommittedPartition> ofTruths = new HashMap<>();

    /** Names a lineage of a partition. The committed part of one can shrink with every loss. */
    private record Tip(PartitionKey key, int leaderEpoch, long losses) {}

    TransactionModel(Stage stage) {
        this.stage = stage;
        this.decisions = new CommittedDecisions(stage);
    }

    CommittedDecisions decisions() {
        return decisions;
    }

    /** Whether the run has transactions, and the partition belongs to a topic of its applications. */
    boolean holdsTransactions(PartitionKey key) {
        TopicImage topic =
                stage.config().transactions() ? stage.quorum().image().topics().get(key.topicId()) : null;
        return topic != null && !ReservedNames.isInternalTopic(topic.name());
    }

    /** Up to date; null in a run without transactions, and for a partition that is internal, is deleted or may have lost data. */
    @Nullable
    CommittedPartition partition(PartitionKey key) {
        if (!holdsTransactions(key) || !stage.isIntact(key)) {
            return null;
        }
        return partitions
                .computeIfAbsent(
                        key, unused -> new CommittedPartition(stage.oracle().truth(key)))
                .catchUp();
    }

    /** As {@link #partition}, but after an unclean election it is the history that the replica's own log continues. */
    @Nullable
    CommittedPartition ofLog(ReplicaStep step) {
        if (!hasLineages(step.key())) {
            return partition(step.key());
        }
        Lineage lineage = lineageOf(step);
        return lineage == null
                ? null
                : ofLogs.computeIfAbsent(
                                new Tip(step.key(), step.lastEpoch(), 0),
                                unused -> new CommittedPartition(step.truth()))
                        .follow(lineage, Long.MAX_VALUE);
    }

    /** As {@link #partition}, but also after an unclean election, once its winner has shown what is still committed. */
    @Nullable
    CommittedPartition committed(ReplicaStep step) {
        if (!hasLineages(step.key())) {
            return partition(step.key());
        }
        Truth truth = step.truth();
        Lineage lineage = committedLineage(step);
        return lineage == null
                ? null
                : ofTruths.computeIfAbsent(
                                new Tip(step.key(), truth.lastEpoch(), truth.losses()),
                                unused -> new CommittedPartition(truth))
                        .follow(lineage, truth.highWatermark());
    }

    /** A transaction below an offset that has no marker in any log. After an unclean election, only the part that all logs share counts. */
    @Nullable
    String undecidedBelow(PartitionKey key, long offset) {
        if (!hasLineages(key)) {
            CommittedPartition partition = partition(key);
            return partition == null ? null : partition.undecidedBelow(offset);
        }
        return CommittedPartition.below(stage.oracle().truth(key), stage.keptEndOffset(key, -1))
                .undecidedBelow(offset);
    }

    private boolean hasLineages(PartitionKey key) {
        return holdsTransactions(key) && !stage.isIntact(key) && !stage.oracle().isBeyondBudget(key);
    }

    /** Null if the log is empty, or its history is unknown. */
    static @Nullable Lineage lineageOf(ReplicaStep step) {
        return step.log().logStartOffset() == step.log().logEndOffset()
                ? null
                : step.truth().originals().appended().lineage(step.lastEpoch());
    }

    /** Null until the winner of the last unclean election leads, or if its history is unknown. */
    static @Nullable Lineage committedLineage(ReplicaStep step) {
        return step.mayHaveLost()
                ? null
                : step.truth().originals().appended().lineage(step.truth().lastEpoch());
    }

    /** Whether an unclean election may have left a transaction of this producer in a lineage without its marker. */
    static boolean mayHaveOrphan(ReplicaStep step, @Nullable Lineage lineage, long endOffset, long producerId) {
        int uncleanEpoch = step.metadata().lastUncleanLeaderEpoch();
        return uncleanEpoch >= 0 && (lineage == null || lineage.lacksMarker(producerId, endOffset, uncleanEpoch));
    }

    /** The partitions that have a model. */
    SortedMap<PartitionKey, CommittedPartition> partitions() {
        SortedMap<PartitionKey, CommittedPartition> all = new TreeMap<>();
        for (PartitionKey key : TransactionJournal.partitions(stage.quorum().image())) {
            CommittedPartition partition = partition(key);
            if (partition != null) {
                all.put(key, partition);
            }
        }
        return all;
    }

    /** A transaction that has not ended; null if there is none. With {@code isStrict}, also where that may take longer than its timeout. */
    public @Nullable String unfinished(boolean isStrict) {
        for (Machine machine : stage.machines()) {
            SimBroker broker = machine.broker();
            for (PartitionHost host : broker == null ? List.<PartitionHost>of() : broker.hosts()) {
                List<OpenTransaction> open = host.replica().transactions().open();
                if (!open.isEmpty() && (isStrict || isPrompt(host.key()))) {
                    return host.label() + " on broker " + machine.node() + " has " + open;
                }
            }
        }
        return isStrict && decisions.catchUp() ? decisions.unfinished() : null;
    }

    /** A deleted topic gets its markers only if it is undeleted, and an orphan waits for the next search. */
    private boolean isPrompt(PartitionKey key) {
        TopicImage topic = stage.quorum().image().topics().get(key.topicId());
        return topic != null && !topic.isDeleted() && stage.isIntact(key) && stage.keepsTransactionState();
    }

    /** Checks the clients' history against the committed records. Nothing is promised once the coordinators have lost state. */
    public void judge(TransactionJournal journal) {
        if (!stage.keepsTransactionState()) {
            stage.world().reached("all transactions end after their state was lost");
            return;
        }
        Map<String, TransactionHistory.FinalRead> finalReads = new TreeMap<>();
        partitions()
                .forEach((key, partition) -> finalReads.put(
                        TransactionJournal.nameOf(key),
                        new TransactionHistory.FinalRead(
                                partition.visible(),
                                partition.stableOffsetAt(partition.endOffset()),
                                partition.endOffset())));
        TransactionHistory history = journal.history(finalReads, stage.isIntact(OffsetsTopic.NAME));
        for (PartitionKey key : TransactionJournal.partitions(stage.quorum().image())) {
            long keptOffset = stage.keptEndOffset(key, -1);
            if (!stage.isIntact(key) && keptOffset > 0) {
                history = CommittedPartition.prefix(
                                TransactionJournal.nameOf(key), stage.oracle().truth(key), keptOffset)
                        .addTo(history);
                stage.world().reached("transactional history judged below a loss");
            }
        }
        Findings findings = IsolationChecker.check(history);
        stage.world().reached("transactional history judged");
        findings.anomalies()
                .forEach((anomaly, examples) -> stage.world().violated("history " + anomaly, examples.get(0)));
    }
}
