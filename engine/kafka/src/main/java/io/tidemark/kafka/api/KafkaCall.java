// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.api;

import io.tidemark.engine.request.RequestContext;
import io.tidemark.metadata.image.BrokerListeners;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;

/** One request on a Kafka connection. Thread-safe unless a method states otherwise. */
public interface KafkaCall {
    /** The caller, with the client id of the request header. */
    RequestContext context();

    /** The name in {@link BrokerListeners} of the address that the client connected to. */
    String listener();

    /** Whether the client connected to a named listener. */
    default boolean isNamedListener() {
        return !listener().equals(BrokerListeners.KAFKA) && !listener().equals(BrokerListeners.CLIENT_PORT);
    }

    /** The version of the request, and therefore of its response. */
    short version();

    /** The connection's network thread. Its tasks must not block. */
    ScheduledExecutorService executor();

    /**
     * As {@link #executor}, but a response that a task completes is encoded and charged before the thread's next task. Build
     * large responses here, so that those of many connections never wait on the heap together.
     */
    Executor responseExecutor();

    /** Runs the action once the response has been sent or the connection has closed; at once if that has happened. */
    void onEnd(Runnable action);

    /** Whether the response has been sent or the connection has closed. */
    boolean hasEnded();

    /**
     * Returns the frame's memory before the response, and after a Produce request lets the next Produce request start. The
     * handler must keep nothing of the frame that it has not charged to another budget. If it fails after this, the
     * connection closes. Only for the connection's thread.
     */
    void overlap();

    /** Sends no response to this request, as for acks=0. If the handler fails, the connection closes. */
    void omitResponse();

    /** State that lasts as long as a connection. */
    interface ConnectionState {
        /** The connection has closed. */
        void close();
    }

    /** The connection's one instance of a type, created on first use. Only for the connection's thread. */
    <T extends ConnectionState> T connectionState(Class<T> type, Supplier<T> initial);
}
