// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.disk.Descriptors;
import io.tidemark.tls.NodeTls;
import io.tidemark.tls.PendingHandshakes;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSsl;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.apache.ratis.thirdparty.io.netty.util.ReferenceCountUtil;

/**
 * Mutual TLS for Ratis, which has its own shaded gRPC and Netty. Ratis has one TLS switch for both directions, so a
 * rolling migration needs this negotiator for incoming connections. It is gRPC's internal API; {@code TlsMigrationTest}
 * pins it.
 */
final class RaftTransport implements InternalProtocolNegotiator.ProtocolNegotiator {
    private static final int PENDING_HANDSHAKES_MAX = 256;

    private final NodeTls tls;
    private final GrpcTlsConfig incoming;
    private final PendingHandshakes pending = new PendingHandshakes(pendingLimit());

    private RaftTransport(NodeTls tls) {
        this.tls = tls;
        this.incoming = config(tls, SslProvider.OPENSSL_REFCNT);
    }

    /** How many connections to the Raft port may be from unknown peers. */
    static int pendingLimit() {
        return Math.min(PENDING_HANDSHAKES_MAX, Descriptors.ofProcess().others());
    }

    /** The parameters of a Raft server with TLS, including the {@link RecipientCheck}. */
    static Parameters forNode(RecipientCheck check, DurableReplies replies, NodeTls tls) {
        Parameters parameters = new Parameters();
        if (tls.mode().dialsTls()) {
            GrpcConfigKeys.TLS.setConf(parameters, config(tls, SslProvider.OPENSSL));
        }
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters, (server, types) -> server.protocolNegotiator(new RaftTransport(tls))
                        .intercept(replies)
                        .intercept(check));
        return parameters;
    }

    private static GrpcTlsConfig config(NodeTls tls, SslProvider preferred) {
        GrpcTlsConfig.Builder config = GrpcTlsConfig.newBuilder();
        config.setKeyManager(tls.keys());
        config.setTrustManager(tls.nodeTrust());
        config.setMutualTls(true);
        config.setSslProvider(OpenSsl.isAvailable() ? preferred : SslProvider.JDK);
        config.setProtocols("TLSv1.3");
        return config.build();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        return new RaftHandshake(tls, pending, this::newSslHandler, grpc);
    }

    /** Each connection has its own context, so that no session is resumed with a certificate that was replaced. */
    private SslHandler newSslHandler(ByteBufAllocator allocator) {
        SslContext context = GrpcUtil.buildSslContextForServer(incoming);
        try {
            return context.newHandler(allocator, tls.handshakeExecutor());
        } finally {
            ReferenceCountUtil.release(context);
        }
    }

    @Override
    public AsciiString scheme() {
        return AsciiString.of("https");
    }

    @Override
    public void close() {}
}
