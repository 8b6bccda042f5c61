// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.history;

import java.util.List;
import java.util.Optional;

/**
 * The state on disk after the clients and nodes have stopped.
 *
 * @param topic the topic under load
 * @param logs every replica's log, of it and of other topics, read from its files
 * @param members the replicas required to hold each partition of these topics
 */
public record AtRest(String topic, List<ReplicaLog> logs, List<Membership> members) {
    /** The empty state. */
    static final AtRest NOTHING = new AtRest("", List.of(), List.of());

    /** The logs of the topic under load. */
    public List<ReplicaLog> replicas() {
        return logs.stream().filter(log -> log.topic().equals(topic)).toList();
    }

    /** Returns a node's log of the membership's partition. */
    public Optional<ReplicaLog> log(Membership membership, int nodeId) {
        return logs.stream()
                .filter(log -> log.nodeId() == nodeId
                        && log.partition() == membership.partition()
                        && log.topic().equals(membership.topic()))
                .findFirst();
    }
}
