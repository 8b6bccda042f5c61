// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.ClusterCommand.DrainBroker;
import io.tidemark.metadata.image.BrokerImage;

/**
 * Drains a broker. Its leaderships move to other in-sync replicas immediately, or as soon as there is one. Until the drain
 * is cancelled or the broker restarts, it is elected or given replicas of new partitions only if there is no alternative.
 * It stays in the ISR, so durability is unaffected, and it gives up a leadership only to a successor.
 */
final class Draining {
    private Draining() {}

    static Decision decide(ClusterDraft cluster, DrainBroker command) {
        BrokerImage broker = Incarnations.current(cluster, command.broker());
        if (broker == null) {
            return Incarnations.refuse(cluster, command.broker());
        }
        if (broker.draining() != command.draining()) {
            cluster.put(broker.withDraining(command.draining()));
        }
        if (command.draining()) {
            cluster.forEachPartition((key, partition) -> {
                if (partition.leader() == broker.brokerId()) {
                    PartitionDraft draft = new PartitionDraft(partition);
                    if (LeaderElection.relieve(cluster, draft)) {
                        cluster.put(key, draft);
                    }
                }
            });
        }
        return cluster.done();
    }
}
