// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** The two routes of a schema registry that a reader needs, under a path. */
final class StubRegistry implements AutoCloseable {
    static final String PREFIX = "/apis/ccompat/v7";

    /** The status with which it starts a response and never finishes it. */
    static final int STALLS = 0;

    final List<String> requests = new CopyOnWriteArrayList<>();
    volatile String authorization = "";
    volatile int status = 200;
    volatile boolean checksSubjects;
    volatile Duration delay = Duration.ZERO;

    private final Map<String, String> bodies = new ConcurrentHashMap<>();
    private final HttpServer server;

    StubRegistry() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
    }

    URI url() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + PREFIX + "/");
    }

    /** Each reference names version 1 of the subject of the same name. */
    void schema(int id, String type, String text, String... references) {
        bodies.put("/schemas/ids/" + id, body(type, text, references));
    }

    /** A schema of the context {@code .linked}, which is found only through its subject. */
    void linked(int id, String subject, String text, String... references) {
        String named = "{\"subject\":\":.linked:" + subject + "\",";
        bodies.put(
                "/schemas/ids/" + id + "?subject=" + subject,
                named + body("AVRO", text, references).substring(1));
    }

    void subject(String name, String type, String text, String... references) {
        bodies.put("/subjects/" + name + "/versions/1", body(type, text, references));
    }

    private static String body(String type, String text, String... names) {
        List<?> references = Stream.of(names)
                .map(name -> Map.of("name", name, "subject", name, "version", 1))
                .toList();
        return new Gson()
                .toJson(
                        type.equals("AVRO")
                                ? Map.of("schema", text, "references", references)
                                : Map.of("schema", text, "references", references, "schemaType", type));
    }

    private void respond(HttpExchange exchange) throws IOException {
        requests.add(exchange.getRequestURI().getRawPath());
        authorization = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
        if (status == STALLS) {
            exchange.sendResponseHeaders(200, 100);
            exchange.getResponseBody().flush();
            return;
        }
        LockSupport.parkNanos(delay.toNanos());
        String path = exchange.getRequestURI().getPath().replace(PREFIX, "");
        String query = String.valueOf(exchange.getRequestURI().getQuery());
        String body = bodies.getOrDefault(
                path + "?" + query, checksSubjects && query.startsWith("subject=") ? null : bodies.get(path));
        byte[] bytes = (body == null ? "{}" : body).getBytes(UTF_8);
        try (exchange) {
            exchange.getResponseHeaders().add("Location", url() + "elsewhere");
            // A response of its own connection is not delayed by Nagle's algorithm.
            exchange.getResponseHeaders().add("Connection", "close");
            exchange.sendResponseHeaders(body == null && status == 200 ? 404 : status, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
