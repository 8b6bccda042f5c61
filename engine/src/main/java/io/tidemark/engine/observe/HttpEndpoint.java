// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.observe;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node's HTTP endpoint: {@code /metrics} for Prometheus, {@code /ready} and {@code /in-sync} for probes, {@code /state} for tools. */
public final class HttpEndpoint implements AutoCloseable {
    /**
     * What the endpoint shows; each is asked on a request's thread and may wait a little.
     *
     * @param metrics text in Prometheus's format
     * @param notReady why the node is not ready, in one line; empty when it is
     * @param state the node's state as JSON
     */
    public record Pages(Supplier<String> metrics, Supplier<String> notReady, Supplier<String> state) {
        /** The pages by path. */
        public Map<String, Supplier<HttpPage>> routes() {
            return Map.of(
                    "/metrics", () -> HttpPage.text(200, HttpPage.PROMETHEUS, metrics.get()),
                    "/state", () -> HttpPage.text(200, HttpPage.JSON, state.get()),
                    "/ready", () -> HttpPage.probe("ready", notReady.get()));
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(HttpEndpoint.class);

    /** Enough that probes get a response while two scrapes wait for a stalled shard. */
    private static final int THREADS = 4;

    private final HttpServer server;
    private final ExecutorService threads;

    private HttpEndpoint(HttpServer server, ExecutorService threads) {
        this.server = server;
        this.threads = threads;
    }

    /** Starts to listen. */
    public static HttpEndpoint start(InetSocketAddress address, Pages pages) throws IOException {
        return start(address, pages.routes());
    }

    /** Serves the given pages by path. Each is created on a request's thread and may block briefly. */
    public static HttpEndpoint start(InetSocketAddress address, Map<String, Supplier<HttpPage>> routes)
            throws IOException {
        HttpServer server = HttpServer.create(address, 16);
        ExecutorService threads = Executors.newFixedThreadPool(THREADS, work -> {
            Thread thread = new Thread(work, "tidemark-http");
            thread.setDaemon(true);
            return thread;
        });
        server.setExecutor(threads);
        routes.forEach((path, page) -> server.createContext(path, exchange -> send(exchange, create(path, page))));
        server.start();
        return new HttpEndpoint(server, threads);
    }

    /** Where it listens. */
    public InetSocketAddress address() {
        return server.getAddress();
    }

    /** Creates a page, or a 500 response if that fails. */
    public static HttpPage create(String path, Supplier<HttpPage> page) {
        try {
            return page.get();
        } catch (RuntimeException fault) {
            LOG.error("Failed to serve {}", path, fault);
            return HttpPage.text(500, HttpPage.PLAIN, path + " is unavailable: " + fault + "\n");
        }
    }

    /** If the body throws, the server drops the connection without the last chunk, so a partial page never looks complete. */
    private static void send(HttpExchange exchange, HttpPage page) throws IOException {
        exchange.getResponseHeaders().set("Content-Type", page.contentType());
        exchange.sendResponseHeaders(page.status(), page.lengthBytes());
        page.body().writeTo(exchange.getResponseBody());
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdown();
    }
}
