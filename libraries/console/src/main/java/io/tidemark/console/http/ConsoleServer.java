// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.http;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.LongSerializationPolicy;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.client.TidemarkException;
import io.tidemark.console.http.ApiException.Kind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the page and its JSON routes on 127.0.0.1. A connection that finds the request queue full is closed. */
public final class ConsoleServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleServer.class);
    private static final String API = "/api/";
    private static final String JSON = "application/json";
    private static final int THREADS = 32;
    private static final int QUEUED_MAX = 64;

    /** With Trusted Types and no policy, the browser itself rejects every assignment of markup. */
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
            + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'; trusted-types 'none'";

    /** JavaScript's numbers have 53 bits, so every long is a string. A null field is omitted. */
    private static final Gson GSON = new GsonBuilder()
            .setLongSerializationPolicy(LongSerializationPolicy.STRING)
            .create();

    private final AccessGuard guard = new AccessGuard();
    private final Map<String, Function<Query, Object>> routes;
    private final HttpServer server;
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            10,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(QUEUED_MAX),
            task -> new Thread(task, "tidemark-console"));

    /**
     * Starts listening.
     *
     * @param port 0 for any free port
     * @param routes by name under {@code /api/}; they may block, and are called concurrently
     */
    public ConsoleServer(int port, Map<String, Function<Query, Object>> routes) throws IOException {
        this.routes = Map.copyOf(routes);
        threads.allowCoreThreadTimeOut(true);
        InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        server = HttpServer.create(new InetSocketAddress(loopback, port), QUEUED_MAX);
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    /** The link to open. Its fragment holds the access token. */
    public URI link() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/#token=" + guard.token());
    }

    private void handle(HttpExchange exchange) throws IOException {
        try {
            serve(exchange);
        } catch (ApiException e) {
            fail(exchange, e.kind(), e);
        } catch (TidemarkException e) {
            fail(exchange, ApiException.kindOf(e), e);
        } catch (RuntimeException e) {
            LOG.error("Failed to serve {}", exchange.getRequestURI().getRawPath(), e);
            fail(exchange, Kind.INTERNAL, e);
        } finally {
            exchange.close();
        }
    }

    private void serve(HttpExchange exchange) throws IOException {
        guard.requireOwnOrigin(exchange.getRequestHeaders());
        if (!exchange.getRequestMethod().equals("GET")) {
            exchange.getResponseHeaders().set("Allow", "GET");
            throw new ApiException(Kind.READ_ONLY, "the console is read-only and accepts only GET");
        }
        String path = exchange.getRequestURI().getRawPath();
        if (!path.startsWith(API)) {
            StaticFile file = StaticFile.load(path);
            send(exchange, 200, file.contentType(), file.text());
            return;
        }
        guard.requireToken(exchange.getRequestHeaders());
        Function<Query, Object> route = routes.get(path.substring(API.length()));
        if (route == null) {
            throw new ApiException(Kind.NOT_FOUND, "there is no such route");
        }
        Query query =
                new Query(Objects.requireNonNullElse(exchange.getRequestURI().getRawQuery(), ""));
        send(exchange, 200, JSON, GSON.toJson(route.apply(query)));
    }

    private static void fail(HttpExchange exchange, Kind kind, RuntimeException cause) throws IOException {
        send(
                exchange,
                kind.status,
                JSON,
                GSON.toJson(Map.of("kind", kind, "message", String.valueOf(cause.getMessage()))));
    }

    private static void send(HttpExchange exchange, int status, String type, String text) throws IOException {
        Headers headers = exchange.getResponseHeaders();
        headers.set("Content-Type", type + "; charset=utf-8");
        headers.set("Content-Security-Policy", POLICY);
        headers.set("Cache-Control", "no-store");
        headers.set("X-Content-Type-Options", "nosniff");
        headers.set("Referrer-Policy", "no-referrer");
        headers.set("Cross-Origin-Resource-Policy", "same-origin");
        headers.set("Cross-Origin-Opener-Policy", "same-origin");
        if (exchange.getRequestMethod().equals("HEAD")) {
            exchange.sendResponseHeaders(status, -1);
            return;
        }
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
