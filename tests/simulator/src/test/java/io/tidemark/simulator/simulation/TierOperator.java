// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.tier.Heartbeat;
import io.tidemark.engine.tier.HeldRoot;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierKey;
import io.tidemark.engine.tier.TierTree;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.record.RecordBatch;
import io.tidemark.simulator.simulation.TieredCluster.Partition;
import io.tidemark.simulator.simulation.cluster.Prng;
import io.tidemark.v1.TierContent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Takes random steps that the product allows on one partition. After each, every acknowledged record must be readable, unless a step
 * has asked for its deletion. Two operators with the same seed run equal clusters, so one that stops earlier stands for old disks.
 */
final class TierOperator {
    private static final String KEEP = "local.retention.ms=-2";
    private static final long SWEEPS_MS = 3 * SimTier.DELETE_DELAY_MS;

    private final TieredCluster cluster = new TieredCluster();
    private final Partition orders = cluster.tiered("orders", "segment.ms=300");
    private final Prng prng;

    /** The checksum of each acknowledged batch, by offset, without those that may be deleted. */
    private final NavigableMap<Long, Integer> acknowledged = new TreeMap<>();

    private final List<Step> history = new ArrayList<>();

    enum Step {
        WRITE,
        SHORTEN_LOCAL_RETENTION,
        TURN_OFF_OR_ON,
        REPLACE_REPLICA,
        MOVE_LEADER,
        RESTART,
        TRIM,
        LOSE_OBJECTS,
        LOSE_OBJECTS_OF_STOPPED_BROKER,
        LOSE_OBJECTS_AND_REASSIGN
    }

    TierOperator(long seed) {
        prng = new Prng(seed);
        write();
    }

    void run(int steps) {
        for (int i = 0; i < steps; i++) {
            take(prng.pick(List.copyOf(EnumSet.range(Step.WRITE, Step.LOSE_OBJECTS))));
        }
    }

    /** Follows random steps with a loss that leaves the last copy on a disk that is about to discard it. */
    void runWithLastCopies(int rounds) {
        for (int i = 0; i < rounds; i++) {
            run(2);
            ensureTiered();
            take(prng.pick(List.of(Step.LOSE_OBJECTS_OF_STOPPED_BROKER, Step.LOSE_OBJECTS_AND_REASSIGN)));
        }
    }

    private void take(Step step) {
        history.add(step);
        switch (step) {
            case WRITE -> write();
            case SHORTEN_LOCAL_RETENTION -> shortenLocalRetention();
            case TURN_OFF_OR_ON -> turnOffOrOn();
            case REPLACE_REPLICA -> replaceReplica();
            case MOVE_LEADER -> moveLeader();
            case RESTART -> restart(List.of(prng.pick(orders.metadata().replicas())));
            case TRIM -> trim();
            case LOSE_OBJECTS -> loseObjects();
            case LOSE_OBJECTS_OF_STOPPED_BROKER -> loseObjectsOfStoppedBroker();
            case LOSE_OBJECTS_AND_REASSIGN -> loseObjectsAndReassign();
        }
        cluster.pass(3_000);
        orders.awaitLeader();
        check();
    }

    private void check() {
        assertThat(orders.earliest())
                .as("the log start after %s", history)
                .isLessThanOrEqualTo(acknowledged.firstKey());
        assertThat(orders.read(acknowledged.firstKey(), endOffset()))
                .as("the records after %s", history)
                .extracting(RecordBatch::crc)
                .containsExactlyElementsOf(acknowledged.values());
    }

    private long endOffset() {
        return orders.host().state().logEndOffset();
    }

    private boolean isTiered() {
        return Tiers.isEnabled(Objects.requireNonNull(cluster.image().topics().get(orders.key.topicId())));
    }

    private void write() {
        for (long left = prng.between(4, 16); left > 0; left--) {
            ByteBuffer batch = TieredCluster.batch(-1, 0, cluster.wallMs(), cluster.wallMs());
            acknowledged.put(orders.write(batch).getBaseOffset(), RecordBatch.crc(batch));
        }
        if (isTiered()) {
            cluster.await("the upload", () -> orders.content().getEndOffset() == endOffset());
        }
    }

    private void shortenLocalRetention() {
        orders.configure(TieredCluster.EAGER);
        cluster.pass(5_000);
        orders.configure(KEEP);
        cluster.pass(1_000);
        write();
    }

    private void turnOffOrOn() {
        if (!isTiered()) {
            orders.configure("remote.storage.enable=true");
            write();
            return;
        }
        long firstOnAnyDisk = orders.metadata().replicas().stream()
                .mapToLong(id -> orders.disk(id).logStartOffset())
                .min()
                .orElseThrow();
        orders.configure("remote.storage.enable=false", "remote.log.delete.on.disable=true");
        acknowledged.headMap(firstOnAnyDisk).clear();
        cluster.pass(5_000);
        orders.awaitLeader();
        write();
    }

    private void replaceReplica() {
        List<Integer> replicas = new ArrayList<>(orders.metadata().replicas());
        List<Integer> spare = new ArrayList<>(List.of(0, 1, 2, 3));
        spare.removeAll(replicas);
        replicas.set(prng.below(replicas.size()), spare.get(0));
        orders.moveTo(replicas.toArray(Integer[]::new));
    }

    private void moveLeader() {
        List<Integer> replicas = new ArrayList<>(orders.metadata().replicas());
        Collections.rotate(replicas, 1 + prng.below(2));
        orders.moveTo(replicas.toArray(Integer[]::new));
        cluster.submit(new ClusterCommand.ElectLeaders(ClusterCommand.ElectionKind.PREFERRED, List.of(orders.key)));
    }

    private void restart(List<Integer> brokers) {
        brokers.forEach(id -> cluster.stage.machines().get(id).crash(false, 1_000));
        cluster.pass(4_000);
        cluster.await(
                "the brokers run again",
                () -> orders.metadata().isr().size() == 3 && cluster.broker(3).isRunning());
        orders.awaitLeader();
    }

    private void trim() {
        List<Long> offsets = List.copyOf(acknowledged.keySet());
        long offset = offsets.get(prng.below(offsets.size() / 2 + 1));
        orders.deleteBefore(offset);
        acknowledged.headMap(offset).clear();
    }

    /** Loses objects whose records every replica has, and then lets local retention at those records. */
    private void loseObjects() {
        if (!isTiered() || cluster.store.keys().contains(HeldRoot.key(prefix()))) {
            return;
        }
        long onEveryDisk = orders.metadata().replicas().stream()
                .mapToLong(id -> orders.disk(id).logStartOffset())
                .max()
                .orElseThrow();
        loseObjects(onEveryDisk, Long.MAX_VALUE);
        if (onEveryDisk <= orders.content().getStartOffset() && prng.chance(0.5)) {
            cluster.store.delete(orders.content().getRootKey());
        }
        shortenLocalRetention();
    }

    private void loseObjectsOfStoppedBroker() {
        write();
        // Broker 3 submits the operator's commands.
        int stopped = prng.pick(orders.metadata().replicas().stream()
                .filter(id -> id != 3 && id != orders.metadata().leader())
                .toList());
        long fromOffset = orders.disk(stopped).logStartOffset();
        long toOffset = endOffset();
        cluster.stage.machines().get(stopped).crash(false, 25_000);
        write();
        shortenLocalRetention();
        loseObjects(fromOffset, toOffset);
        cluster.await("the broker rejoins", () -> orders.metadata().isr().size() == 3);
    }

    private void loseObjectsAndReassign() {
        write();
        List<Integer> replicas = orders.metadata().replicas();
        List<Integer> spare = new ArrayList<>(List.of(0, 1, 2, 3));
        spare.removeAll(replicas);
        loseObjects(orders.disk(prng.pick(replicas)).logStartOffset(), Long.MAX_VALUE);
        orders.moveTo(spare.get(0));
        cluster.await("the replicas are deleted", 150_000, () -> replicas.stream()
                .allMatch(id -> cluster.stage.machines().get(id).disk().list().isEmpty()));
        orders.moveTo(spare.get(0), replicas.get(0), replicas.get(1));
    }

    /** Loses most of the data objects within a range. */
    private void loseObjects(long fromOffset, long toOffset) {
        cluster.tier.stopChecking();
        TierContent content = orders.content();
        TierTree tree = new TierTree(cluster.store);
        try {
            tree.forEachObject(tree.extents(content), content.getStartOffset(), object -> {
                if (object.getBaseOffset() >= fromOffset && object.getEndOffset() <= toOffset && prng.chance(0.7)) {
                    cluster.store.delete(object.getKey());
                }
                return true;
            });
        } catch (TierException unreadable) {
            throw new AssertionError("after " + history, unreadable);
        }
    }

    private String prefix() {
        return TierKey.prefix("simulated", orders.key);
    }

    /** The last step before the disks are copied. */
    void ensureTiered() {
        if (!isTiered()) {
            take(Step.TURN_OFF_OR_ON);
        }
    }

    /** Lets an equal cluster upload more, loses it, and starts this one on its store. The later records must stay there. */
    void replace(TierOperator lost, int steps) throws TierException {
        long forkOffset = endOffset();
        lost.take(Step.WRITE);
        lost.take(Step.SHORTEN_LOCAL_RETENTION);
        lost.cluster.pass(prng.chance(0.5) ? SWEEPS_MS : 0);

        cluster.tier.stopChecking();
        cluster.store.share(lost.cluster.store);
        restart(List.of(0, 1, 2, 3));
        cluster.pass(SimTier.DELETE_DELAY_MS);
        cluster.store.delete(Heartbeat.sharedKey("simulated"));
        take(Step.WRITE);
        run(steps);
        cluster.pass(SWEEPS_MS);

        List<HeldRoot> held = HeldRoot.read(cluster.store, prefix());
        assertThat(held).as("the held roots after %s", history).hasSize(1);
        assertThat(held.get(0).fromOffset()).isEqualTo(forkOffset);
        TierTree tree = new TierTree(cluster.store);
        TierContent content = tree.content(held.get(0).rootKey(), held.get(0).endOffset());
        for (long offset : lost.acknowledged.tailMap(forkOffset).keySet()) {
            ByteBuffer batch = tree.block(tree.blocksFrom(content, offset).get(0))
                    .batches(offset, 1, Long.MAX_VALUE)
                    .get(0)
                    .batch();
            assertThat(RecordBatch.crc(batch)).isEqualTo(lost.acknowledged.get(offset));
        }
    }
}
