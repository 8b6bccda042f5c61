// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload.shares;

/**
 * How the greedy caller behaves. It reopens the connections that a node closes.
 *
 * @param connections to each node that it targets
 * @param inFlight unanswered requests of one connection
 * @param perSecond limit on its requests, since it shares the processors with the nodes
 */
record Flood(Manner manner, int connections, int inFlight, int perSecond) {
    enum Manner {
        /** Reads every response and sends another request. */
        REPEAT,
        /** Sends its first requests and then only keeps the connection. */
        HOLD,
        /** Reads no response. */
        UNREAD,
        /** Sends only the beginning of each request. */
        UNFINISHED,
        /** Repeats requests to all nodes from another address, without a certificate. */
        STRANGER
    }
}
