// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.replication.ProducerStates.Batch;
import io.tidemark.engine.replication.ProducerStates.Snapshot;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.runtime.PartitionHost;
import io.tidemark.engine.runtime.ProducerFold;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.simulator.simulation.cluster.Machine;
import io.tidemark.simulator.simulation.cluster.ScannedLog;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.Truth;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Every replica's producer state matches its log, including deleted records. Replicas with the same committed records have
 * the same producer state, however they obtained their logs. This also holds for compacted logs, which keep the headers of
 * each producer's last five batches.
 */
final class ProducersFollowTheLog implements Invariant {
    @Override
    public String name() {
        return "I16 producer state is a function of the log";
    }

    private record Held(int broker, long highWatermark, ScannedLog log) {}

    private record Window(short producerEpoch, List<Batch> batches, long markerNumber) {}

    @Override
    public @Nullable String onCluster(Stage stage) {
        SortedMap<PartitionKey, Held> first = new TreeMap<>();
        for (Machine machine : stage.machines()) {
            SimBroker broker = machine.broker();
            if (broker == null) {
                continue;
            }
            for (PartitionHost host : broker.hosts()) {
                PartitionLog log = machine.disk().log(host.key());
                ReplicaState state = host.state();
                boolean isAsked = log != null
                        && !stage.oracle().isBeyondBudget(host.key())
                        && state.role() != ReplicaState.Role.OFFLINE
                        && state.logEndOffset() == log.logEndOffset();
                if (!isAsked || log == null) {
                    continue;
                }
                ScannedLog scanned = stage.oracle().truth(host.key()).scanned(log);
                List<Snapshot> said = scanned.producers();
                long compactedEnd = stage.oracle().truth(host.key()).originals().compactedEndOffset();
                Set<Long> exempt = compactedEnd > 0 ? withLoweredEpochs(stage, host) : Set.of();
                if (!mayLackMarkers(stage, host.key(), state)
                        && !same(windows(said), windows(host.producers()), exempt)) {
                    return "broker " + machine.node() + " " + host.label() + " knows " + host.producers()
                            + ", its log says " + said;
                }
                if (state.highWatermark() < compactedEnd
                        || isFromBeforeALoss(stage, host.key(), log)
                        || awaitsProducerState(stage, machine.node(), host.key(), log)) {
                    continue;
                }
                Held held = new Held(machine.node(), state.highWatermark(), scanned);
                Held other = first.putIfAbsent(host.key(), held);
                long fromOffset = stage.oracle().truth(host.key()).uncleanStartOffset();
                if (other != null && !agree(held, other, exempt, fromOffset)) {
                    return host.label() + ": broker " + held.broker + " knows " + committed(held) + ", broker "
                            + other.broker + " " + committed(other);
                }
            }
        }
        return null;
    }

    /** A replica may expire a marker whose successor it has yet to copy, or has lost. */
    private static boolean mayLackMarkers(Stage stage, PartitionKey key, ReplicaState state) {
        Truth truth = stage.oracle().truth(key);
        return stage.config().transactions()
                && truth.originals().compactedEndOffset() > 0
                && (state.logEndOffset() < truth.highWatermark() || stage.voidCompactionEndOffset(key) > 0);
    }

    /** A coordinator that has lost state writes markers with lower epochs, and compaction keeps only the last marker. */
    private static Set<Long> withLoweredEpochs(Stage stage, PartitionHost host) {
        if (!stage.config().transactions() || stage.keepsTransactionState()) {
            return Set.of();
        }
        return host.producers().stream()
                .filter(producer -> producer.transaction().markerOffset() >= 0)
                .map(Snapshot::producerId)
                .collect(Collectors.toSet());
    }

    private static boolean isFromBeforeALoss(Stage stage, PartitionKey key, PartitionLog log) {
        return stage.keptEndOffset(key, Truth.epochBelow(log, log.logEndOffset())) < Long.MAX_VALUE;
    }

    /**
     * Whether the replica has lost its producer state and not yet rejoined the ISR. The leader sends the state before
     * it does.
     */
    private static boolean awaitsProducerState(Stage stage, int broker, PartitionKey key, PartitionLog log) {
        PartitionImage partition = partition(stage, key);
        boolean isInSync = partition != null && partition.isr().contains(broker);
        return !isInSync && !knowsAllProducers(log);
    }

    private static @Nullable PartitionImage partition(Stage stage, PartitionKey key) {
        for (TopicImage topic : stage.quorum().image().topics().values()) {
            if (topic.topicId().equals(key.topicId())) {
                return topic.partitions().get(key.partition());
            }
        }
        return null;
    }

    private static boolean agree(Held one, Held other, Set<Long> exempt, long fromOffset) {
        return one.highWatermark != other.highWatermark
                || same(since(fromOffset, committed(one)), since(fromOffset, committed(other)), exempt);
    }

    /** The winner of an unclean election may lack earlier producer state, so only the batches written since then must agree. */
    private static Map<Long, Window> since(long fromOffset, Map<Long, Window> windows) {
        if (fromOffset > 0) {
            windows.replaceAll((producerId, window) -> new Window(
                    window.producerEpoch(),
                    window.batches().stream()
                            .filter(batch -> batch.baseOffset() >= fromOffset)
                            .toList(),
                    -1));
            windows.values().removeIf(window -> window.batches().isEmpty());
        }
        return windows;
    }

    /** Removes the exempt producers from both maps. */
    private static boolean same(Map<Long, Window> one, Map<Long, Window> other, Set<Long> exempt) {
        one.keySet().removeAll(exempt);
        other.keySet().removeAll(exempt);
        return one.equals(other);
    }

    private static Map<Long, Window> committed(Held held) {
        return windows(held.log.producersBelow(held.highWatermark));
    }

    private static Map<Long, Window> windows(List<Snapshot> producers) {
        Map<Long, Window> windows = new TreeMap<>();
        for (Snapshot producer : producers) {
            windows.put(
                    producer.producerId(),
                    new Window(
                            producer.producerEpoch(),
                            producer.batches(),
                            producer.transaction().markerNumber()));
        }
        return windows;
    }

    private static boolean knowsAllProducers(PartitionLog log) {
        try {
            return log.fold(new ProducerFold(), Long.MAX_VALUE);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
