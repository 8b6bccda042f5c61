// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.login;

import io.netty.channel.Channel;
import io.tidemark.engine.security.login.Authenticator;
import io.tidemark.engine.security.login.LoginException;
import io.tidemark.engine.security.login.Peer;
import io.tidemark.engine.transport.connection.ConnectionGate;
import io.tidemark.engine.transport.connection.ConnectionObserver;
import io.tidemark.engine.transport.connection.LoginAllowance;
import io.tidemark.tls.NodeTls;
import io.tidemark.tls.TlsPeer;
import io.tidemark.wire.ConnectionKind;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the listeners of a node with TLS share.
 *
 * @param unauthenticated the gRPC and Kafka connections that still have to log in
 * @param listeners the listeners that have security of their own, by their names in the cluster's metadata
 */
public record Logins(
        NodeTls tls, Authenticator authenticator, WaitingConnections unauthenticated, Map<String, Logins> listeners) {
    /** The same for every listener. */
    public Logins(NodeTls tls, Authenticator authenticator, WaitingConnections unauthenticated) {
        this(tls, authenticator, unauthenticated, Map.of());
    }

    /** The certificate and the rules of one listener. */
    public Logins of(String listener) {
        return listeners.getOrDefault(listener, this);
    }

    /** For the gRPC port. */
    public ConnectionObserver observer() {
        return new ConnectionObserver() {
            @Override
            public void onAdmitted(Channel connection) {
                if (ConnectionGate.kindOf(connection) == ConnectionKind.CLIENT) {
                    unauthenticated.add(connection);
                    LoginAllowance.impose(connection);
                }
            }

            @Override
            public void onHandshakeFailed(Channel connection, Throwable cause) {
                reportCertificate("grpc", connection, cause);
            }
        };
    }

    /** Reports a failed login if the handshake failed because of the client's certificate. */
    void reportCertificate(String listener, Channel channel, Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                authenticator
                        .events()
                        .onFailure(
                                peerOf(listener, channel, TlsPeer.ANONYMOUS),
                                "",
                                LoginException.refused("the client certificate was rejected: " + cause.getMessage()));
                return;
            }
        }
    }

    /** Describes a connection; {@code tls} is null if it is plaintext. */
    public static Peer peerOf(String listener, Channel channel, @Nullable TlsPeer tls) {
        String address = channel.remoteAddress() instanceof InetSocketAddress inet
                ? inet.getAddress().getHostAddress() + ":" + inet.getPort()
                : "unknown:0";
        return tls == null
                ? new Peer(listener, address, false, null, -1)
                : new Peer(listener, address, true, tls.certificate(), tls.isNode() ? tls.nodeId() : -1);
    }
}
