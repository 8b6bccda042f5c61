// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a gRPC connection may hold until its first login, in place of a claim on the memory pools. A frame beyond the allowance
 * waits, and the connection is not read meanwhile. So a client that starts many calls or a large request loses nothing: they
 * continue after its login. Runs on the connection's thread.
 */
public final class LoginAllowance {
    /** Above the health calls of a connection, which wait for later frames. Every other call ends or waits for the login. */
    static final int STREAMS_MAX = 32;

    /** The limit for each of these: the headers of open calls, their requests, and unsent responses. */
    static final int BYTES_MAX = 16 << 10;

    /** Bounds the work for calls that end at once. A login needs five frames, and a health check two. */
    static final int FRAMES_BURST = 64;

    static final int FRAMES_PER_CHECK = 16;

    private static final int TYPE_OFFSET = 3;
    private static final int STREAM_OFFSET = 5;

    private final Deque<ByteBuf> held = new ArrayDeque<>();
    /** By stream id. */
    private final Map<Integer, Integer> headerBytes = new HashMap<>();

    private boolean prefaceRead;
    private int frames;
    private boolean lifted;

    LoginAllowance() {}

    /** Applies the allowance to an admitted connection, before gRPC has read from it. */
    public static void impose(Channel connection) {
        ConnectionGuard guard = connection.pipeline().get(ConnectionGuard.class);
        if (guard != null) {
            guard.awaitLogin();
        }
    }

    /** The connection has logged in. */
    public static void lift(Channel connection) {
        ConnectionGuard guard = connection.pipeline().get(ConnectionGuard.class);
        if (guard != null) {
            guard.onLogin();
        }
    }

    /** Takes ownership of a buffer from the {@link FrameAligner}. */
    void offer(ByteBuf completeFrames) {
        held.add(completeFrames);
    }

    /** The next frame; null if there is none or it has to wait. */
    @Nullable
    ByteBuf next(Set<Integer> openStreams, long requestBytes) {
        ByteBuf first = held.peek();
        if (first == null || lifted) {
            return held.poll();
        }
        int bytes = FrameAligner.PREFACE_BYTES;
        if (prefaceRead) {
            if (first.readableBytes() < Http2CodecUtil.FRAME_HEADER_LENGTH) {
                // Only the remains of an oversized frame, for which the decoder closes the connection.
                return held.poll();
            }
            bytes = Http2CodecUtil.FRAME_HEADER_LENGTH + first.getUnsignedMedium(first.readerIndex());
            if (!admit(first, bytes, openStreams, requestBytes)) {
                return null;
            }
        }
        prefaceRead = true;
        return bytes >= first.readableBytes() ? held.poll() : first.readRetainedSlice(bytes);
    }

    private boolean admit(ByteBuf frame, int bytes, Set<Integer> openStreams, long requestBytes) {
        byte type = frame.getByte(frame.readerIndex() + TYPE_OFFSET);
        if (frames >= FRAMES_BURST
                || (type == Http2FrameTypes.HEADERS
                        && (openStreams.size() >= STREAMS_MAX || headerBytesOf(openStreams) >= BYTES_MAX))
                || (type == Http2FrameTypes.DATA && requestBytes >= BYTES_MAX)) {
            return false;
        }
        frames++;
        if (type == Http2FrameTypes.HEADERS || type == Http2FrameTypes.CONTINUATION) {
            headerBytes.merge(
                    frame.getInt(frame.readerIndex() + STREAM_OFFSET) & Integer.MAX_VALUE, bytes, Integer::sum);
        }
        return true;
    }

    /** Forgets the calls that have ended, so that refused calls beside a health watch do not use up the allowance. */
    private int headerBytesOf(Set<Integer> openStreams) {
        headerBytes.keySet().retainAll(openStreams);
        return headerBytes.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** Renews the frames that may be processed. */
    void onCheck() {
        frames = Math.max(0, frames - FRAMES_PER_CHECK);
    }

    boolean isHolding() {
        return !held.isEmpty();
    }

    void end() {
        lifted = true;
    }

    boolean hasEnded() {
        return lifted;
    }

    void close() {
        held.forEach(ByteBuf::release);
        held.clear();
    }
}
