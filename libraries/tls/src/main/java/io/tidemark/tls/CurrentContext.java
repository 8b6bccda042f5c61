// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSessionContext;

/** A client context that creates each connection from the latest files, so that a long-lived channel follows reloads. */
final class CurrentContext extends SslContext {
    private final Supplier<SslContext> source;

    CurrentContext(Supplier<SslContext> source) {
        this.source = source;
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
        SSLEngine engine = source.get().newEngine(allocator, host, port);
        // Netty 4.1 does not verify host names by default.
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return engine;
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator) {
        throw new UnsupportedOperationException("pass the server's host, so that its certificate can be verified");
    }

    @Override
    public boolean isClient() {
        return true;
    }

    @Override
    public List<String> cipherSuites() {
        return source.get().cipherSuites();
    }

    @Override
    @SuppressWarnings("deprecation") // Netty deprecates the type that its own abstract method returns.
    public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return source.get().applicationProtocolNegotiator();
    }

    @Override
    public SSLSessionContext sessionContext() {
        return source.get().sessionContext();
    }
}
