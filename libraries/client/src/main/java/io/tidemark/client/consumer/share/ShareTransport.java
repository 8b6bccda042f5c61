// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer.share;

import com.google.protobuf.ByteString;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.v1.LeaderHint;
import io.tidemark.v1.ShareFetchRequest;
import io.tidemark.v1.ShareFetchResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link ShareFetcher} needs of the network, the metadata and the clock. No method blocks.
 *
 * @param <R> a decoded record
 */
public interface ShareTransport<R> {
    /** A stream to one broker, with one request at a time. */
    interface Stream {
        /** Returns false, and sends nothing, if the stream has ended. The answer may complete on any thread. */
        boolean send(ShareFetchRequest request, CompletableFuture<ShareFetchResponse> answer);

        boolean isClosed();

        /** A request in flight gets no outcome. */
        void close();

        /** The next stream needs a new connection. */
        void dropConnection();
    }

    /** The stream opens with its first request. */
    Stream streamTo(NodeAddress node);

    /** Called on any thread, once a request has its outcome. */
    void onOutcome();

    /** Monotonic. Called on any thread. */
    long nowMs();

    void refreshLeaders(String topic);

    void onLeader(TopicPartition partition, LeaderHint leader);

    /** Maps rising offsets to the first record at or after each. Both throw {@code TidemarkException} for a corrupt batch. */
    LongFunction<@Nullable R> decode(TopicPartition partition, ByteString batches);

    long offsetOf(R record);
}
