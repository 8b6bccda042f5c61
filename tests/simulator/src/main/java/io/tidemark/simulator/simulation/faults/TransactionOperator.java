// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.faults;

import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.engine.runtime.coordinator.TransactionTopic;
import io.tidemark.metadata.command.ClusterCommand.CreateTopic;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.simulator.simulation.clients.SimClient;
import io.tidemark.simulator.simulation.clients.TransactionJournal;
import io.tidemark.simulator.simulation.cluster.Machine;
import io.tidemark.simulator.simulation.cluster.Prng;
import io.tidemark.simulator.simulation.cluster.SimShares;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.wire.ReservedNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Sets up the topics of a run with transactions. It then keeps moving the coordinators, trimming logs and undeleting topics,
 * which the common faults do too rarely for a transaction's short lifetime.
 */
public final class TransactionOperator {
    private static final long CREATE_RETRY_MICROS = 150_000;
    private static final int UNDELETE = List.of(Maintenance.Task.values()).indexOf(Maintenance.Task.UNDELETE);

    private final Stage stage;
    private final Operator operator;
    private final Prng prng;
    private final List<CreateTopic> topics = new ArrayList<>();
    private final List<String> lossy = new ArrayList<>();

    /** An operator that has not started. */
    public TransactionOperator(Stage stage, Operator operator) {
        this.stage = stage;
        this.operator = operator;
        this.prng = stage.world().prng().fork("transaction operator");
        topics.add(topic(TransactionTopic.NAME, 1 + prng.below(2), true));
        topics.add(topic(OffsetsTopic.NAME, 1, true));
        topics.add(topic(TransactionJournal.LEDGER, 1, prng.chance(0.6)));
    }

    /** The brokers would draw random ids for the internal topics, so they are created here. */
    private CreateTopic topic(String name, int partitions, boolean isCompacted) {
        SortedMap<String, String> configs =
                new TreeMap<>(Map.of("min.insync.replicas", "2", "unclean.leader.election.enable", "false"));
        if (isCompacted) {
            configs.put("cleanup.policy", "compact");
            configs.put("min.cleanable.dirty.ratio", "0.01");
            configs.put("segment.ms", prng.pick(List.of("300", "2000")));
            configs.put("delete.retention.ms", prng.pick(List.of("0", "2000")));
        }
        configs.put("durability", "replicated");
        if (prng.chance(0.06) && !stage.quorum().spansSites()) {
            lossy.add(name);
            configs.put("min.insync.replicas", "1");
            configs.put("unclean.leader.election.enable", "true");
        } else if (prng.chance(0.3)) {
            configs.remove("durability");
        }
        return new CreateTopic(name, prng.uuid(), partitions, stage.replicationFactor(), configs, List.of());
    }

    /** Acts until the faults end. With sites it only creates the topics, because its moves ignore them. */
    public void start() {
        create();
        if (stage.quorum().spansSites()) {
            return;
        }
        for (String name : lossy) {
            stage.world().after(prng.between(1_000, 2_000) * 1000, null, World.FAULT, () -> loseRecords(name));
        }
        long pauseMs = prng.pick(List.of(1_000, 3_000, 10_000));
        for (long atMs = 1_500 + prng.between(0, pauseMs);
                atMs < stage.config().faultsMs();
                atMs += prng.between(0, pauseMs)) {
            stage.world().after(atMs * 1000, null, World.FAULT, this::act);
        }
    }

    private void create() {
        stage.world().after(CREATE_RETRY_MICROS, null, World.FAULT, () -> {
            List<CreateTopic> missing = topics.stream()
                    .filter(topic -> stage.quorum().image().topic(topic.name()) == null)
                    .toList();
            missing.forEach(operator::submit);
            if (!missing.isEmpty()) {
                create();
            }
        });
    }

    /** Lets a leader commit alone, and then kills it. Every transaction must still end. */
    private void loseRecords(String name) {
        PartitionImage partition = SimClient.partition(stage.quorum().image().topic(name), 0);
        long aloneMs = stage.config().lagMaxMs() + 400;
        if (partition == null
                || !partition.hasLeader()
                || stage.world().nowMs() + aloneMs > stage.config().faultsMs()) {
            return;
        }
        for (int follower : partition.replicas()) {
            if (follower != partition.leader()) {
                stage.network().cut(follower, partition.leader(), aloneMs);
            }
        }
        Machine leader = stage.machines().get(partition.leader());
        stage.world().after(aloneMs * 1000, null, World.FAULT, () -> leader.crash(false, 2_000));
    }

    private void act() {
        List<TopicImage> all = List.copyOf(stage.quorum().image().topics().values());
        if (all.isEmpty()) {
            return;
        }
        TopicImage topic = prng.pick(all);
        Fault.Kind kind = prng.chance(0.6) ? Fault.Kind.LEAD : Fault.Kind.MOVE;
        if (!ReservedNames.isInternalTopic(topic.name())
                && !topic.name().equals(SimShares.DEAD_LETTERS)
                && prng.chance(0.6)) {
            boolean mayUndelete = !topic.name().equals(TransactionJournal.LEDGER) && prng.chance(0.3);
            kind = mayUndelete ? Fault.Kind.MAINTENANCE : Fault.Kind.DELETE;
        }
        operator.act(new Fault(stage.world().nowMs(), kind, 0, UNDELETE, prng.between(50, 2_000)), topic);
    }
}
