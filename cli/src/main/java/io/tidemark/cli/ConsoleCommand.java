// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.RegistryOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.console.http.ConsoleServer;
import io.tidemark.console.http.Query;
import io.tidemark.console.record.RecordRoutes;
import io.tidemark.console.schema.RecordDecoder;
import io.tidemark.console.source.ClusterSource;
import io.tidemark.console.view.Routes;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tidemark console}: serves the web console until the process is stopped. */
@Command(
        name = "console",
        description =
                "Serve a read-only web console on 127.0.0.1 and print its link. Anyone on this machine who has the link can read"
                        + " what your credentials allow.",
        footer = {
            "",
            "Examples:",
            "  tidemark console",
            "  tidemark console --bootstrap-server node1.example.net:9092 --port 8080"
        })
final class ConsoleCommand implements Callable<Integer> {
    private static final int PORT_MAX = 65_535;

    /** The JDK's HTTP server takes its limits only from system properties. Times are in seconds. */
    private static final Map<String, String> SERVER_PROPERTIES = Map.of(
            "jdk.httpserver.maxConnections", "128",
            "sun.net.httpserver.maxReqHeaderSize", "65536",
            "sun.net.httpserver.maxReqTime", "10",
            "sun.net.httpserver.maxRspTime", "120",
            "sun.net.httpserver.nodelay", "true");

    private final Session session;

    @Option(names = "--port", paramLabel = "PORT", description = "Port to listen on. Default: any free port.")
    private int port;

    @Mixin
    private RegistryOptions registry = new RegistryOptions();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    /** The command in a session. */
    public ConsoleCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        if (port < 0 || port > PORT_MAX) {
            throw CommandException.usage("--port must be from 0 to " + PORT_MAX + ", not " + port);
        }
        RecordDecoder decoder = registry.displayDecoder();
        SERVER_PROPERTIES.forEach(System.getProperties()::putIfAbsent);
        try (ClusterSource source = new ClusterSource(cluster.clientConfig(Map.of()));
                ConsoleServer server = new ConsoleServer(port, routes(source, decoder))) {
            session.terminal()
                    .news("Serving the console for " + cluster.bootstrap()
                            + " until Ctrl-C. Open this link, and keep it private:");
            session.terminal().line(server.link().toString());
            new CountDownLatch(1).await();
        } catch (IOException e) {
            throw CommandException.failed("cannot listen on 127.0.0.1:" + port + ": " + e.getMessage()
                    + "; choose another --port, or omit it");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return ExitCode.OK;
    }

    private static Map<String, Function<Query, Object>> routes(ClusterSource source, RecordDecoder decoder) {
        Map<String, Function<Query, Object>> routes = new TreeMap<>(Routes.of(source));
        routes.putAll(new RecordRoutes(source, decoder).byName());
        return routes;
    }
}
