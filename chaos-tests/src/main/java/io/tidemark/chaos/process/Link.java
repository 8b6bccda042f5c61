// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.process;

import java.util.List;
import java.util.stream.Stream;

/**
 * One direction between two parties.
 *
 * @param from node id of the sender, or {@link #CLIENTS}
 * @param to node id of the receiver, or {@link #CLIENTS}
 * @param lane which connections
 */
public record Link(int from, int to, Lane lane) {
    /** Stands for all clients, which run in the harness. */
    public static final int CLIENTS = 0;

    /** The links that carry calls to a node's gRPC listener, from clients and from the other nodes. */
    public static List<Link> toListenerOf(int nodeId, List<Integer> nodeIds) {
        return Stream.concat(Stream.of(CLIENTS), nodeIds.stream().filter(other -> other != nodeId))
                .map(from -> new Link(from, nodeId, Lane.BROKER_REQUESTS))
                .toList();
    }

    /** A subset of the traffic between two parties. */
    public enum Lane {
        /** The traffic of the gRPC listener: clients, replication and heartbeats. */
        BROKER,
        /** The {@link #BROKER} traffic that consists of the sender's responses, without the sender's own requests. */
        BROKER_ANSWERS,
        /** The {@link #BROKER} traffic that consists of the sender's requests, without its responses. */
        BROKER_REQUESTS,
        /** The traffic of the metadata quorum. */
        QUORUM,
        /** All traffic. */
        ALL;

        /** Whether this lane includes all traffic of the other. */
        public boolean covers(Lane other) {
            return this == ALL
                    || this == other
                    || (this == BROKER && (other == BROKER_ANSWERS || other == BROKER_REQUESTS));
        }

        /** The lane that carries this lane's requests. */
        Lane requests() {
            return this == BROKER ? BROKER_REQUESTS : this;
        }

        /** The lane that carries the responses to this lane's requests. */
        Lane answers() {
            return this == BROKER ? BROKER_ANSWERS : this;
        }
    }
}
