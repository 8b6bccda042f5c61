// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import org.junit.jupiter.api.Test;

class StreamMeterTest {
    @Test
    void aQueueThatNeverEmptiesStopsBeingChargedForConsumedFrames() throws Http2Exception {
        var channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
        var connection = new DefaultHttp2Connection(true);
        var flow = new DefaultHttp2LocalFlowController(connection).frameWriter(new DefaultHttp2FrameWriter());
        flow.channelHandlerContext(channel.pipeline().firstContext());
        connection.local().flowController(flow);
        Http2Stream stream = connection.remote().createStream(1, false).headersSent(false);
        StreamMeter meter = new StreamMeter(connection, stream);
        ByteBuf message = Unpooled.wrappedBuffer(new byte[100]).setInt(1, 95);

        for (int i = 0; i < 1_000; i++) {
            if (i >= 10) {
                flow.consumeBytes(stream, 100);
            }
            flow.receiveFlowControlledFrame(stream, message, 0, false);
            meter.onData(message, false);
        }
        channel.finishAndReleaseAll();

        // Consumed frames stop counting in steps of 16 KiB.
        assertThat(meter.bufferedBytes()).isBetween(10L * (100 + 256), 50_000L);
    }
}
