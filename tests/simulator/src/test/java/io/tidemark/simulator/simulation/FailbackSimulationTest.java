// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNEXPECTED_LOG_END;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static io.tidemark.v1.TopicState.TOPIC_STATE_MIRROR;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.TierBounds;
import io.tidemark.engine.replication.EpochHistory;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.tier.TierEpochs;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.simulator.simulation.clients.ImportSource;
import io.tidemark.simulator.simulation.clients.SimClient;
import io.tidemark.simulator.simulation.cluster.Machine;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimConnection;
import io.tidemark.simulator.simulation.cluster.SimNetwork;
import io.tidemark.simulator.simulation.cluster.SimRequests;
import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.simulator.simulation.faults.Fault;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import io.tidemark.simulator.simulation.faults.Operator;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.ImportRequest;
import io.tidemark.v1.ImportResponse;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.TierRecord;
import io.tidemark.v1.TopicAlteration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Failbacks truncate a topic again and again, while its replicas crash, lose power, fall behind and move. */
@Tag("full")
class FailbackSimulationTest {
    /** These may lose committed records, or replace the topic. */
    private static final Set<Fault.Kind> LEFT_OUT = Set.of(
            Fault.Kind.FORGET,
            Fault.Kind.ROLLBACK,
            Fault.Kind.UNCLEAN,
            Fault.Kind.RECREATE,
            Fault.Kind.CONFIG,
            Fault.Kind.MAINTENANCE);

    @Test
    void noReplicaInSyncKeepsAVoidedRecordAndNoLeaderLacksAnother() {
        long first = Long.getLong("failback.seed", 1);
        int checked = 0;
        for (long seed = first; seed < first + Integer.getInteger("failback.runs", 120); seed++) {
            checked += run(seed, false);
        }
        assertThat(checked).as("truncations before any unclean election").isPositive();
    }

    @Test
    void theTierOfATopicKeepsNoVoidedRecordEither() {
        assertThat(LongStream.rangeClosed(1, 30)
                        .mapToInt(seed -> run(seed, true))
                        .sum())
                .isPositive();
    }

    private static int run(long seed, boolean isTiered) {
        SimulationConfig config = SimulationConfig.of(seed, false);
        if (config.retentionBytes() >= 0) {
            return 0;
        }
        List<Fault> faults = FaultPlan.of(seed, config).faults().stream()
                .filter(fault -> !LEFT_OUT.contains(fault.kind()))
                .toList();
        Stage stage = Simulation.empty(seed, config, new FaultPlan(faults));
        // The oracle's own history knows no failbacks.
        stage.oracle().suspendLogInvariants();
        OldSource source = new OldSource(stage, isTiered ? new SimTier(stage) : null);
        stage.world().runUntil((config.faultsMs() + 3_000) * 1_000);
        while (!source.settled
                && stage.world().violation() == null
                && stage.world().nowMs() < 150_000) {
            stage.world().runUntil(stage.world().nowMicros() + 500_000);
        }
        assertThat(stage.world().violation()).as("seed %d", seed).isNull();
        assertThat(source.settled)
                .as("seed %d comes to rest: %s", seed, stage.quorum().image().topic("topic0"))
                .isTrue();
        return source.truncations;
    }

    private static final class OldSource extends SimClient {
        /** From each fork on, the lowest leader epoch that a record may have. */
        private final TreeMap<Long, Integer> forks = new TreeMap<>(Map.of(0L, -1));

        private final Operator operator;
        private final @Nullable SimTier tier;
        private long nextOffset;
        private long committed;
        private int truncations;
        private boolean settled;

        OldSource(Stage stage, @Nullable SimTier tier) {
            super(stage, SimNetwork.FIRST_CLIENT);
            this.tier = tier;
            this.operator = new Operator(stage);
            step();
        }

        private void step() {
            world().after(prng().between(20_000, 80_000), this, World.CLIENT, () -> {
                TopicImage topic = stage().quorum().image().topic("topic0");
                PartitionImage partition = partition(topic, 0);
                if (topic == null || partition == null) {
                    operator.createTopic(0);
                } else if (partition.lastUncleanLeaderEpoch() >= 0
                        || (!partition.hasLeader()
                                && isHealed()
                                && partition.isr().isEmpty()
                                && partition.elr().isEmpty())) {
                    settled = true;
                    return;
                } else {
                    noteTruncation(topic);
                    checkTier(topic);
                    check(new PartitionKey(topic.topicId(), 0), partition);
                    act(topic, partition);
                }
                step();
            });
        }

        private boolean isHealed() {
            return world().nowMs() > stage().config().faultsMs() + 2_000;
        }

        private void noteTruncation(TopicImage topic) {
            topic.status().getTruncationsList().stream()
                    .limit(1)
                    .filter(last -> last.getLeaderEpoch() > forks.lastEntry().getValue())
                    .forEach(last -> {
                        forks.put(last.getOffset(), last.getLeaderEpoch());
                        committed = last.getOffset();
                        nextOffset = committed;
                        truncations++;
                    });
        }

        private void checkTier(TopicImage topic) {
            TierRecord row = Tiers.of(stage().quorum().image(), new PartitionKey(topic.topicId(), 0));
            if (row == null) {
                if (tier != null) {
                    tier.configure(topic, "remote.storage.enable=true", "local.retention.bytes=0", "segment.ms=300");
                }
                return;
            }
            TierBounds bounds = TierEpochs.bounds(row);
            EpochHistory uploaded = new EpochHistory();
            bounds.epochStarts().forEach(uploaded::assign);
            forks.subMap(bounds.startOffset(), bounds.endOffset()).forEach((offset, leaderEpoch) -> {
                if (uploaded.leaderEpochAt(offset) < leaderEpoch) {
                    world().violated("voided records leave the tier", "offset " + offset + " of " + bounds);
                }
            });
        }

        private void check(PartitionKey key, PartitionImage partition) {
            stage().machines().stream()
                    .flatMap(machine -> Stream.ofNullable(machine.broker()))
                    .flatMap(broker -> broker.hosts().stream())
                    .filter(host -> host.key().equals(key))
                    .flatMap(host -> Stream.ofNullable(host.offlineReason()))
                    .filter(reason -> !reason.contains("simulated") && !reason.contains("failed earlier"))
                    .forEach(reason -> world().violated("only its disk takes a replica offline", reason));
            int complete = 0;
            for (int replica : partition.isr()) {
                Machine machine = stage().machines().get(replica);
                SimBroker broker = machine.broker();
                ReplicaState state = broker == null ? null : broker.stateOf(key);
                PartitionLog log = machine.disk().log(key);
                if (state == null
                        || log == null
                        || state.leaderEpoch() != partition.leaderEpoch()
                        || !Set.of(ReplicaState.Role.LEADER, ReplicaState.Role.FOLLOWER)
                                .contains(state.role())) {
                    continue;
                }
                stage().oracle().truth(key).scanned(log).headers().stream()
                        .filter(batch -> batch.endOffset() > state.logStartOffset()
                                && batch.leaderEpoch()
                                        < forks.floorEntry(batch.baseOffset()).getValue())
                        .forEach(batch -> world().violated("voided records are gone", batch + " in " + state));
                if (state.role() == ReplicaState.Role.LEADER && state.logEndOffset() < committed) {
                    world().violated("a leader has all other records", committed + " but " + state);
                }
                complete += state.highWatermark() >= committed ? 1 : 0;
            }
            settled = isHealed() && complete == partition.replicas().size();
        }

        private void act(TopicImage topic, PartitionImage partition) {
            TopicAlteration.Builder change = TopicAlteration.newBuilder()
                    .setTopicId(Uuids.toBytes(topic.topicId()))
                    .setOwner("simulation")
                    .setState(TOPIC_STATE_MIRROR);
            if (topic.state() == TOPIC_STATE_READ_ONLY) {
                long strides = (committed - forks.lastKey()) / ImportSource.STRIDE;
                long fork = committed - prng().below((int) strides + 1) * (long) ImportSource.STRIDE;
                for (PartitionImage each : topic.partitions()) {
                    change.addForkOffsets(change.getForkOffsetsCount() == 0 ? fork : 0)
                            .addTruncateInEpochs(each.leaderEpoch());
                }
                MirrorLink link =
                        stage().quorum().image().rows(MirrorLinks.TABLE).get("dr");
                ChangeMirror.Builder reversal = ChangeMirror.newBuilder()
                        .setName("dr")
                        .setExpectedVersion(link == null ? 0 : link.getVersion())
                        .addTopics(change);
                reversal.getLinkBuilder().getSpecBuilder().setName("dr");
                submit(new TopicStateCommands.ChangeLink(reversal.build()));
            } else if (topic.state() != TOPIC_STATE_MIRROR) {
                // A late request must not end a later read-only state.
                submit(new TopicStateCommands.Alter(
                        List.of(change.setExpectedOwner("").build())));
            } else if (!isHealed() && prng().chance(0.06)) {
                submit(new TopicStateCommands.Alter(
                        List.of(change.setState(TOPIC_STATE_READ_ONLY).build())));
            } else if (partition.hasLeader()) {
                send(change.getTopicId(), partition);
            }
        }

        private void send(ByteString topicId, PartitionImage partition) {
            int generation = truncations;
            ImportRequest.Builder request = ImportRequest.newBuilder()
                    .setTopicId(topicId)
                    .setOwner("simulation")
                    .setLeaderEpoch(partition.leaderEpoch())
                    .setExpectedEndOffset(nextOffset)
                    .setLogStartOffset(prng().chance(0.02) ? forks.lastKey() : 0)
                    .setTimeoutMs(1_500);
            long offset = nextOffset;
            SimConnection call = new SimConnection(stage().network(), node(), partition.leader(), true);
            call.toServer(target -> ((SimBroker) target)
                    .requests()
                    .imports()
                    .importBatches(
                            SimRequests.from(node()),
                            request.setBatches(ByteString.copyFrom(ImportSource.batchAt(offset)))
                                    .build(),
                            response -> call.toClient(this, () -> {
                                call.close();
                                onImported(generation, response);
                            })));
        }

        private void onImported(int generation, ImportResponse response) {
            if (generation == truncations && response.getError() == ERROR_CODE_UNSPECIFIED) {
                committed = Math.max(committed, response.getEndOffset() / ImportSource.STRIDE * ImportSource.STRIDE);
                nextOffset = response.getEndOffset();
            } else if (generation == truncations && response.getError() == ERROR_CODE_UNEXPECTED_LOG_END) {
                nextOffset = response.getEndOffset();
            }
        }

        private void submit(ClusterCommand command) {
            SimBroker broker = prng().pick(stage().machines()).broker();
            if (broker != null) {
                var unused = broker.metadata().submit(command, 1_500);
            }
        }
    }
}
