// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.server;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.engine.broker.DataFileSystem;
import io.tidemark.engine.broker.NodeConfig;
import io.tidemark.metadata.ratis.DirectoryFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code tidemark format}: marks a data directory as one node's of one cluster. */
@Command(
        name = "format",
        description = "Prepare a new node's data directory. Fails if it is already formatted.",
        footer = {"", "Example:", "  tidemark format --config conf/node.properties"})
public final class FormatCommand implements Callable<Integer> {
    private final Session session;

    @Mixin
    private ConfigOptions config = new ConfigOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    /** The command in a session. */
    public FormatCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        NodeConfig loaded = config.load();
        loaded.warnings().forEach(session.terminal()::warn);
        SortedMap<String, String> effective = loaded.effective();
        Path directory = Path.of(required(effective, "log.dirs"));
        String clusterId = required(effective, "cluster.id");
        int nodeId = Integer.parseInt(required(effective, "node.id"));
        try {
            DataFileSystem.requireSupported(loaded);
            DirectoryFormat.format(directory, clusterId, nodeId);
        } catch (IOException e) {
            throw CommandException.failed(String.valueOf(e.getMessage()));
        }
        if (output.isJson()) {
            session.terminal().json(new Result(directory.toString(), clusterId, nodeId));
        } else {
            session.terminal()
                    .line("Formatted " + directory + " for node " + nodeId + " of cluster " + clusterId + ".");
        }
        return ExitCode.OK;
    }

    private static String required(SortedMap<String, String> effective, String key) {
        String value = effective.get(key);
        if (value == null || value.isEmpty()) {
            throw CommandException.usage(key + " is not set: set it in the file, the environment or with --set");
        }
        return value;
    }

    private record Result(String directory, String clusterId, int nodeId) {}
}
