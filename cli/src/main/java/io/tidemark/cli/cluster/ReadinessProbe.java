// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/**
 * Queries the readiness endpoint of a local node. Uses {@link HttpURLConnection}, which unlike {@code java.net.http} does not
 * initialize TLS at the start of a short-lived command.
 */
public final class ReadinessProbe {
    private static final int CONNECT_TIMEOUT_MS = 200;
    private static final int READ_TIMEOUT_MS = 1_000;
    private static final int MAX_REASON_BYTES = 4_096;

    private ReadinessProbe() {}

    /** Whether the node responds that it is ready. */
    static boolean isReady(LocalNode node) {
        return notReady(node).isEmpty();
    }

    /** Returns why the node is not ready; empty if it is. */
    static String notReady(LocalNode node) {
        return notReady(String.valueOf(node.metricsAddress()));
    }

    /** The same for any process that serves {@code /ready} at {@code HOST:PORT}. */
    public static String notReady(String address) {
        try {
            URI uri = URI.create("http://" + address + "/ready");
            HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(CONNECT_TIMEOUT_MS);
            connection.setReadTimeout(READ_TIMEOUT_MS);
            connection.setInstanceFollowRedirects(false);
            try {
                return connection.getResponseCode() == HttpURLConnection.HTTP_OK
                        ? ""
                        : "is not ready: " + reason(connection);
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            return "does not respond";
        }
    }

    private static String reason(HttpURLConnection connection) throws IOException {
        try (InputStream body = connection.getErrorStream()) {
            return body == null
                    ? "HTTP " + connection.getResponseCode()
                    : new String(body.readNBytes(MAX_REASON_BYTES), StandardCharsets.UTF_8).strip();
        }
    }
}
