// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand.CreateTopic;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.simulator.simulation.clients.SimClient;
import io.tidemark.simulator.simulation.cluster.ProduceRequest;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimConnection;
import io.tidemark.simulator.simulation.cluster.SimNetwork;
import io.tidemark.simulator.simulation.cluster.SimWrite;
import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.simulator.simulation.faults.Fault;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import io.tidemark.v1.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Producers retry their batches and reuse their sequences, while the batches are trimmed and compacted and replicas fail. */
@Tag("scaled")
class ReusedSequencesSimulationTest {
    private static final PartitionKey KEY = new PartitionKey(new UUID(1, 1), 0);
    private static final int RUNS = Integer.getInteger("reuse.runs", Boolean.getBoolean("tidemark.full") ? 100 : 4);

    /** These replace the topic or its configs. */
    private static final Set<Fault.Kind> LEFT_OUT =
            Set.of(Fault.Kind.RECREATE, Fault.Kind.CONFIG, Fault.Kind.MAINTENANCE);

    @Test
    void aRetryGetsItsOffsetAndOtherRecordsAreRefused() {
        Set<String> reached = new TreeSet<>();
        long first = Long.getLong("reuse.seed", 1);
        for (long seed = first; seed < first + RUNS; seed++) {
            SimulationConfig config = SimulationConfig.of(seed, false);
            List<Fault> faults = FaultPlan.of(seed, config).faults().stream()
                    .filter(fault -> !LEFT_OUT.contains(fault.kind()))
                    .toList();
            Stage stage = Simulation.empty(seed, config, new FaultPlan(faults));
            new Producers(stage).step();
            stage.world().runUntil((config.faultsMs() + 3_000) * 1_000);

            assertThat(stage.world().violation()).as("seed %d", seed).isNull();
            reached.addAll(stage.world().coverage().keySet());
        }
        assertThat(reached).contains("retry recognized", "reuse refused", "follower stores digests");
    }

    /** Each producer writes one batch, which later ones overwrite. Its first record's key is the same for all. */
    private static final class Producers extends SimClient {
        private final List<Written> written = new ArrayList<>();
        private long lastProducerId;

        private record Written(long producerId, long offset) {}

        Producers(Stage stage) {
            super(stage, SimNetwork.FIRST_CLIENT);
        }

        void step() {
            world().after(prng().between(20_000, 80_000), this, World.CLIENT, () -> {
                PartitionImage partition = stage().quorum().image().partition(KEY);
                if (stage().quorum().image().topic("topic0") == null) {
                    createTopic();
                } else if (partition != null && partition.hasLeader()) {
                    act(partition);
                }
                step();
            });
        }

        private void createTopic() {
            SimBroker broker = prng().pick(stage().machines()).broker();
            Map<String, String> configs = Map.of(
                    "min.insync.replicas", "2",
                    "cleanup.policy", "compact,delete",
                    "segment.ms", "300",
                    "min.cleanable.dirty.ratio", "0.01");
            if (broker != null) {
                var unused = broker.metadata()
                        .submit(new CreateTopic("topic0", KEY.topicId(), 1, 3, new TreeMap<>(configs), List.of()), 500);
            }
        }

        private void act(PartitionImage partition) {
            if (written.isEmpty() || prng().chance(0.3)) {
                // Even ids stand for acks=all.
                long producerId = lastProducerId += 2;
                send(partition, producerId, 0, (error, appended, offset) -> {
                    if (error == ErrorCode.ERROR_CODE_UNSPECIFIED) {
                        written.add(new Written(producerId, offset));
                    }
                });
            } else {
                Written original = prng().pick(written);
                int value = prng().below(2);
                send(
                        partition,
                        original.producerId(),
                        value,
                        (error, appended, offset) -> check(original, value == 0, error, offset));
            }
        }

        private void check(Written original, boolean isRetry, ErrorCode error, long offset) {
            boolean isAcknowledged = error == ErrorCode.ERROR_CODE_UNSPECIFIED;
            boolean isRefused = error == ErrorCode.ERROR_CODE_OUT_OF_ORDER_SEQUENCE;
            boolean isDecided = isAcknowledged || isRefused || error == ErrorCode.ERROR_CODE_DUPLICATE_SEQUENCE;
            if (!isDecided || !stage().isIntact(KEY)) {
                return;
            }
            if (isRetry ? isAcknowledged && offset == original.offset() : isRefused) {
                world().reached(isRetry ? "retry recognized" : "reuse refused");
            } else {
                world().violated(
                                "R18 only a retry is a duplicate",
                                (isRetry ? "a retry of " : "a reuse of ") + original + " got " + error + " " + offset);
            }
        }

        private void send(PartitionImage partition, long producerId, int value, SimWrite.Answer answer) {
            BatchBuilder batch = new BatchBuilder(Compression.NONE);
            batch.producer(producerId, (short) 0, 0);
            batch.append(1_000, new byte[1], new byte[] {(byte) value}, List.of());
            batch.append(1_000, new byte[] {(byte) (producerId % 20)}, new byte[1], List.of());
            ProduceRequest request =
                    new ProduceRequest("topic0", KEY, batch.build(0, 0), -1, partition.leaderEpoch(), 1_000);
            SimConnection call = new SimConnection(stage().network(), node(), partition.leader());
            call.toServer(target -> new SimWrite(
                            (SimBroker) target,
                            request,
                            (error, appended, offset) -> call.toClient(this, () -> {
                                call.close();
                                answer.is(error, appended, offset);
                            }))
                    .open());
        }
    }
}
