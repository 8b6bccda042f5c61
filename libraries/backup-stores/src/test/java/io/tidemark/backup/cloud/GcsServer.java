// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.utils.Md5Utils;

/** The insert, get, list and delete methods of Cloud Storage's JSON API, for one bucket. */
final class GcsServer implements AutoCloseable {
    private static final Pattern PATH = Pattern.compile("(?:/upload|/download)?/storage/v1/b/([^/]+)/o(?:/(.+))?");
    private static final Gson JSON = new Gson();

    /** The body is Latin-1. */
    private record Response(int status, String body) {}

    private final ConcurrentSkipListMap<String, String> objects = new ConcurrentSkipListMap<>();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 50);

    GcsServer() throws IOException {
        server.createContext("/", exchange -> {
            try (exchange) {
                Response response =
                        respond(exchange, new String(exchange.getRequestBody().readAllBytes(), ISO_8859_1));
                exchange.getResponseHeaders().set("Content-Type", "application/json");
                // On a reused connection, Nagle's algorithm delays each response by 40 ms.
                exchange.getResponseHeaders().set("Connection", "close");
                exchange.sendResponseHeaders(
                        response.status(),
                        response.body().isEmpty() ? -1 : response.body().length());
                if (!response.body().isEmpty()) {
                    exchange.getResponseBody().write(response.body().getBytes(ISO_8859_1));
                }
            }
        });
        server.start();
    }

    int port() {
        return server.getAddress().getPort();
    }

    private Response respond(HttpExchange exchange, String body) {
        if (!header(exchange, "Authorization").equals("Bearer " + Loopback.SECRET)) {
            return error(401, "authError", "Invalid Credentials");
        }
        Matcher path = PATH.matcher(exchange.getRequestURI().getPath());
        if (!path.matches() || !path.group(1).equals(Loopback.BUCKET)) {
            return error(404, "notFound", "The specified bucket does not exist.");
        }
        String name = path.group(2);
        if (name == null) {
            return exchange.getRequestMethod().equals("POST") ? insert(exchange, body) : list(exchange);
        }
        String content = objects.get(name);
        if (content == null) {
            return error(404, "notFound", "No such object: " + name);
        }
        if (exchange.getRequestMethod().equals("DELETE")) {
            objects.remove(name);
            return new Response(204, "");
        }
        return parameter(exchange, "alt").equals("media") ? download(exchange, content) : json(resource(name, content));
    }

    private Response insert(HttpExchange exchange, String body) {
        if (!parameter(exchange, "uploadType").equals("multipart")) {
            return error(400, "invalid", "Unsupported upload type");
        }
        String boundary = header(exchange, "Content-Type").replaceAll(".*boundary=|\"", "");
        String[] parts = body.split(Pattern.quote("\r\n--" + boundary), -1);
        JsonObject metadata =
                JsonParser.parseString(parts[0].split("\r\n\r\n", 2)[1]).getAsJsonObject();
        String content = parts[1].split("\r\n\r\n", 2)[1];
        String name = metadata.get("name").getAsString();
        if (metadata.has("md5Hash")
                && !metadata.get("md5Hash").getAsString().equals(Md5Utils.md5AsBase64(content.getBytes(ISO_8859_1)))) {
            return error(400, "invalid", "Provided MD5 hash doesn't match calculated MD5 hash.");
        }
        if (parameter(exchange, "ifGenerationMatch").equals("0") && objects.containsKey(name)) {
            return error(412, "conditionNotMet", "Precondition Failed");
        }
        objects.put(name, content);
        return json(resource(name, content));
    }

    private static Response download(HttpExchange exchange, String content) {
        Matcher range = Pattern.compile("bytes=(\\d+)-(\\d+)").matcher(header(exchange, "Range"));
        if (!range.matches()) {
            return new Response(200, content);
        }
        int first = Integer.parseInt(range.group(1));
        int last = Math.min(Integer.parseInt(range.group(2)), content.length() - 1);
        if (first > last) {
            return error(416, "requestedRangeNotSatisfiable", "Range not satisfiable");
        }
        exchange.getResponseHeaders().set("Content-Range", "bytes " + first + "-" + last + "/" + content.length());
        return new Response(206, content.substring(first, last + 1));
    }

    private Response list(HttpExchange exchange) {
        if (parameter(exchange, "softDeleted").equals("true")) {
            return error(400, "invalid", "Soft delete policy is required to list soft-deleted versions");
        }
        String prefix = parameter(exchange, "prefix");
        boolean hasDelimiter = parameter(exchange, "delimiter").equals("/");
        List<String> matches = objects.tailMap(parameter(exchange, "pageToken")).keySet().stream()
                .filter(name -> name.startsWith(prefix))
                .map(name -> hasDelimiter && name.indexOf('/', prefix.length()) >= 0
                        ? name.substring(0, name.indexOf('/', prefix.length()) + 1)
                        : name)
                .distinct()
                .toList();
        int limit = Integer.parseInt(parameter(exchange, "maxResults"));
        Map<String, Object> page = new HashMap<>();
        if (parameter(exchange, "fields").matches("|.*\\bkind\\b.*")) {
            page.put("kind", "storage#objects");
        }
        if (!matches.isEmpty()) {
            page.put(
                    "items",
                    matches.stream()
                            .limit(limit)
                            .filter(objects::containsKey)
                            .map(name -> resource(name, objects.getOrDefault(name, "")))
                            .toList());
        }
        if (hasDelimiter && parameter(exchange, "fields").contains("prefixes")) {
            page.put(
                    "prefixes",
                    matches.stream()
                            .limit(limit)
                            .filter(name -> name.endsWith("/"))
                            .toList());
        }
        if (matches.size() > limit) {
            page.put("nextPageToken", matches.get(limit));
        }
        return json(page);
    }

    private static Map<String, String> resource(String name, String content) {
        return Map.of(
                "name",
                name,
                "generation",
                "1",
                "size",
                String.valueOf(content.length()),
                "timeCreated",
                Instant.now().toString());
    }

    private static Response json(Object value) {
        return new Response(200, JSON.toJson(value));
    }

    private static Response error(int status, String reason, String message) {
        var error = Map.of("code", status, "message", message, "errors", List.of(Map.of("reason", reason)));
        return new Response(status, JSON.toJson(Map.of("error", error)));
    }

    private static String header(HttpExchange exchange, String name) {
        return Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst(name), "");
    }

    private static String parameter(HttpExchange exchange, String name) {
        Matcher value = Pattern.compile("&" + name + "=([^&]*)")
                .matcher("&" + exchange.getRequestURI().getRawQuery());
        return value.find() ? URLDecoder.decode(value.group(1), UTF_8) : "";
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
