// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.ArrayDeque;

/** Follows the gRPC length prefixes and flow control of one stream, to know how much gRPC buffers for it and whether it moves. */
final class StreamMeter {
    private static final int PREFIX_BYTES = 5;

    /** The objects around a buffered frame; only counted for frames smaller than this. */
    private static final int FRAME_OVERHEAD_BYTES = 256;

    private static final int SPAN_BYTES = 16 << 10;

    final Http2Stream stream;
    private final Http2Connection connection;
    private final Progress reading = new Progress();
    private final Progress writing = new Progress();
    private final ArrayDeque<Span> spans = new ArrayDeque<>(0);
    private int prefixRead;
    private long messageBytes;
    private long missingBytes;
    private long lastMessageBytes;
    private long overheadBytes;
    private long receivedBytes;
    private long grantedBytes;

    /** The overhead of the small frames that end before a position in the stream and after the previous span. */
    private static final class Span {
        final long end;
        long overheadBytes;

        Span(long end) {
            this.end = end;
        }
    }

    StreamMeter(Http2Connection connection, Http2Stream stream) {
        this.connection = connection;
        this.stream = stream;
    }

    /** Returns whether the frame completes a message. Leaves the buffer as it is. */
    boolean onData(ByteBuf data, boolean endOfStream) {
        boolean completed = false;
        int at = data.readerIndex();
        while (at < data.writerIndex()) {
            if (prefixRead < PREFIX_BYTES) {
                // The first byte is the compression flag.
                messageBytes = prefixRead++ == 0 ? 0 : messageBytes << 8 | data.getUnsignedByte(at);
                missingBytes = messageBytes;
                at++;
            } else {
                int taken = (int) Math.min(missingBytes, data.writerIndex() - at);
                missingBytes -= taken;
                at += taken;
            }
            if (prefixRead == PREFIX_BYTES && missingBytes == 0) {
                lastMessageBytes = messageBytes;
                prefixRead = 0;
                messageBytes = 0;
                completed = true;
                reading.reset();
            }
        }
        if (endOfStream) {
            lastMessageBytes = 0;
        }
        if (completed && unaryBytes() == 0 && queuedBytes() <= data.readableBytes()) {
            overheadBytes = 0;
            spans.clear();
        }
        receivedBytes += data.readableBytes();
        countOverhead(data.readableBytes());
        return completed;
    }

    /** Under steady back-pressure the queue never empties, so frames stop counting as the service consumes them. */
    private void countOverhead(int frameBytes) {
        while (!spans.isEmpty() && spans.getFirst().end <= receivedBytes - heldBytes()) {
            overheadBytes -= spans.removeFirst().overheadBytes;
        }
        if (frameBytes < FRAME_OVERHEAD_BYTES) {
            if (spans.isEmpty() || spans.getLast().end < receivedBytes) {
                spans.add(new Span(receivedBytes + SPAN_BYTES));
            }
            spans.getLast().overheadBytes += FRAME_OVERHEAD_BYTES;
            overheadBytes += FRAME_OVERHEAD_BYTES;
        }
    }

    /**
     * gRPC keeps a unary request until the client half-closes. The server sends the response headers of a streaming
     * call immediately, which distinguishes the two.
     */
    private long unaryBytes() {
        return stream.isHeadersSent() ? 0 : lastMessageBytes;
    }

    void onWindowUpdate(int increment) {
        grantedBytes += increment;
    }

    /** Whether the peer has yet to finish a request that it began. */
    boolean isIncomplete() {
        return prefixRead > 0 || unaryBytes() > 0;
    }

    /** Bytes that the service has not asked for yet. */
    int queuedBytes() {
        return connection.local().flowController().unconsumedBytes(stream);
    }

    /** The bytes that gRPC buffers now. */
    long bufferedBytes() {
        if (stream.state() == Http2Stream.State.CLOSED || stream.isResetSent()) {
            return 0;
        }
        long bytes = heldBytes();
        return bytes == 0 ? 0 : bytes + overheadBytes;
    }

    private long heldBytes() {
        // A queue always ends with the received part of the current message.
        return unaryBytes() + Math.max(queuedBytes(), prefixRead + messageBytes - missingBytes);
    }

    /** The bytes that gRPC will buffer when the current message is complete. */
    long neededBytes(int maxMessageBytes) {
        long buffered = bufferedBytes();
        // gRPC refuses a larger message itself, with a status that names the limit.
        if (buffered == 0 || messageBytes > maxMessageBytes) {
            return buffered;
        }
        // With an allowance for the usual few small frames, the reservation need not grow while the message arrives.
        long contentBytes = buffered - overheadBytes + missingBytes;
        return contentBytes + Math.max(overheadBytes, 4L * FRAME_OVERHEAD_BYTES + contentBytes / 64);
    }

    boolean isRequestStalled(int patience) {
        return reading.isStalled(isIncomplete() && queuedBytes() == 0, receivedBytes, patience);
    }

    /** A stream that waits for the socket, and not for its own window, is left to the check of the connection. */
    boolean isResponseStalled(boolean socketWritable, int patience) {
        var flow = connection.remote().flowController();
        int window = flow.windowSize(stream);
        boolean blocked = flow.hasFlowControlled(stream) && (socketWritable || window <= 0);
        return writing.isStalled(blocked, grantedBytes - window, patience);
    }
}
