// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.TrustManager;

/**
 * The Netty contexts for one version of the files. A reload creates new ones, because a session resumed from the old ones
 * would keep the old certificate and bypass the new CAs.
 *
 * @param grpc negotiates HTTP/2 by ALPN
 * @param general negotiates no application protocol
 */
record Contexts(SslContext grpc, SslContext general) {
    private static final int SESSIONS_MAX = 256;

    static Contexts forClient(Optional<KeyMaterial> key, TrustPolicy trust) throws TlsException {
        return forClient(key, trust, TlsProvider.AUTO);
    }

    static Contexts forClient(Optional<KeyMaterial> key, TrustPolicy trust, TlsProvider provider) throws TlsException {
        return build(SslContextBuilder.forClient().keyManager(new CurrentKey(() -> key)), trust, provider);
    }

    static Contexts forServer(KeyMaterial key, TrustPolicy trust, ClientAuth clientAuth, TlsProvider provider)
            throws TlsException {
        return build(
                SslContextBuilder.forServer(new CurrentKey(() -> Optional.of(key)))
                        .clientAuth(clientAuth),
                trust,
                provider);
    }

    private static Contexts build(SslContextBuilder builder, TrustPolicy trust, TlsProvider provider)
            throws TlsException {
        builder.sslProvider(provider.netty())
                .trustManager(new CurrentTrust(() -> trust))
                .protocols(TlsAlgorithms.PROTOCOLS)
                .ciphers(TlsAlgorithms.CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
                .sessionCacheSize(SESSIONS_MAX);
        try {
            SslContext general = builder.build();
            builder.applicationProtocolConfig(new ApplicationProtocolConfig(
                    Protocol.ALPN, SelectorFailureBehavior.NO_ADVERTISE, SelectedListenerFailureBehavior.ACCEPT, "h2"));
            return new Contexts(builder.build(), general);
        } catch (SSLException e) {
            throw new TlsException("cannot initialize TLS with " + provider.describe() + ": " + e.getMessage(), e);
        }
    }

    /** A JDK context cannot be replaced under its user, so its sessions expire after a second instead. */
    static SSLContext forJdk(KeyManager key, TrustManager trust) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {key}, new TrustManager[] {trust}, null);
            for (SSLSessionContext sessions :
                    List.of(context.getClientSessionContext(), context.getServerSessionContext())) {
                sessions.setSessionTimeout(1);
                sessions.setSessionCacheSize(SESSIONS_MAX);
            }
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support TLS", e);
        }
    }
}
