// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.http;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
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

    private final PageServer server;

    private HttpEndpoint(PageServer server) {
        this.server = server;
    }

    /** Starts to listen. */
    public static HttpEndpoint start(InetSocketAddress address, Pages pages) throws IOException {
        return start(address, pages.routes());
    }

    /** Serves the given pages by path. Each is created on a request's thread and may block briefly. */
    public static HttpEndpoint start(InetSocketAddress address, Map<String, Supplier<HttpPage>> routes)
            throws IOException {
        return new HttpEndpoint(PageServer.start(address, guarded(routes)));
    }

    /** The same pages, each with a 500 response in place of a failure. */
    public static Map<String, Supplier<Page>> guarded(Map<String, Supplier<HttpPage>> routes) {
        Map<String, Supplier<Page>> pages = new HashMap<>();
        routes.forEach((path, page) -> pages.put(path, () -> create(path, page)));
        return pages;
    }

    /** Where it listens. */
    public InetSocketAddress address() {
        return server.address();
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

    @Override
    public void close() {
        server.close();
    }
}
