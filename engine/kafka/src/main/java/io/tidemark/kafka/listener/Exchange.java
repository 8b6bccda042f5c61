// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.RejectedRequestException;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.kafka.api.KafkaErrors;
import io.tidemark.metadata.image.BrokerListeners;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One request, from its dispatch until its response has left the process. */
final class Exchange implements KafkaCall {
    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);

    /** Longer than any operation waits. A handler that is not done by then has dropped its request without completing. */
    private static final long ABANDONED_MAX_MS = 60_000;

    private final KafkaConnection connection;
    private final ApiKeys key;
    private final short version;
    private final int correlationId;
    private final int sizeBytes;
    private final RequestContext context;
    private final MemoryPool.Lease lease;
    private final List<Runnable> endActions = new ArrayList<>(2);
    private CompletableFuture<? extends ApiMessage> outcome = new CompletableFuture<>();

    /** Completes with the handler, without keeping its response. */
    private CompletableFuture<Boolean> handled = CompletableFuture.completedFuture(true);

    /** Kept for an error response, until the request overlaps with the next. */
    private @Nullable ByteBuffer bodyBytes;

    private volatile boolean silent;
    private volatile boolean ended;

    Exchange(
            KafkaConnection connection,
            ApiKeys key,
            WireCodec.Request request,
            Principal caller,
            String peer,
            MemoryPool.Lease lease) {
        this.lease = lease;
        this.connection = connection;
        this.key = key;
        this.version = request.header().requestApiVersion();
        this.correlationId = request.header().correlationId();
        this.bodyBytes = request.bodyBytes();
        this.sizeBytes = request.bodyBytes().remaining();
        this.context = new RequestContext(
                caller,
                BrokerListeners.KAFKA,
                peer,
                Objects.requireNonNullElse(request.header().clientId(), ""));
    }

    void start(Supplier<CompletableFuture<? extends ApiMessage>> handler) {
        try {
            outcome = handler.get();
        } catch (RuntimeException failed) {
            outcome = CompletableFuture.failedFuture(failed);
        }
        if (!outcome.isDone()) {
            handled = outcome.handle((response, failure) -> {
                connection.advanceLater();
                return true;
            });
        }
    }

    ApiKeys key() {
        return key;
    }

    int sizeBytes() {
        return sizeBytes;
    }

    boolean isDone() {
        return outcome.isDone();
    }

    boolean overlaps() {
        return bodyBytes == null;
    }

    /** Encodes the response and drops its objects; null if the request has no response. */
    @Nullable
    ByteBuf takeResponse(long limitBytes, Channel channel) {
        ApiMessage response;
        try {
            response = outcome.join();
        } catch (CompletionException failed) {
            response = errorResponse(Errors.maybeUnwrapException(failed));
        }
        outcome = new CompletableFuture<>();
        connection.errors().count(key, response);
        connection.requestPause().onResponse(context, key, version, response);
        return silent ? null : WireCodec.encode(correlationId, version, response, limitBytes, channel);
    }

    private ApiMessage errorResponse(Throwable failure) {
        if (!(failure instanceof ApiException || failure instanceof RejectedRequestException)) {
            LOG.error("Failed to handle {} version {} from {}", key.name, version, context.peer(), failure);
        }
        Errors error = KafkaErrors.of(failure);
        if (silent || bodyBytes == null) {
            connection.errors().count(key, error.code());
            throw new BadConnectionException("a " + key.name + " request that gets no response failed with " + error);
        }
        return WireCodec.errorResponse(key, version, bodyBytes, error.exception(failure.getMessage()));
    }

    void end() {
        synchronized (this) {
            if (ended) {
                return;
            }
            ended = true;
        }
        bodyBytes = null;
        if (handled.isDone() || key == ApiKeys.PRODUCE || key == ApiKeys.FETCH || !endActions.isEmpty()) {
            lease.release();
        } else {
            // The client has left, but nothing cancels this handler, and no other budget counts its parsed request.
            Future<?> unused = handled.completeOnTimeout(true, ABANDONED_MAX_MS, TimeUnit.MILLISECONDS)
                    .thenRun(lease::release);
        }
        endActions.forEach(Runnable::run);
        endActions.clear();
    }

    @Override
    public RequestContext context() {
        return context;
    }

    @Override
    public String listener() {
        return connection.listener();
    }

    @Override
    public short version() {
        return version;
    }

    @Override
    public ScheduledExecutorService executor() {
        return connection.executor();
    }

    @Override
    public Executor responseExecutor() {
        return connection::runAndAdvance;
    }

    @Override
    public void onEnd(Runnable action) {
        synchronized (this) {
            if (!ended) {
                endActions.add(action);
                return;
            }
        }
        action.run();
    }

    @Override
    public boolean hasEnded() {
        return ended;
    }

    @Override
    public void overlap() {
        if (bodyBytes != null) {
            bodyBytes = null;
            if (key != ApiKeys.PRODUCE) {
                lease.release();
            }
            connection.onOverlap();
        }
    }

    /** Closes the connection once the response has been sent. Any thread. */
    void closeAfterResponse() {
        onEnd(connection::closeLater);
    }

    @Override
    public void omitResponse() {
        silent = true;
    }

    @Override
    public <T extends ConnectionState> T connectionState(Class<T> type, Supplier<T> initial) {
        return connection.state(type, initial);
    }
}
