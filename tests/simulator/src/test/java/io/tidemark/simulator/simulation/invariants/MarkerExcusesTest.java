// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.runtime.PartitionHost;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import io.tidemark.simulator.simulation.Simulation;
import io.tidemark.simulator.simulation.clients.TransactionJournal;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.simulator.simulation.faults.Fault;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Invents markers in a partition that has had an unclean election. */
class MarkerExcusesTest {
    private static final long SEED = 12;
    private static final FaultPlan STALE_REPLICA_WINS =
            new FaultPlan(Stream.of("2000 KILL 2 0 2700", "4500 KILL 0 0 3500", "4500 KILL 1 0 3500")
                    .map(Fault::parse)
                    .toList());

    @Test
    void aLossExcusesNoMarkerWithoutADecisionOfAProducerThatHasLostNone() {
        Simulation.Outcome outcome = Simulation.observe(
                SEED,
                SimulationConfig.of(SEED, false, true),
                STALE_REPLICA_WINS,
                MarkerExcusesTest::inventAfterTheLoss);

        assertThat(String.valueOf(outcome.violation()))
                .contains("isCommit=false", "isCommit=true", "the committed decision is null")
                .doesNotContain("abort: null", "commit: null");
    }

    @Test
    void pendingOffsetsWhoseMarkerWasLostAreExcused() {
        SimulationConfig config = SimulationConfig.of(17, false, true);

        assertThat(Simulation.observe(17, config, FaultPlan.of(17, config), stage -> {})
                        .violation())
                .isNull();
    }

    private static void inventAfterTheLoss(Stage stage) {
        stage.world().after(500_000, null, World.FAULT, () -> {
            for (PartitionKey key : TransactionJournal.partitions(stage.quorum().image())) {
                PartitionImage partition = requireNonNull(stage.quorum().image().partition(key));
                SimBroker leader = stage.keptEndOffset(key, -1) > 0 && !stage.isIntact(key) && partition.hasLeader()
                        ? stage.machines().get(partition.leader()).broker()
                        : null;
                if (leader != null && stage.world().nowMs() > 10_000) {
                    stage.world()
                            .violated(
                                    "invented",
                                    "abort: " + report(stage, leader, key, false) + "; commit: "
                                            + report(stage, leader, key, true));
                    return;
                }
            }
            inventAfterTheLoss(stage);
        });
    }

    /** Appends a marker that no coordinator has decided, and returns what the invariant says. */
    private static @Nullable String report(Stage stage, SimBroker leader, PartitionKey key, boolean isCommit) {
        PartitionHost host = leader.hosts().stream()
                .filter(each -> each.key().equals(key))
                .findFirst()
                .orElseThrow();
        PartitionLog log = requireNonNull(leader.machine().disk().log(key));
        long endOffset = log.logEndOffset();
        ByteBuffer marker =
                new TransactionMarker(9_999, (short) 0, 1, isCommit, 1).toBatch(TransactionMarker.NO_RECORDS);
        RecordBatch.setBaseOffset(marker, endOffset);
        RecordBatch.setLeaderEpoch(marker, host.state().leaderEpoch());
        try {
            log.append(marker, endOffset);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return new TransactionsEndOnce(new TransactionModel(stage))
                .onReplica(new ReplicaStep(
                        stage,
                        leader.node(),
                        host,
                        log,
                        endingAt(host.state(), endOffset),
                        endingAt(host.state(), endOffset + 1),
                        stage.oracle().truth(key),
                        requireNonNull(stage.quorum().image().partition(key))));
    }

    private static ReplicaState endingAt(ReplicaState of, long offset) {
        return new ReplicaState(
                of.role(),
                of.leader(),
                of.leaderEpoch(),
                of.partitionEpoch(),
                of.logStartOffset(),
                offset,
                of.flushedEndOffset(),
                of.highWatermark(),
                of.replicas(),
                of.committedIsr(),
                of.maximalIsr(),
                of.minIsr(),
                of.followers(),
                of.followerEndOffsets(),
                0,
                0);
    }
}
