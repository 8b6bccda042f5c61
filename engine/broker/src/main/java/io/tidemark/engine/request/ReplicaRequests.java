// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.v1.ReplicaFetchResponse;

/** Follower fetches, at the leader. Thread-safe. */
public final class ReplicaRequests {
    private final DataPath path;

    /** Holds no state of its own. */
    public ReplicaRequests(DataPath path) {
        this.path = path;
    }

    /** The listener's end of a follower's stream. Called by one thread at a time; it must neither block nor throw. */
    public interface Sink {
        /** Sends a message, and runs {@code sent} once it has left the process or never will. */
        void send(ReplicaFetchResponse response, Runnable sent);

        /** Whether it can send batches that are not in the message. */
        default boolean borrows() {
            return false;
        }

        /**
         * Sends a message, which has lent batches only if this sink {@link #borrows}. Releases the response's hold once it has
         * left the process or never will.
         */
        default void send(LentResponse<ReplicaFetchResponse> response) {
            send(response.message(), response::release);
        }

        /** Ends the stream, because the sender may not replicate. */
        void denied(Refusal refusal);

        /** Ends the stream, because the sender is not the broker that it claims to be. */
        void forged(String message);
    }

    /** Opens the session of one stream; no state outlives it. */
    public ReplicaSession open(RequestContext context, Sink sink) {
        return new ReplicaSession(context, path, sink);
    }
}
