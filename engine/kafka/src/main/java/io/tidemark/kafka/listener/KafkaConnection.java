// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.memory.NodeMemory;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.transport.connection.ConnectionShares;
import io.tidemark.engine.transport.connection.LentBuffer;
import io.tidemark.engine.transport.connection.Progress;
import io.tidemark.engine.transport.connection.ReadTurn;
import io.tidemark.engine.transport.connection.WorkTurn;
import io.tidemark.kafka.KafkaProtocol;
import io.tidemark.kafka.api.KafkaApi;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.metadata.image.BrokerListeners;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * One client's connection: admits requests as order and memory allow, and closes on bad input or a stalled peer. Runs on the
 * channel's thread, except for {@link #advanceLater} and {@link #runAndAdvance}.
 */
// A failed channel operation closes its channel, and nothing else remains to be done.
@SuppressWarnings("FutureReturnValueIgnored")
final class KafkaConnection extends ChannelInboundHandlerAdapter {
    static final long CHECK_MS = 500;

    private static final Logger LOG = LoggerFactory.getLogger(KafkaConnection.class);
    private static final int PATIENT_CHECKS = 60;
    private static final int CONTENDED_CHECKS = 3;

    /** Ten minutes, Kafka's default {@code connections.max.idle.ms}. */
    private static final int IDLE_CHECKS = 1_200;

    private static final int HEADER_MIN_BYTES = 10;
    private static final int EXCHANGE_BYTES = 1_024;

    /** So that small frames, which are quick to send, cannot keep the thread from its other connections. */
    private static final int REQUESTS_PER_TURN = 32;

    private static final AtomicLong LAST_LOGGED_SECOND = new AtomicLong();

    private final Channel channel;
    private final ApiTable apis;
    private final NodeMemory memory;
    private final int produceFrameBytes;
    private final String peer;
    /** Null on a node without TLS. */
    private final @Nullable KafkaLogin login;

    private final FrameReader frames;
    private final ResponseQueue responses;
    private final CallerQuotas quotas;
    private final RequestPause requestPause;
    private final ProducePause pause;
    private final Map<Class<?>, KafkaCall.ConnectionState> states = new HashMap<>();
    private final AtomicBoolean advancePlanned = new AtomicBoolean();

    /** Tasks that build responses, which must be encoded in the same turn. Each belongs to a request in flight. */
    private final Queue<Runnable> awaitingTurn = new ArrayDeque<>();

    private final Progress receiving = new Progress();
    private final Progress sending = new Progress();

    /** What the complete frame at hand needs of the budget for open requests; 0 unless it waits for that. */
    private long awaitedBytes;

    /** That of the previous request, since a Produce request is held back before its header is read. */
    private String clientId = "";

    private int idleChecks;
    private boolean advancing;
    private boolean inputEnded;
    private boolean suspended;

    /** Whether reading was suspended at any time since the last check, so that slow input may not be the peer's fault. */
    private boolean delayed;

    private boolean closed;

    KafkaConnection(
            Channel channel,
            ApiTable apis,
            NodeMemory memory,
            int produceFrameBytes,
            CallerQuotas quotas,
            @Nullable KafkaLogin login) {
        this.login = login;
        if (login != null) {
            states.put(KafkaLogin.class, login);
        }
        this.channel = channel;
        this.apis = apis;
        this.quotas = quotas;
        this.requestPause = new RequestPause(quotas, channel.eventLoop(), this::advanceInTurn);
        this.pause = new ProducePause(channel.eventLoop(), this::advanceInTurn);
        this.memory = memory;
        this.produceFrameBytes = produceFrameBytes;
        this.peer = channel.remoteAddress() instanceof InetSocketAddress address
                ? address.getHostString() + ":" + address.getPort()
                : String.valueOf(channel.id());
        this.frames = new FrameReader(memory, peer, this::advanceLater);
        this.responses = new ResponseQueue(channel, memory, peer, this::onSent);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        LentBuffer.sendFromFiles(channel);
        Future<?> checks =
                ctx.executor().scheduleWithFixedDelay(this::check, CHECK_MS, CHECK_MS, TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(done -> {
            closed = true;
            checks.cancel(false);
            frames.close();
            responses.close();
            states.values().forEach(KafkaCall.ConnectionState::close);
            runAwaitingTurn();
        });
        channel.config().setRecvByteBufAllocator(frames.readSizes()).setAutoRead(!isInputShutdown());
        if (isInputShutdown()) {
            // The peer left while the protocol was loading. Its first bytes may still be replayed.
            runAndAdvance(() -> inputEnded = true);
        }
    }

    /** Epoll may have dropped such a socket, and then closes it when reading resumes. */
    private boolean isInputShutdown() {
        return channel instanceof DuplexChannel socket && socket.isInputShutdown();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        try {
            if (!closed) {
                frames.offer(bytes, this::advance);
            }
        } finally {
            bytes.release();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        // A TLS 1.3 peer may keep its socket open until its close_notify is answered.
        if (event instanceof ChannelInputShutdownEvent
                || (event instanceof SslCloseCompletionEvent end && end.isSuccess())) {
            inputEnded = true;
            advance();
        } else if (event instanceof ReadTurn turn) {
            suspended = turn == ReadTurn.SUSPENDED;
            delayed = true;
            updateReading();
        } else if (event instanceof WorkTurn) {
            runAwaitingTurn();
            advance();
        }
    }

    /** Reading continues during a long poll, to notice a peer that leaves. */
    private void updateReading() {
        channel.config().setAutoRead(!suspended && !frames.hasBacklog() && !isInputShutdown());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        fail(cause);
    }

    /** Handlers complete inside shard loops and locks, so even the channel's own thread continues in a new task. */
    void advanceLater() {
        if (advancePlanned.compareAndSet(false, true)) {
            try {
                channel.eventLoop().execute(() -> {
                    advancePlanned.set(false);
                    advanceInTurn();
                });
            } catch (RejectedExecutionException stopping) {
                LOG.debug("The thread of {} has stopped", peer, stopping);
            }
        }
    }

    void runAndAdvance(Runnable task) {
        channel.eventLoop().execute(() -> {
            if (closed) {
                task.run();
            } else {
                awaitingTurn.add(task);
                advanceInTurn();
            }
        });
    }

    private void runAwaitingTurn() {
        while (!awaitingTurn.isEmpty()) {
            awaitingTurn.remove().run();
        }
    }

    /** Sending responses and starting buffered requests count toward the user's share of the thread, as reading does. */
    private void advanceInTurn() {
        // Other responses have no budget until they are encoded.
        boolean mayWait = responses.isEmpty() || responses.isFetching() || responses.isProducing();
        channel.pipeline().fireUserEventTriggered(mayWait ? WorkTurn.AWAITED : WorkTurn.IMMEDIATE);
    }

    void closeLater() {
        channel.eventLoop().execute(channel::close);
    }

    void onOverlap() {
        frames.releaseFrame();
        resume();
    }

    private void onSent() {
        sending.reset();
        resume();
    }

    private void resume() {
        if (!advancing) {
            advanceLater();
        }
    }

    private void advance() {
        advancing = true;
        requestPause.beginWork();
        try {
            if (login != null && responses.isFetching()) {
                // A long poll must not return records that were written after its session ended.
                login.checkSession();
            }
            int started = 0;
            responses.flush();
            while (!closed && started < REQUESTS_PER_TURN && startNext()) {
                started++;
                responses.flush();
            }
            if (login != null && login.hasFailed() && responses.isEmpty()) {
                channel.close();
            } else if (started == REQUESTS_PER_TURN) {
                advanceLater();
            } else if (inputEnded && !responses.isProducing() && !(responses.isEmpty() && frames.hasBacklog())) {
                // A producer with acks=0 closes without waiting, so its last requests are still carried out.
                channel.close();
            }
            updateReading();
        } catch (RuntimeException | LinkageError | OutOfMemoryError failed) {
            fail(failed);
        } finally {
            requestPause.endWork();
            advancing = false;
        }
    }

    private boolean startNext() {
        boolean bareToken = login != null && login.expectsBareToken();
        // GSSAPI has no response to its last token, so the frame behind a token may be a request.
        boolean ready =
                bareToken ? responses.hasRoomFor(ApiKeys.SASL_AUTHENTICATE) && frames.readSize() : frames.readPrefix();
        if (!ready || (login != null && login.hasFailed())) {
            return false;
        }
        boolean anonymous = login != null && !login.isIdentified();
        frames.setBudgeted(!anonymous);
        KafkaApi api = bareToken
                ? apis.find(ApiKeys.SASL_AUTHENTICATE.id, (short) 0)
                : apis.find(frames.apiKey(), frames.version());
        long limitBytes = limitBytes(api.key());
        int minBytes = bareToken ? frames.prefixedBytes() : HEADER_MIN_BYTES;
        if (frames.sizeBytes() < minBytes || frames.sizeBytes() > limitBytes) {
            String remedy = remedy(api.key());
            throw new BadConnectionException(
                    "its " + api.key().name + " request has " + frames.sizeBytes() + " bytes; the limits are "
                            + minBytes + " and " + limitBytes + remedy,
                    !remedy.isEmpty());
        }
        if (!responses.hasRoomFor(api.key())) {
            return false;
        }
        if (login != null) {
            login.admit(api.key());
            // A connection that found no room when it arrived may have got its place just now.
            anonymous = !login.isIdentified();
            frames.setBudgeted(!anonymous);
            frames.chargeTo(ConnectionShares.userOf(channel));
        }
        ByteBuffer frame = isThrottled(api.key()) ? null : frames.read();
        if (frame == null) {
            return false;
        }
        // The engine charges the same request to the peer, whose share this lease must not use up.
        MemoryPool.Lease lease = memory.open().lease("requests of " + peer, ConnectionShares.userOf(channel));
        if (awaitedBytes > 0 && !hold(lease, awaitedBytes)) {
            return false;
        }
        WireCodec.Request request = bareToken
                ? WireCodec.bareToken(frame)
                : WireCodec.parse(
                        api,
                        frame,
                        anonymous
                                ? KafkaLogin.OBJECTS_MAX_BYTES
                                : memory.limits().messageObjectBytes());
        awaitedBytes = EXCHANGE_BYTES + request.weightBytes() + (api.key() == ApiKeys.PRODUCE ? 0 : frame.remaining());
        if (!anonymous && !hold(lease, awaitedBytes)) {
            return false;
        }
        dispatch(api, request, lease);
        return true;
    }

    /** A frame that already has memory is completed. */
    private boolean isThrottled(ApiKeys key) {
        if (requestPause.holds() && !inputEnded && !frames.isAccepted()) {
            return true;
        }
        if (key != ApiKeys.PRODUCE || frames.isAccepted()) {
            return false;
        }
        Principal caller = login == null ? Principal.ANONYMOUS : login.principal();
        return pause.holds(
                quotas.produceThrottleMs(new RequestContext(caller, BrokerListeners.KAFKA, peer, clientId)),
                inputEnded);
    }

    private long limitBytes(ApiKeys key) {
        if (login != null && KafkaLogin.precedesLogin(key)) {
            return KafkaLogin.FRAME_MAX_BYTES;
        }
        return key == ApiKeys.PRODUCE
                ? produceFrameBytes
                : Math.min(produceFrameBytes, memory.limits().messageObjectBytes());
    }

    /** For a request that a node with a larger heap would accept; otherwise empty. */
    private String remedy(ApiKeys key) {
        long sizeBytes = frames.sizeBytes();
        if (sizeBytes < HEADER_MIN_BYTES || (login != null && KafkaLogin.precedesLogin(key))) {
            return "";
        }
        // With a margin, since a collector may keep part of -Xmx for itself.
        long heapMiB = ((sizeBytes * (key == ApiKeys.PRODUCE ? 10 : 20)) >> 20) + 1;
        MemoryLimits larger = new MemoryLimits(heapMiB << 20, 0);
        return sizeBytes > (key == ApiKeys.PRODUCE ? larger.largeRequestBytes() : larger.messageObjectBytes())
                ? ""
                : ", because this node's heap has " + (memory.limits().heapBytes() >> 20)
                        + " MiB; send smaller requests, or start the node with at least -Xmx" + heapMiB + "m";
    }

    /** One small request is covered by the connection limit, so that heartbeats pass on a crowded node. */
    private boolean hold(MemoryPool.Lease lease, long bytes) {
        boolean held = (bytes <= FrameReader.SMALL_BYTES && responses.isEmpty()) || lease.tryHold(bytes);
        if (!held) {
            ConnectionShares.onRefused(channel, lease, "memory for open requests");
        }
        return held;
    }

    private void dispatch(KafkaApi api, WireCodec.Request request, MemoryPool.Lease lease) {
        awaitedBytes = 0;
        idleChecks = 0;
        receiving.reset();
        frames.next();
        if (api.key() != ApiKeys.PRODUCE) {
            frames.releaseFrame();
        }
        Principal caller = login == null ? Principal.ANONYMOUS : login.onRequest(api.key());
        requestPause.onRequest(api.key(), login == null || login.isIdentified());
        if (closed) {
            lease.release();
            return;
        }
        Exchange exchange = new Exchange(this, api.key(), request, caller, peer, lease);
        clientId = exchange.context().clientId();
        responses.add(exchange);
        ApiMessage body = request.body();
        exchange.start(() -> body == null
                ? CompletableFuture.completedFuture(apis.versions(Errors.UNSUPPORTED_VERSION))
                : api.handler().handle(exchange, body));
    }

    private void check() {
        if (awaitedBytes > 0) {
            advanceInTurn();
        }
        boolean receiveContended = frames.isContended() && !delayed;
        delayed = suspended;
        idleChecks = responses.isEmpty() ? idleChecks + 1 : 0;
        if (receiving.isStalled(
                frames.awaitsPeer() || awaitedBytes > 0,
                frames.consumedBytes(),
                receiveContended ? CONTENDED_CHECKS : PATIENT_CHECKS)) {
            fail(new BadConnectionException(
                    awaitedBytes > 0 ? "there is no memory for its request" : "it has stalled within a request"));
        } else if (sending.isStalled(
                responses.isSending(),
                responses.sentBytes(),
                memory.fetch().isExhausted() ? CONTENDED_CHECKS : PATIENT_CHECKS)) {
            fail(new BadConnectionException("it has stopped reading its responses"));
        } else if (idleChecks > (states.containsKey(Dismissal.class) ? 0 : IDLE_CHECKS)
                || (login != null && login.hasEnded() && (responses.isEmpty() || responses.isFetching()))) {
            channel.close();
        }
    }

    /** Logs bad input at most once a second, since clients reconnect at once. */
    private void fail(Throwable cause) {
        long second = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
        if (closed || cause instanceof IOException || cause instanceof DecoderException) {
            LOG.debug("The Kafka connection of {} failed", peer, cause);
        } else if (!(cause instanceof BadConnectionException bad)) {
            LOG.error("Closing the Kafka connection of {} after an unexpected error", peer, cause);
        } else if (LAST_LOGGED_SECOND.getAndSet(second) != second) {
            LOG.atLevel(bad.needsOperator() ? Level.WARN : Level.INFO)
                    .log("Closing the Kafka connection of {}: {}", peer, cause.getMessage());
        }
        closed = true;
        channel.close();
    }

    String listener() {
        return Objects.requireNonNullElse(channel.attr(KafkaProtocol.LISTENER).get(), BrokerListeners.KAFKA);
    }

    RequestPause requestPause() {
        return requestPause;
    }

    ResponseErrors errors() {
        return apis.errors();
    }

    ScheduledExecutorService executor() {
        return channel.eventLoop();
    }

    <T extends KafkaCall.ConnectionState> T state(Class<T> type, Supplier<T> initial) {
        return type.cast(states.computeIfAbsent(type, absent -> initial.get()));
    }
}
