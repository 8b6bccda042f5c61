// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.util.ReferenceCountUtil;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/** A handshake in memory. It tests a certificate with exactly the rules that peers apply: host names, usages and algorithms. */
final class TrialHandshake {
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int STEPS_MAX = 100;

    private TrialHandshake() {}

    static void run(SslContext clientContext, SslContext serverContext, String host) throws SSLException {
        // No node listens on port 1, so no real connection resumes this session.
        SSLEngine client = clientContext.newEngine(UnpooledByteBufAllocator.DEFAULT, host, 1);
        SSLEngine server = serverContext.newEngine(UnpooledByteBufAllocator.DEFAULT);
        try {
            run(client, server);
        } finally {
            ReferenceCountUtil.release(client);
            ReferenceCountUtil.release(server);
        }
    }

    static void run(SSLEngine client, SSLEngine server) throws SSLException {
        ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
        client.beginHandshake();
        server.beginHandshake();
        for (int steps = 0; isHandshaking(client) || isHandshaking(server); steps++) {
            if (steps == STEPS_MAX) {
                throw new SSLException("the handshake did not finish");
            }
            step(client, toClient, toServer);
            step(server, toServer, toClient);
        }
    }

    private static boolean isHandshaking(SSLEngine engine) {
        return engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING;
    }

    private static void step(SSLEngine engine, ByteBuffer received, ByteBuffer sent) throws SSLException {
        engine.unwrap(received.flip(), ByteBuffer.allocate(BUFFER_BYTES));
        received.compact();
        for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
            task.run();
        }
        engine.wrap(ByteBuffer.allocate(0), sent);
        // BoringSSL emits its alert first and throws the cause on the next call.
        engine.wrap(ByteBuffer.allocate(0), sent);
    }
}
