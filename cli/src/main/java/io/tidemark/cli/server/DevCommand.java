// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.server;

import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Session;
import io.tidemark.engine.broker.NodeConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code tidemark dev}: a cluster of one node that needs no configuration. */
@Command(
        name = DevCommand.NAME,
        description =
                "Run one node in the foreground for development. It serves Kafka and gRPC clients on one port, and"
                        + " creates topics on demand.",
        footer = {"", "Examples:", "  tidemark dev", "  tidemark dev --dir data --port 19092 --set num.partitions=3"})
public final class DevCommand implements Callable<Integer> {
    /** The name of the command. */
    public static final String NAME = "dev";

    private final Session session;
    // Guarded by this, so that nothing is created after a signal's cleanup has begun.
    private boolean stopping;
    private @Nullable DevDirectory opened;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Keep the data in this directory. Default: a temporary one, deleted on exit.")
    private @Nullable Path directory;

    @Option(names = "--port", paramLabel = "PORT", description = "Port for clients; 0 for any free one. Default: 9092.")
    private @Nullable Integer port;

    @Option(
            names = "--bind",
            paramLabel = "HOST",
            description =
                    "Address to listen on. Beyond loopback it needs --set insecure=true. With 0.0.0.0, clients are"
                            + " directed to localhost unless advertised.listeners is set. Default: 127.0.0.1.")
    private @Nullable String bind;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "A node setting; may be repeated.")
    private Map<String, String> overrides = new LinkedHashMap<>();

    /** The command in a session. */
    public DevCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        DevSettings settings = new DevSettings(bind, port, overrides, System.getenv());
        ForegroundNode node = new ForegroundNode(session);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(node), "stop"));
        DevDirectory data;
        synchronized (this) {
            if (stopping) {
                return ExitCode.OK;
            }
            data = directory == null ? DevDirectory.temporary() : DevDirectory.at(directory);
            opened = data;
        }

        NodeConfig config = node.awaitConfig(() -> settings.load(data));
        synchronized (this) {
            if (stopping) {
                return ExitCode.OK;
            }
            data.claim();
            node.start(config, new FatalExit(data::deleteIfTemporary, DevCommand::halt));
        }
        node.run("ready: Kafka and gRPC clients connect to " + config.advertisedListener() + "; " + data.describe()
                + "; Ctrl-C stops it");
        return ExitCode.OK;
    }

    private static void halt() {
        Runtime.getRuntime().halt(ExitCode.ERROR);
    }

    private synchronized void stop(ForegroundNode node) {
        stopping = true;
        node.stop();
        if (opened != null) {
            opened.deleteIfTemporary();
        }
    }
}
