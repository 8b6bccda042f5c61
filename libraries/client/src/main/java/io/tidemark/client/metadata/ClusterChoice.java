// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

/**
 * Decides which cluster a client belongs to. Metadata of two clusters must never be merged, because their broker ids and
 * epochs are unrelated. A client stays with its cluster while that responds, and otherwise moves to the one at its
 * bootstrap addresses, as after a failover. Pure; not thread-safe.
 */
final class ClusterChoice {
    /** How long only the other cluster must have responded. */
    private static final int SILENCE_MS = 2_000;

    /** After a longer pause between queries, the own cluster may simply not have been asked. */
    private static final int GAP_MAX_MS = 5_000;

    private String clusterId = "";
    private boolean contested;
    private long firstOtherMs;
    private long lastOtherMs;

    /** The current cluster; empty before the first response. */
    String clusterId() {
        return clusterId;
    }

    /** The own cluster has sent the client to another one. */
    void moveTo(String redirectedId) {
        clusterId = redirectedId;
        contested = false;
    }

    /** The other cluster is a standby, or would only send the client back. */
    void onUnwilling() {
        contested = false;
    }

    /** Returns whether to use a node's response. This may change {@link #clusterId}. */
    boolean accepts(String reportedId, boolean isBootstrapNode, long nowMs) {
        if (!clusterId.isEmpty() && !clusterId.equals(reportedId)) {
            if (!isBootstrapNode || reportedId.isEmpty()) {
                return false;
            }
            if (!contested || nowMs - lastOtherMs > GAP_MAX_MS) {
                firstOtherMs = nowMs;
            }
            contested = true;
            lastOtherMs = nowMs;
            if (nowMs - firstOtherMs < SILENCE_MS) {
                return false;
            }
        }
        clusterId = reportedId;
        contested = false;
        return true;
    }
}
