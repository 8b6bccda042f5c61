// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.memory.NodeMemory;
import io.tidemark.wire.ConnectionKind;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one connection's partly received requests within the budget, and resets streams whose peer has stopped sending or
 * reading. A reset uses ENHANCE_YOUR_CALM, which gRPC clients report as RESOURCE_EXHAUSTED. Runs on the connection's thread.
 */
// A failed channel operation closes its channel, and nothing else remains to be done.
@SuppressWarnings("FutureReturnValueIgnored")
final class ConnectionGuard extends ChannelDuplexHandler {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionGuard.class);
    private static final long CHECK_MS = 500;
    private static final int PATIENT_CHECKS = 60;
    private static final int CONTENDED_CHECKS = 3;

    /** Clients interleave their calls, so a connection reserves this much for each of a few before it knows their sizes. */
    private static final long STREAM_RESERVE_BYTES = 64 << 10;

    private static final int RESERVED_STREAMS = 8;

    /** A smaller frame would keep a read buffer of many times its size alive. */
    private static final int COPIED_FRAME_BYTES = 8 << 10;

    /** Held because java.util.logging forgets the filter of a logger that nobody references. */
    private static final java.util.logging.Logger GRPC_LOG =
            java.util.logging.Logger.getLogger("io.grpc.netty.NettyServerHandler");

    static {
        // gRPC warns with a stack trace for every unsent buffer of a stream that is reset, which is routine here.
        GRPC_LOG.setFilter(entry ->
                !(entry.getThrown() instanceof Http2Exception failure && failure.error() == Http2Error.STREAM_CLOSED));
    }

    private final Channel channel;
    private final Http2ConnectionHandler http2;
    private final ChannelHandlerContext http2Context;
    private final int maxMessageBytes;
    private final FrameAligner aligner;
    private final ReceiveBudget budget;
    private final @Nullable MemoryPool sendPool;
    private final long connectionBytes;
    private final Map<Integer, StreamMeter> streams = new HashMap<>();
    /** Streams for which gRPC may hold bytes, oldest first. */
    private final Set<StreamMeter> receiving = new LinkedHashSet<>();

    private final Progress socket = new Progress();
    private final Progress frame = new Progress();
    private @Nullable ChannelHandlerContext context;

    /** Null unless the connection still has to log in. */
    private @Nullable LoginAllowance allowance;

    private long writtenBytes;
    private long readBytes;
    private boolean turnExpired;
    private boolean turnOver;
    private boolean settlePlanned;
    private boolean suspended;

    /** Whether reading was suspended at any time since the last check, so that slow input may not be the peer's fault. */
    private boolean delayed;

    private ConnectionGuard(
            ChannelHandlerContext http2Context, ConnectionKind kind, NodeMemory memory, int maxMessageBytes) {
        this.channel = http2Context.channel();
        this.http2 = (Http2ConnectionHandler) http2Context.handler();
        this.http2Context = http2Context;
        this.maxMessageBytes = maxMessageBytes;
        this.aligner = new FrameAligner(channel.alloc(), this::deliver);
        MemoryPool pool = kind == ConnectionKind.CLIENT ? memory.receive() : memory.nodeReceive();
        this.budget = new ReceiveBudget(pool, memory.paused(), channel, this::settleLater);
        this.connectionBytes = Math.max(
                pool.shareBytes(), (long) maxMessageBytes + memory.limits().windowBytes());
        this.sendPool = switch (kind) {
            case CLIENT -> memory.fetch();
            case REPLICA -> memory.replicaSend();
            case CONTROL -> null;
        };
    }

    /** Puts a guard directly in front of gRPC's handler, which must not have read anything yet. */
    static void install(Channel channel, ConnectionKind kind, NodeMemory memory, int maxMessageBytes) {
        ChannelHandlerContext http2 = Objects.requireNonNull(
                channel.pipeline().context(Http2ConnectionHandler.class), "gRPC has not installed its HTTP/2 handler");
        channel.pipeline()
                .addBefore(http2.name(), "tidemark-guard", new ConnectionGuard(http2, kind, memory, maxMessageBytes));
        FrameReplacer.install(http2);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        channel.config()
                .<ReadSizes>getRecvByteBufAllocator()
                .shortenWhile(() -> allowance != null || budget.wouldWait());
        http2.decoder().frameListener(new Frames());
        http2.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamActive(Http2Stream stream) {
                streams.put(stream.id(), new StreamMeter(http2.connection(), stream));
            }

            @Override
            public void onStreamHalfClosed(Http2Stream stream) {
                if (allowance != null) {
                    planSettle();
                }
            }

            @Override
            public void onStreamClosed(Http2Stream stream) {
                if (receiving.remove(streams.remove(stream.id())) || allowance != null) {
                    planSettle();
                }
            }
        });
        Future<?> checks =
                ctx.executor().scheduleWithFixedDelay(this::check, CHECK_MS, CHECK_MS, TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(closed -> checks.cancel(false));
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        receiving.clear();
        aligner.close();
        budget.close();
        if (allowance != null) {
            allowance.close();
        }
    }

    void awaitLogin() {
        allowance = new LoginAllowance();
    }

    void onLogin() {
        if (allowance != null) {
            allowance.end();
            planSettle();
        }
    }

    private void deliver(ByteBuf frames) {
        if (allowance == null) {
            Objects.requireNonNull(context).fireChannelRead(frames);
        } else {
            allowance.offer(frames);
        }
    }

    private boolean isPaused() {
        return suspended || budget.isPaused() || (allowance != null && allowance.isHolding());
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ReadTurn turn) {
            suspended = turn == ReadTurn.SUSPENDED;
            delayed = true;
            channel.config().setAutoRead(!isPaused());
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    private long unsentBytes() {
        ChannelOutboundBuffer outbound = channel.unsafe().outboundBuffer();
        return outbound == null ? 0 : outbound.totalPendingWriteBytes();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        readBytes += bytes.readableBytes();
        aligner.accept(bytes);
        settle();
    }

    /** Netty's HTTP/2 handler asks for another read whenever automatic reading is off. */
    @Override
    public void read(ChannelHandlerContext ctx) {
        if (!isPaused()) {
            ctx.read();
        }
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf bytes) {
            writtenBytes += bytes.readableBytes();
        }
        ctx.write(message, promise);
    }

    /** gRPC flushes after a service has consumed queued requests. */
    @Override
    public void flush(ChannelHandlerContext ctx) {
        ReadMeter.flush(ctx);
        if (allowance != null && !allowance.hasEnded() && unsentBytes() > LoginAllowance.BYTES_MAX) {
            ctx.close();
        }
        if (!receiving.isEmpty() && budget.isContended()) {
            planSettle();
        }
    }

    private void planSettle() {
        if (!settlePlanned) {
            settlePlanned = true;
            settleLater();
        }
    }

    private void settleLater() {
        try {
            channel.eventLoop().execute(this::settle);
        } catch (RejectedExecutionException stopping) {
            LOG.debug("The thread of {} has stopped", channel, stopping);
        }
    }

    /** Brings the claim on the budget up to date, refusing the newest requests until it fits. */
    private void settle() {
        settlePlanned = false;
        if (allowance != null) {
            settleWithin(allowance);
        }
        for (StreamMeter excess = excessStream(); excess != null; excess = excessStream()) {
            reset(excess, Http2Error.ENHANCE_YOUR_CALM, "no memory to receive its request");
        }
        turnOver = false;
        if (channel.config().isAutoRead() == isPaused()) {
            channel.config().setAutoRead(!isPaused());
        }
    }

    /** Drops the streams whose response is complete, and passes on the frames that fit. */
    private void settleWithin(LoginAllowance limit) {
        dropAnswered();
        ChannelHandlerContext ctx = Objects.requireNonNull(context);
        boolean passed = false;
        for (ByteBuf next = nextFrame(limit); next != null; next = nextFrame(limit)) {
            ctx.fireChannelRead(next);
            passed = true;
        }
        if (limit.hasEnded()) {
            allowance = null;
        }
        if (passed) {
            ctx.fireChannelReadComplete();
        }
    }

    /** No limit on calls counts a stream whose response is complete, although its peer may never end it. */
    private void dropAnswered() {
        for (StreamMeter meter : List.copyOf(streams.values())) {
            if (meter.stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL) {
                reset(meter, Http2Error.NO_ERROR, "its response is complete");
            }
        }
    }

    private @Nullable ByteBuf nextFrame(LoginAllowance limit) {
        return limit.next(
                streams.keySet(),
                receiving.stream().mapToLong(StreamMeter::bufferedBytes).sum());
    }

    private @Nullable StreamMeter excessStream() {
        receiving.removeIf(meter -> meter.bufferedBytes() == 0);
        if (allowance != null) {
            return null;
        }
        long needed = 0;
        long buffered = 0;
        StreamMeter newest = null;
        for (StreamMeter meter : receiving) {
            needed += meter.neededBytes(maxMessageBytes);
            buffered += meter.bufferedBytes();
            newest = meter;
        }
        if (needed > 0 || isInLargeFrame()) {
            needed = Math.max(needed, STREAM_RESERVE_BYTES * Math.min(RESERVED_STREAMS, streams.size()));
        }
        return needed <= connectionBytes && budget.adjust(needed, buffered, turnOver) ? null : newest;
    }

    private boolean isInLargeFrame() {
        return aligner.pendingFrameBytes() > ReadSizes.SHORT_BYTES;
    }

    private void check() {
        if (allowance != null) {
            // The deadline of the login bounds a stall.
            allowance.onCheck();
            settle();
            return;
        }
        dropAnswered();
        turnExpired = !budget.isPaused() && !receiving.isEmpty();
        int receivePatience = budget.isContended() && !delayed ? CONTENDED_CHECKS : PATIENT_CHECKS;
        int sendPatience = sendPool != null && sendPool.isExhausted() ? CONTENDED_CHECKS : PATIENT_CHECKS;
        int windowPatience = delayed ? PATIENT_CHECKS : sendPatience;
        delayed = suspended;
        long unsentBytes = unsentBytes();
        if (socket.isStalled(unsentBytes > 0, writtenBytes - unsentBytes, sendPatience)
                || frame.isStalled(isInLargeFrame() && !budget.isPaused(), readBytes, receivePatience)) {
            LOG.info(
                    "Closing the connection of {}, which has stopped reading, or sending within a frame",
                    channel.remoteAddress());
            // Closing from here skips gRPC's graceful shutdown, which would wait for the peer.
            Objects.requireNonNull(context).close();
            return;
        }
        // While the connection is not read, neither data nor window updates can arrive.
        if (!budget.isPaused() && !streams.isEmpty()) {
            for (StreamMeter meter : List.copyOf(streams.values())) {
                if (meter.isRequestStalled(receivePatience)
                        || meter.isResponseStalled(channel.isWritable(), windowPatience)) {
                    reset(meter, Http2Error.ENHANCE_YOUR_CALM, "it has stalled");
                }
            }
        }
        settle();
    }

    private void reset(StreamMeter meter, Http2Error error, String reason) {
        int id = meter.stream.id();
        long code = error.code();
        LOG.debug("Resetting stream {} of {}: {}", id, channel.remoteAddress(), reason);
        receiving.remove(meter);
        streams.remove(id);
        try {
            // To gRPC this is a cancellation by the client: it frees its buffers and notifies the service.
            http2.decoder().frameListener().onRstStreamRead(http2Context, id, code);
            http2.resetStream(http2Context, id, code, http2Context.newPromise());
            meter.stream.close();
        } catch (Http2Exception failed) {
            http2.onError(http2Context, false, failed);
        }
        channel.flush();
    }

    /** Sees each frame before gRPC does. */
    private final class Frames extends Http2FrameListenerDecorator {
        private @Nullable StreamMeter previous;

        Frames() {
            super(http2.decoder().frameListener());
        }

        @Override
        public int onDataRead(ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean endOfStream)
                throws Http2Exception {
            StreamMeter meter = streams.get(streamId);
            if (meter == null) {
                return super.onDataRead(ctx, streamId, data, padding, endOfStream);
            }
            if (meter.onData(data, endOfStream) && turnExpired) {
                turnExpired = false;
                turnOver = true;
            }
            receiving.add(meter);
            boolean kept = meter.isIncomplete() || meter.queuedBytes() > data.readableBytes() + padding;
            boolean sharesBuffer = data.readableBytes() < COPIED_FRAME_BYTES || meter != previous;
            previous = meter;
            ByteBuf passed = kept && sharesBuffer ? Unpooled.wrappedBuffer(ByteBufUtil.getBytes(data)) : data;
            return super.onDataRead(ctx, streamId, passed, padding, endOfStream);
        }

        /** The peer chooses the size of the table in which this side keeps the headers that it has sent. */
        @Override
        public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings) throws Http2Exception {
            var headers = http2.encoder().configuration().headersConfiguration();
            if (headers.maxHeaderTableSize() > Http2CodecUtil.DEFAULT_HEADER_TABLE_SIZE) {
                headers.maxHeaderTableSize(Http2CodecUtil.DEFAULT_HEADER_TABLE_SIZE);
            }
            super.onSettingsRead(ctx, settings);
        }

        @Override
        public void onWindowUpdateRead(ChannelHandlerContext ctx, int streamId, int increment) throws Http2Exception {
            StreamMeter meter = streams.get(streamId);
            if (meter != null) {
                meter.onWindowUpdate(increment);
            }
            super.onWindowUpdateRead(ctx, streamId, increment);
        }
    }
}
