// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;

/** A bare HTTP/2 connection, for calls that no client library would leave unfinished. */
final class RawHttp2 implements AutoCloseable {
    static final int DATA = 0;
    static final int HEADERS = 1;
    static final int RST_STREAM = 3;

    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;

    private final Socket socket;
    private final DataInputStream in;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private int nextStream = 1;

    RawHttp2(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(30_000);
        in = new DataInputStream(socket.getInputStream());
        out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
        frame(SETTINGS, 0, 0, new byte[0]);
    }

    /** Queues the headers of a call, and returns its stream. */
    int begin(String method) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        String[] fields = {
            ":method",
            "POST",
            ":scheme",
            "http",
            ":path",
            "/" + method,
            "content-type",
            "application/grpc",
            "te",
            "trailers"
        };
        for (int i = 0; i < fields.length; i++) {
            if (i % 2 == 0) {
                block.write(0);
            }
            block.write(fields[i].length());
            block.writeBytes(fields[i].getBytes(US_ASCII));
        }
        frame(HEADERS, END_HEADERS, nextStream, block.toByteArray());
        nextStream += 2;
        return nextStream - 2;
    }

    /** Queues the length prefix of a request that never follows. */
    void announce(int stream, int messageBytes) {
        frame(
                DATA,
                0,
                stream,
                ByteBuffer.allocate(5).put((byte) 0).putInt(messageBytes).array());
    }

    private void frame(int type, int flags, int stream, byte[] payload) {
        out.writeBytes(ByteBuffer.allocate(9)
                .putInt(payload.length << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .array());
        out.writeBytes(payload);
    }

    void flush() throws IOException {
        out.writeTo(socket.getOutputStream());
        out.reset();
    }

    /** Sends the queued frames, and returns when the node has read them. */
    void sync() throws IOException {
        frame(PING, 0, 0, new byte[8]);
        flush();
        await(PING, ACK);
    }

    /** Skips to the next frame of this type that has these flags, and returns its stream. */
    int await(int type, int flags) throws IOException {
        while (true) {
            int lengthAndType = in.readInt();
            int actualFlags = in.readUnsignedByte();
            int stream = in.readInt();
            in.skipNBytes(lengthAndType >>> 8);
            if ((lengthAndType & 0xff) == type && (actualFlags & flags) == flags) {
                return stream;
            }
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
