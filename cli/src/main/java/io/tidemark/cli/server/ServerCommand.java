// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.server;

import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Session;
import io.tidemark.engine.broker.NodeConfig;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tidemark server}: runs one node until a signal stops it. */
@Command(
        name = ServerCommand.NAME,
        description = "Run one node in the foreground. SIGTERM and Ctrl-C stop it gracefully.",
        footer = {
            "",
            "Examples:",
            "  tidemark format --config conf/node.properties",
            "  tidemark server --config conf/node.properties --set log.retention.ms=86400000"
        })
public final class ServerCommand implements Callable<Integer> {
    /** How it is called. */
    public static final String NAME = "server";

    private final Session session;

    @Mixin
    private ConfigOptions config = new ConfigOptions();

    @Option(
            names = "--format-if-empty",
            description = "Format the data directory if it is empty or missing. Needs cluster.id.")
    private boolean formatIfEmpty;

    @Option(names = "--until-input-ends", hidden = true, description = "Stop when standard input ends.")
    private boolean untilInputEnds;

    /** The command in a session. */
    public ServerCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (untilInputEnds) {
            stopWhenInputEnds();
        }
        ForegroundNode node = new ForegroundNode(session);
        NodeConfig nodeConfig =
                node.awaitConfig(() -> config.loadWith(formatIfEmpty ? Map.of("format.if.empty", "true") : Map.of()));
        node.start(nodeConfig);
        Runtime.getRuntime().addShutdownHook(new Thread(node::stop, "stop"));
        node.run("ready: node " + nodeConfig.nodeId() + " serves "
                + nodeConfig.effective().get("listeners") + ", process "
                + ProcessHandle.current().pid());
        return ExitCode.OK;
    }

    /** The parent holds the other end: however it ends, this node does not outlive it. */
    private static void stopWhenInputEnds() {
        Thread watcher = new Thread(
                () -> {
                    awaitEnd(System.in);
                    Runtime.getRuntime().halt(ExitCode.ERROR);
                },
                "parent-watch");
        watcher.setDaemon(true);
        watcher.start();
    }

    private static void awaitEnd(InputStream in) {
        try {
            // Nothing writes to this stream; only its end matters.
            in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            // A broken pipe is an end too.
            return;
        }
    }
}
