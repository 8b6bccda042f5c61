// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.runtime.PartitionHost;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.simulator.simulation.Simulation;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimDisk;
import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.Truth;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Invents faults after an unclean election has lost records of one partition. Each must be reported, unless it concerns that
 * partition, the lost offsets and a leader epoch before the election.
 */
@Tag("ci")
class ExcusesTest {
    private static final SimulationConfig CONFIG = new SimulationConfig(
            3, 2, 1, 1, false, true, 600, 450, 5_000, -1, -1, 6_000, 0, 64, false, false, false, false);
    private static final String EXCUSED = "nothing is reported";
    private static final String READS = "I6 I7 reads show committed records";
    private static final String ACKS = "I5 what is acknowledged is committed";
    private static final String IN_RANGE = "I7 a reader's position stays in range";
    private static final String FELL = "fell without an unclean election";

    record Case(String name, String report, Consumer<Loss> invention) {
        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Case> cases() {
        return Stream.of(
                new Case("faults that the loss explains", EXCUSED, loss -> {
                    loss.serve(loss.key, loss.kept, 0);
                    loss.stage.oracle().onReaderOutOfRange(loss.key, loss.kept + 1, 0, "out of range");
                    loss.stage.oracle().onLatest(loss.key, loss.kept, new Truth.Floor(9_999, -1), loss.epoch);
                    loss.stage.oracle().onTime(loss.key, 9_999, 0);
                }),
                new Case("a read below the loss", READS, loss -> loss.serve(loss.key, loss.kept - 1, 0)),
                new Case("a read after the loss", READS, loss -> loss.serve(loss.key, loss.kept, loss.epoch)),
                new Case("a read of another partition", READS, loss -> loss.serve(loss.other, loss.kept, 0)),
                new Case("an acknowledgement from the new history", ACKS, Loss::acknowledgeOnFollower),
                new Case("an acknowledgement after a truncation", ACKS, loss -> {
                    loss.truncate(loss.follower(), loss.kept);
                    loss.acknowledgeOnFollower();
                }),
                new Case("a position below the loss", IN_RANGE, loss -> loss.outOfRange(loss.kept, 0)),
                new Case("a position after the loss", IN_RANGE, loss -> loss.outOfRange(loss.kept + 1, loss.epoch)),
                new Case("a later end that goes back", "never goes back", loss -> loss.stage
                        .oracle()
                        .onLatest(loss.key, loss.kept, new Truth.Floor(loss.kept + 1, loss.epoch), loss.epoch)),
                new Case("a later time beyond the end", "offset of a time", loss -> loss.stage
                        .oracle()
                        .onTime(loss.key, 9_999, loss.epoch)),
                new Case("a later high watermark that falls", FELL, loss -> loss.lower(loss.leader, 0)),
                new Case("a follower that trims on its own", "no leader has deleted", Loss::trimFollower),
                new Case(
                        "an older log that falls below the election",
                        FELL,
                        loss -> loss.lowerOlder(loss.follower(), 1)),
                new Case("an older log that falls to a silent loss", EXCUSED, loss -> loss.loseOneMore()
                        .lowerOlder(loss.follower(), 1)),
                new Case("an older log that falls below a silent loss", FELL, loss -> loss.loseOneMore()
                        .lowerOlder(loss.follower(), 2)),
                new Case("a leader that falls to a silent loss", FELL, loss -> loss.loseOneMore()
                        .lowerOlder(loss.leader, 1)),
                new Case("a later log that falls to a silent loss", FELL, loss -> loss.loseOneMore()
                        .lower(loss.follower(), 1)),
                new Case("a log start that falls at a silent loss", FELL, loss -> loss.loseOneMore()
                        .lowerStart(loss.follower())),
                new Case("a read beside a partition beyond the guarantee", READS, loss -> {
                    loss.stage.oracle().beyondBudget(loss.key, 0);
                    loss.serve(loss.other, 0, 0);
                }),
                new Case("a record lost below a silently lost suffix", "takes no earlier record", loss -> {
                    loss.stage.oracle().beyondBudget(loss.key, loss.kept);
                    loss.leadWithLogUpTo(0);
                }));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void anInventedFaultIsReportedUnlessTheLossExplainsIt(Case invented) {
        Simulation.Outcome outcome = Simulation.observe(1, CONFIG, new FaultPlan(List.of()), stage -> {
            at(stage, 1_500, () -> loseRecords(stage));
            at(stage, 4_500, () -> {
                invented.invention().accept(new Loss(stage));
                at(stage, 1_500, () -> stage.world().violated(EXCUSED, ""));
            });
        });

        assertThat(String.valueOf(outcome.violation())).contains(invented.report());
    }

    /** The leader commits alone, and dies before its followers return. */
    private static void loseRecords(Stage stage) {
        int leader = partition(stage, key(stage, "topic0")).leader();
        stage.machines().stream().filter(each -> each.node() != leader).forEach(each -> each.crash(false, 1_100));
        at(stage, 1_000, () -> stage.machines().get(leader).crash(false, 1_200));
    }

    private static void at(Stage stage, long delayMs, Runnable action) {
        stage.world().after(delayMs * 1_000, null, World.FAULT, action);
    }

    private static PartitionKey key(Stage stage, String topic) {
        return new PartitionKey(
                requireNonNull(stage.quorum().image().topic(topic)).topicId(), 0);
    }

    private static PartitionImage partition(Stage stage, PartitionKey key) {
        return requireNonNull(stage.quorum().image().partition(key));
    }

    /** The cluster after the election. */
    static final class Loss {
        final Stage stage;
        final PartitionKey key;
        final PartitionKey other;
        final int epoch;
        final long kept;
        final SimBroker leader;

        Loss(Stage stage) {
            this.stage = stage;
            this.key = key(stage, "topic0");
            this.other = key(stage, "topic1");
            this.epoch = partition(stage, key).lastUncleanLeaderEpoch();
            this.kept = stage.keptEndOffset(key, 0);
            this.leader = requireNonNull(
                    stage.machines().get(partition(stage, key).leader()).broker());
            assertThat(stage.oracle().truth(key).losses()).isPositive();
            assertThat(kept).isBetween(1L, stage.oracle().truth(key).highWatermark() - 1);
            assertThat(stage.isIntact(other)).isTrue();
        }

        /** Serves a batch that nobody wrote. */
        void serve(PartitionKey of, long offset, int leaderEpoch) {
            stage.oracle().onServedToReader(leader, of, leaderEpoch, List.of(unwritten(offset, leaderEpoch)));
        }

        /** Acknowledges a batch that nobody wrote, at the first lost offset. */
        void acknowledgeOnFollower() {
            stage.oracle().acknowledged(follower(), key, unwritten(kept, 0), kept);
            stage.oracle().onRound(leader);
        }

        SimBroker follower() {
            int node = (leader.node() + 1) % stage.machines().size();
            SimBroker follower = requireNonNull(stage.machines().get(node).broker());
            assertThat(requireNonNull(follower.stateOf(key)).logEndOffset()).isGreaterThan(kept);
            return follower;
        }

        private static ByteBuffer unwritten(long offset, int leaderEpoch) {
            BatchBuilder batch = new BatchBuilder(Compression.NONE);
            batch.append(1, new byte[1], new byte[1], List.of());
            return batch.build(offset, leaderEpoch);
        }

        void outOfRange(long position, int lastEpoch) {
            stage.oracle().onReaderOutOfRange(key, position, lastEpoch, "out of range");
        }

        void truncate(SimBroker broker, long endOffset) {
            try {
                requireNonNull(broker.machine().disk().log(key)).truncateTo(endOffset, -1);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }

        void leadWithLogUpTo(long endOffset) {
            truncate(leader, endOffset);
            stage.oracle().forget(leader.node());
            stage.oracle().onRound(leader);
        }

        void trimFollower() {
            SimDisk disk = follower().machine().disk();
            try {
                requireNonNull(disk.log(key)).trimTo(stage.oracle().truth(key).uncleanStartOffset() + 1);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
            stage.oracle().onTrim(disk, key);
            String fault = new CandidateCompleteness().onCluster(stage);
            stage.world().violated("I2", fault == null ? EXCUSED : fault);
        }

        /** The last record that the election kept is lost beyond the guarantee. */
        Loss loseOneMore() {
            stage.oracle().beyondBudget(key, kept - 1);
            return this;
        }

        /** As {@link #lower}, for a log without records from after the election. */
        void lowerOlder(SimBroker broker, int records) {
            truncate(broker, kept);
            lower(broker, records);
        }

        /** The high watermark falls to this many records below the offset that the election kept. */
        void lower(SimBroker broker, int records) {
            ReplicaState before = requireNonNull(broker.stateOf(key));
            change(broker, before, with(before, before.logStartOffset(), kept - records, before.logEndOffset()));
        }

        /** The start falls in a log that ends at the silent loss, so that the election took nothing from it. */
        void lowerStart(SimBroker broker) {
            long end = kept - 1;
            truncate(broker, end);
            ReplicaState state = requireNonNull(broker.stateOf(key));
            change(broker, with(state, 1, end, end), with(state, 0, end, end));
        }

        private void change(SimBroker broker, ReplicaState before, ReplicaState now) {
            Invariant invariant = new HighWatermarkMonotone();
            assertThat(invariant.onReplica(step(broker, null, before))).isNull();
            String fault = invariant.onReplica(step(broker, before, now));
            stage.world().violated(invariant.name(), fault == null ? EXCUSED : fault);
        }

        private ReplicaStep step(SimBroker broker, @Nullable ReplicaState before, ReplicaState now) {
            PartitionHost host = broker.hosts().stream()
                    .filter(each -> each.key().equals(key))
                    .findFirst()
                    .orElseThrow();
            PartitionLog log = requireNonNull(broker.machine().disk().log(key));
            return new ReplicaStep(
                    stage, broker.node(), host, log, before, now, stage.oracle().truth(key), partition(stage, key));
        }

        private static ReplicaState with(ReplicaState of, long startOffset, long highWatermark, long endOffset) {
            return new ReplicaState(
                    of.role(),
                    of.leader(),
                    of.leaderEpoch(),
                    of.partitionEpoch(),
                    startOffset,
                    endOffset,
                    of.flushedEndOffset(),
                    highWatermark,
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
}
