// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends one page. Off the channel's thread it waits for each chunk, so a slow reader holds one chunk of memory. */
// A failed channel operation closes its channel, and nothing else remains to be done.
@SuppressWarnings("FutureReturnValueIgnored")
final class HttpReply extends OutputStream {
    private static final Logger LOG = LoggerFactory.getLogger(HttpReply.class);
    private static final int CHUNK_BYTES = 32 << 10;
    private static final long CHUNK_TIMEOUT_MS = 5_000;

    private final Channel channel;
    private final HttpVersion version;

    HttpReply(Channel channel, HttpVersion version) {
        this.channel = channel;
        this.version = version;
    }

    /** A page that fails lacks its last chunk, so it never looks complete. */
    void send(Page page) {
        DefaultHttpResponse head =
                new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(page.status()));
        head.headers().set("Content-Type", page.contentType()).set("Connection", "close");
        if (page.lengthBytes() > 0) {
            head.headers().set("Content-Length", page.lengthBytes());
        } else if (!version.equals(HttpVersion.HTTP_1_0)) {
            head.headers().set("Transfer-Encoding", "chunked");
        }
        if (page.status() == 401) {
            head.headers().set("WWW-Authenticate", "Basic realm=\"tidemark\", charset=\"UTF-8\"");
        }
        try {
            channel.write(head);
            OutputStream body = new BufferedOutputStream(this, CHUNK_BYTES);
            page.writeTo(body);
            body.flush();
            transmit(LastHttpContent.EMPTY_LAST_CONTENT);
        } catch (IOException gone) {
            LOG.debug("Failed to send a page to {}", channel.remoteAddress(), gone);
        } catch (RuntimeException fault) {
            LOG.error("Failed to write a page for {}", channel.remoteAddress(), fault);
        } finally {
            channel.close();
        }
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int sent = 0; sent < length; sent += CHUNK_BYTES) {
            transmit(new DefaultHttpContent(
                    Unpooled.copiedBuffer(bytes, offset + sent, Math.min(CHUNK_BYTES, length - sent))));
        }
    }

    private void transmit(Object content) throws IOException {
        ChannelFuture sent = channel.writeAndFlush(content);
        if (!channel.eventLoop().inEventLoop() && !(sent.awaitUninterruptibly(CHUNK_TIMEOUT_MS) && sent.isSuccess())) {
            throw new IOException("the client has stopped reading", sent.cause());
        }
    }
}
