// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.replication.FetchReply;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.image.PartitionKey;
import java.util.List;

/** Carries followers' fetches to leaders: one stream per leader. Thread-safe; nothing blocks. */
public interface ReplicaFetchSender {
    /** Opens a stream to a leader. A stream that cannot be opened breaks at once or later. */
    Stream open(int leader, Endpoint endpoint, Listener listener);

    /** A stream to one leader; used by one thread at a time. */
    interface Stream {

        /**
         * Sends fetches in one message. A fetch of a partition replaces the one before it. The leader may park them for
         * {@code waits} times as long as usual.
         */
        void send(List<PartitionFetch> fetches, int waits);

        /** Closes the stream. Later listener calls can be ignored. */
        void close();
    }

    /** Receives a stream's events in order, on the transport's thread. */
    interface Listener {
        /** One partition's fetch was answered. Its batches are valid until the task of the next {@link #afterReplies} runs. */
        void onReply(PartitionKey key, FetchReply reply);

        /** Runs {@code task}, on any thread, once the partition has consumed the replies delivered so far. */
        void afterReplies(PartitionKey key, Runnable task);

        /** The stream failed, and its outstanding responses are lost. */
        void onBroken(String reason);
    }
}
