// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.server;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.engine.broker.ConfigException;
import io.tidemark.engine.broker.NodeConfig;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A node's configuration: a file, the environment over it, and the command line over both. */
public final class ConfigOptions {
    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "The node's .properties file. Without it, settings come from environment variables"
                    + " such as TIDEMARK_NODE_ID.")
    private @Nullable Path file;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "A setting that overrides the file and the environment; may be repeated.")
    private Map<String, String> overrides = new LinkedHashMap<>();

    /** Loads the configuration; an invalid one is a usage error. */
    public NodeConfig load() {
        try {
            return loadWith(Map.of());
        } catch (ConfigException e) {
            throw CommandException.usage(String.valueOf(e.getMessage()));
        }
    }

    NodeConfig loadWith(Map<String, String> flags) throws ConfigException {
        Map<String, String> all = new LinkedHashMap<>(overrides);
        all.putAll(flags);
        return NodeConfig.load(file, System.getenv(), all);
    }
}
