// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import org.jspecify.annotations.Nullable;

/**
 * Ratis' notifications to the state machine. Called on Ratis' threads, some under its locks, so they must not block.
 */
interface RaftEvents {
    /** The known leader changed; -1 for none. */
    void onLeaderChanged(int nodeId);

    /** This node leads and has applied everything of earlier terms. */
    void onLeaderReady();

    /** This node does not lead any more; may come without a {@link #onLeaderReady} before. */
    void onNotLeader();

    /** A request with this call id is about to enter the log. No request enters it without this call. */
    void onLogging(long callId);

    /** This node has saved a snapshot at the index. */
    void onSnapshot(long index);

    /** The state machine was closed, by this node or by Ratis. */
    void onClosed();

    /** The other voters asked this node to shut down because it is not a voter. The state machine is already closed. */
    void onToldToLeave();

    /** The node must stop. */
    void onFatal(String reason, @Nullable Throwable cause);
}
