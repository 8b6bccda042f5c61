// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ReadinessProbeTest {
    @Test
    void reportsTheReasonUntilTheNodeIsReady() throws IOException {
        AtomicInteger status = new AtomicInteger(503);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/ready", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(status.get(), 0);
                exchange.getResponseBody().write("no metadata yet\n".getBytes(StandardCharsets.UTF_8));
            }
        });
        LocalNode node = new LocalNode(1, Path.of(""), 0, 0, server.getAddress().getPort(), 0);
        server.start();
        try {
            assertThat(ReadinessProbe.notReady(node)).isEqualTo("is not ready: no metadata yet");
            status.set(200);
            assertThat(ReadinessProbe.isReady(node)).isTrue();
        } finally {
            server.stop(0);
        }
        assertThat(ReadinessProbe.notReady(node)).isEqualTo("does not respond");
    }
}
