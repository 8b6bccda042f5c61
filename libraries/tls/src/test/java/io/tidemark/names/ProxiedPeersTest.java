// SPDX-License-Identifier: Apache-2.0
package io.tidemark.names;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.tls.NodeDialer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** One socket is both the peer and its proxy. The first line that it receives tells for which it was taken. */
@Isolated
class ProxiedPeersTest {
    private static final String HOST = "localhost";

    private final ProxySelector system = ProxySelector.getDefault();
    private ServerSocket server;

    @BeforeEach
    void selectAProxyForOnePort() throws IOException {
        server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        server.setSoTimeout(60_000);
        Proxy proxy = new Proxy(Proxy.Type.HTTP, server.getLocalSocketAddress());
        ProxySelector.setDefault(new ProxySelector() {
            @Override
            public List<Proxy> select(URI uri) {
                return List.of(uri.getPort() == server.getLocalPort() ? proxy : Proxy.NO_PROXY);
            }

            @Override
            public void connectFailed(URI uri, SocketAddress address, IOException failure) {}
        });
    }

    @AfterEach
    void restore() throws IOException {
        ProxySelector.setDefault(system);
        server.close();
    }

    @Test
    void aChannelUsesTheProxy() throws IOException {
        var channel =
                NodeDialer.PLAINTEXT.channelTo(HOST, server.getLocalPort()).build();
        try {
            channel.getState(true);
            assertThat(firstLine()).startsWith("CONNECT " + HOST);
        } finally {
            channel.shutdownNow();
        }
    }

    private String firstLine() throws IOException {
        try (Socket accepted = server.accept()) {
            accepted.setSoTimeout(60_000);
            return new BufferedReader(new InputStreamReader(accepted.getInputStream(), US_ASCII)).readLine();
        }
    }
}
