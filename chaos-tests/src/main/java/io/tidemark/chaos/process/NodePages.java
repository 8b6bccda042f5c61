// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.process;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;

/** The pages of a node's HTTP listener. */
public final class NodePages {
    private static final int LIMIT_MS = 400;
    private static final int HTTPS_LIMIT_MS = 2_000;
    /** The timeout for requests that are not retried, which may be slow on a busy machine. */
    private static final int LONG_LIMIT_MS = 5_000;

    private static final String READY = "ready";

    private NodePages() {}

    static boolean isReady(NodePlan node) {
        return readiness(node).equals(READY);
    }

    /** The response of each given node to a readiness probe. */
    static String readiness(Collection<NodePlan> nodes) {
        return nodes.stream()
                .map(node -> "node " + node.nodeId() + ": " + readiness(node))
                .collect(Collectors.joining("; "));
    }

    /** The body of the node's {@code /ready} page, or why it did not respond. */
    public static String readiness(NodePlan node) {
        return probe(node, "/ready");
    }

    /** Whether a rolling restart may move on from this node. */
    public static boolean isInSync(NodePlan node) {
        return probe(node, "/in-sync").equals("in sync");
    }

    private static String probe(NodePlan node, String page) {
        try {
            HttpURLConnection connection = open(node, page, LIMIT_MS);
            try {
                boolean isReady = connection.getResponseCode() == HttpURLConnection.HTTP_OK;
                return text(isReady ? connection.getInputStream() : connection.getErrorStream());
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            return e.toString(); // The node has not started yet, or has stopped.
        }
    }

    /** The node's state page; null if it does not respond. */
    static @Nullable JsonObject state(NodePlan node) {
        try {
            HttpURLConnection connection = open(node, "/state", node.https() == null ? LIMIT_MS : HTTPS_LIMIT_MS);
            try {
                return JsonParser.parseString(text(connection.getInputStream())).getAsJsonObject();
            } finally {
                connection.disconnect();
            }
        } catch (IOException | JsonParseException | IllegalStateException e) {
            return null; // The node is down, frozen or partitioned.
        }
    }

    /** The value of a series, given with its labels; empty if the node does not respond or does not report it. */
    public static OptionalDouble metric(NodePlan node, String name) {
        return metric(metrics(node), name);
    }

    /** The metrics page; empty if the node does not respond. */
    public static String metrics(NodePlan node) {
        try {
            HttpURLConnection connection = open(node, "/metrics", LONG_LIMIT_MS);
            try {
                return text(connection.getInputStream());
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            return ""; // The node is down, frozen or partitioned.
        }
    }

    static OptionalDouble metric(String page, String name) {
        return page.lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
                .findFirst();
    }

    private static String text(InputStream answer) throws IOException {
        return new String(answer.readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    private static HttpURLConnection open(NodePlan node, String page, int limitMs) throws IOException {
        // Readiness is polled too often for a handshake each time, and needs no credentials.
        String scheme = node.https() == null || page.equals("/ready") ? "http://" : "https://";
        URI uri = URI.create(scheme + node.host() + ":" + node.ports().metrics() + page);
        HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
        if (connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(node.https());
        }
        connection.setConnectTimeout(limitMs);
        connection.setReadTimeout(limitMs);
        return connection;
    }
}
