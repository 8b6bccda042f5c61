// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Future;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Passes only complete TLS records to the {@code SslHandler} behind it. Given part of a record, that handler may keep the whole
 * read buffer and merge the next into a larger one; with this, a connection holds at most one record of 18 KiB. It also refuses
 * TLS 1.2 renegotiation, which would compute a handshake on a serving thread and could change the peer's identity.
 */
public final class TlsRecords extends ChannelInboundHandlerAdapter {
    static final int HANDSHAKE = 0x16;
    private static final int HEADER_BYTES = 5;
    private static final int LENGTH_OFFSET = 3;
    /** RFC 5246, section 6.2.3. */
    private static final int RECORD_MAX_BYTES = HEADER_BYTES + (18 << 10);

    private @Nullable ByteBuf partial;
    private boolean failed;

    /** For one connection. */
    public TlsRecords() {}

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            while (in.isReadable() && !failed) {
                int completeBytes = partial == null ? completeBytes(ctx, in) : 0;
                if (completeBytes > 0) {
                    ctx.fireChannelRead(in.readRetainedSlice(completeBytes));
                } else {
                    collect(ctx, in);
                }
            }
        } catch (SSLException e) {
            failed = true;
            ctx.fireExceptionCaught(e);
            Future<?> unused = ctx.close();
        } finally {
            in.release();
        }
    }

    private static int completeBytes(ChannelHandlerContext ctx, ByteBuf in) throws SSLException {
        int at = in.readerIndex();
        for (int next = knownBytes(ctx, in, at); at + next <= in.writerIndex(); next = knownBytes(ctx, in, at)) {
            at += next;
        }
        return at - in.readerIndex();
    }

    private void collect(ChannelHandlerContext ctx, ByteBuf in) throws SSLException {
        if (partial == null) {
            partial = ctx.alloc().buffer(knownBytes(ctx, in, in.readerIndex()), RECORD_MAX_BYTES);
        }
        ByteBuf record = partial;
        record.writeBytes(in, Math.min(in.readableBytes(), knownBytes(ctx, record, 0) - record.readableBytes()));
        if (record.readableBytes() == knownBytes(ctx, record, 0)) {
            partial = null;
            ctx.fireChannelRead(record);
        }
    }

    /** The size of the record at this index, or of its header while that is incomplete. */
    private static int knownBytes(ChannelHandlerContext ctx, ByteBuf bytes, int at) throws SSLException {
        if (bytes.writerIndex() - at < HEADER_BYTES) {
            return HEADER_BYTES;
        }
        int recordBytes = HEADER_BYTES + bytes.getUnsignedShort(at + LENGTH_OFFSET);
        if (recordBytes > RECORD_MAX_BYTES) {
            throw new SSLException("a TLS record of " + recordBytes + " bytes exceeds the protocol's limit");
        }
        if (bytes.getByte(at) == HANDSHAKE) {
            SslHandler tls = ctx.pipeline().get(SslHandler.class);
            if (tls != null && tls.handshakeFuture().isSuccess()) {
                throw new SSLException("TLS renegotiation is not supported");
            }
        }
        return recordBytes;
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (partial != null) {
            partial.release();
            partial = null;
        }
    }
}
