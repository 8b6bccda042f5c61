// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import io.tidemark.engine.runtime.coordinator.TransactionPeers;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.ShareStateCall;
import io.tidemark.v1.TransactionCall;
import io.tidemark.v1.TransactionResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Carries one broker's grants, markers and lookups. Beyond the faults of the network, a few calls and results are late or
 * arrive twice, so that they meet the producer's next transaction.
 */
final class SimTransactionPeers implements TransactionPeers {
    private final SimBroker sender;
    private final SimNetwork network;
    private final Prng prng;
    private final double lateChance;
    private final Map<Integer, SimConnection> connections = new TreeMap<>();

    /** The calls whose results are being held back. */
    private final List<TransactionCall> late = new ArrayList<>();

    SimTransactionPeers(SimBroker sender, SimNetwork network) {
        this.sender = sender;
        this.network = network;
        this.prng = sender.machine().prng();
        this.lateChance = prng.pick(List.of(0.0, 0.05, 0.2));
    }

    @Override
    public void send(BrokerImage broker, TransactionCall call, Consumer<TransactionResult> done) {
        int target = broker.brokerId();
        SimConnection connection = connections.compute(
                target,
                (unused, known) ->
                        known != null && known.isOpen() ? known : new SimConnection(network, sender.node(), target));
        Consumer<TransactionResult> respond = result -> connection.toClient(sender, () -> {
            if (prng.chance(lateChance)) {
                late.add(call);
                sender.world().after(lateMicros(), sender, World.MESSAGE, () -> {
                    late.remove(call);
                    done.accept(result);
                });
            } else {
                done.accept(result);
            }
        });
        connection.toServer(receiver -> serve(receiver, call, respond));
        if (prng.chance(lateChance)) {
            sender.world().reached("late copy of a " + call.getKindCase());
            network.deliverAfter(lateMicros(), target, receiver -> serve(receiver, call, unused -> {}));
        }
    }

    boolean delaysShareState(String groupId, PartitionKey key) {
        return late.stream()
                .filter(TransactionCall::hasShareState)
                .map(TransactionCall::getShareState)
                .anyMatch(
                        call -> call.getGroupId().equals(groupId) && keyOf(call).equals(key));
    }

    private static PartitionKey keyOf(ShareStateCall call) {
        return new PartitionKey(Uuids.of(call.getTopicId()), call.getPartition());
    }

    private long lateMicros() {
        return prng.between(0, prng.chance(0.9) ? 80_000 : 600_000);
    }

    private static void serve(SimProcess receiver, TransactionCall call, Consumer<TransactionResult> respond) {
        ((SimBroker) receiver).coordinators().serve(call, respond);
    }
}
