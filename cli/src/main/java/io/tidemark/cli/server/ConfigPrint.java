// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.server;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.engine.broker.ConfigException;
import io.tidemark.engine.broker.NodeConfig;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "print",
        description = "Validate a node's configuration and print every setting, including defaults.",
        footer = {"", "Example:", "  tidemark config print --config conf/node.properties --set node.id=2"})
final class ConfigPrint implements Callable<Integer> {
    private final Session session;

    @Mixin
    private ConfigOptions config = new ConfigOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    ConfigPrint(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        NodeConfig loaded = config.load();
        try {
            loaded.checkExposure();
        } catch (ConfigException open) {
            throw CommandException.usage(String.valueOf(open.getMessage()));
        }
        loaded.warnings().forEach(session.terminal()::warn);
        SortedMap<String, String> effective = loaded.effective();
        if (output.isJson()) {
            session.terminal().json(effective);
        } else {
            effective.forEach((key, value) -> session.terminal().line(key + "=" + value));
        }
        return ExitCode.OK;
    }
}
