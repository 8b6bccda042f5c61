// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides when failed authentication ends a request that any node could serve: once every node has rejected the client, or
 * the others have stayed unreachable for a while. Pure; thread-safe.
 */
final class NodeRejections {
    static final int UNREACHABLE_MS = 3_000;

    private final Map<NodeAddress, Failure> failures = new HashMap<>();

    private record Failure(CallFault fault, long sinceMs) {}

    /** A node has accepted the client. */
    synchronized void onResponse() {
        failures.clear();
    }

    synchronized void onFailure(NodeAddress node, CallFault fault, long nowMs) {
        if (fault.isConnectionFault() || fault.isAccessFailure()) {
            failures.merge(
                    node, new Failure(fault.at(node), nowMs), (old, next) -> new Failure(next.fault(), old.sinceMs()));
        }
    }

    /** A rejection to report; null while one of the nodes may still serve the request. */
    synchronized @Nullable CallFault verdict(List<NodeAddress> nodes, long nowMs) {
        CallFault rejection = null;
        for (NodeAddress node : nodes) {
            Failure failure = failures.get(node);
            if (failure != null && failure.fault().isAccessFailure()) {
                rejection = rejection == null ? failure.fault() : rejection;
            } else if (failure == null || nowMs - failure.sinceMs() < UNREACHABLE_MS) {
                return null;
            }
        }
        return rejection;
    }
}
