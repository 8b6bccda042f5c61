// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.monitoring;

import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.console.http.ConsoleServer;
import io.tidemark.console.source.ClusterSource;
import io.tidemark.console.view.Routes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** A console's server, and a client of it. */
final class Console implements AutoCloseable {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    final ClusterSource source;
    private final ConsoleServer server;

    Console(ClientConfig config) {
        source = new ClusterSource(config);
        try {
            server = new ConsoleServer(0, Routes.of(source));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The status, then the body. */
    String get(String route) {
        HttpRequest request = HttpRequest.newBuilder(server.link().resolve("/api/" + route))
                .header("Authorization", server.link().getFragment().replace("token=", "Bearer "))
                .build();
        var response =
                HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
        return response.statusCode() + " " + response.body();
    }

    @Override
    public void close() {
        server.close();
        source.close();
    }
}
