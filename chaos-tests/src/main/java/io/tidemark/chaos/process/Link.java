// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.process;

import java.util.List;
import java.util.stream.Stream;

/**
 * One direction between two parties.
 *
 * @param from node id of the sender; {@link #CLIENTS} for everything that is no node
 * @param to node id of the receiver; {@link #CLIENTS} for everything that is no node
 * @param lane which connections
 */
public record Link(int from, int to, Lane lane) {
    /** Stands for all clients, which live in the harness. */
    public static final int CLIENTS = 0;

    /** The links that carry calls to a node's gRPC listener, from clients and from the other nodes. */
    public static List<Link> toListenerOf(int nodeId, List<Integer> nodeIds) {
        return Stream.concat(Stream.of(CLIENTS), nodeIds.stream().filter(other -> other != nodeId))
                .map(from -> new Link(from, nodeId, Lane.BROKER_REQUESTS))
                .toList();
    }

    /** Which connections between two parties. */
    public enum Lane {
        /** Those of the gRPC listener: clients, replication, heartbeats. */
        BROKER,
        /** The {@link #BROKER} traffic that consists of the sender's responses, without the sender's own requests. */
        BROKER_ANSWERS,
        /** Of {@link #BROKER} the calls to the receiver's listener, without the responses to the receiver's own calls. */
        BROKER_REQUESTS,
        /** Those of the metadata quorum. */
        QUORUM,
        /** All of these. */
        ALL;

        /** Whether all that goes over another lane goes over this one. */
        public boolean covers(Lane other) {
            return this == ALL
                    || this == other
                    || (this == BROKER && (other == BROKER_ANSWERS || other == BROKER_REQUESTS));
        }

        /** The lane of the calls of this one. */
        Lane requests() {
            return this == BROKER ? BROKER_REQUESTS : this;
        }

        /** The lane that carries the responses to this lane's requests. */
        Lane answers() {
            return this == BROKER ? BROKER_ANSWERS : this;
        }
    }
}
