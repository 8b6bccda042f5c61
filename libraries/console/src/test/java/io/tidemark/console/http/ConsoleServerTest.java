// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ConsoleServerTest {
    private static final String HOST = "Host: localhost:8080";

    private final ConsoleServer server =
            new ConsoleServer(0, Map.of("echo", query -> List.of(query.number("n", Long.MAX_VALUE))));
    private final String token =
            "Authorization: Bearer " + server.link().getFragment().replace("token=", "");

    ConsoleServerTest() throws IOException {}

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void sendsLongsAsStrings() throws IOException {
        assertThat(send("GET /api/echo?n=9223372036854775807", HOST, token)).endsWith("[\"9223372036854775807\"]");
    }

    @Test
    void servesDataOnlyWithTheToken() throws IOException {
        assertThat(send("GET /api/echo", HOST)).startsWith("HTTP/1.1 401");
        assertThat(send("GET /api/echo", HOST, token + "0")).startsWith("HTTP/1.1 401");
        assertThat(send("GET /", HOST))
                .startsWith("HTTP/1.1 200")
                .contains("default-src 'none'", "no-store")
                .doesNotContain("unsafe-");
    }

    @Test
    void refusesForeignHostsAndOriginsEvenWithTheToken() throws IOException {
        for (String host : List.of("other.example", "localhost.example", "127.0.0.1.example:80", "")) {
            assertThat(send("GET /api/echo", "Host: " + host, token)).startsWith("HTTP/1.1 403");
        }
        for (String header : List.of("Origin: null", "Origin: http://localhost:8081", "Host: other.example")) {
            assertThat(send("GET /api/echo", HOST, header, token)).startsWith("HTTP/1.1 403");
        }
    }

    @Test
    void acceptsOnlyGet() throws IOException {
        for (String method : List.of("POST", "DELETE", "OPTIONS", "HEAD")) {
            assertThat(send(method + " /api/echo", HOST, token))
                    .startsWith("HTTP/1.1 405")
                    .doesNotContainIgnoringCase("access-control");
        }
    }

    @Test
    void servesNoOtherClassPathResource() throws IOException {
        for (String path : List.of("/../tidemark-console/app.js", "/lib/%2e%2e/app.js", "/lib/", "/missing.js")) {
            assertThat(send("GET " + path, HOST)).startsWith("HTTP/1.1 404");
        }
    }

    @Test
    void rejectsInvalidParameters() throws IOException {
        for (String value : List.of("-1", "x", "9223372036854775808", "%zz", "0".repeat(5_000))) {
            assertThat(send("GET /api/echo?n=" + value, HOST, token)).startsWith("HTTP/1.1 400");
        }
    }

    private String send(String request, String... headers) throws IOException {
        try (Socket socket = new Socket(server.link().getHost(), server.link().getPort())) {
            String text = request + " HTTP/1.1\r\nConnection: close\r\n" + String.join("\r\n", headers) + "\r\n\r\n";
            socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
