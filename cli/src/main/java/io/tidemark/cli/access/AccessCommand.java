// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.access;

import io.tidemark.cli.terminal.Clients;
import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Table;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.SecurityAdmin;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** A command that uses one {@link SecurityAdmin}. */
abstract class AccessCommand implements Callable<Integer> {
    final Terminal terminal;
    private final Clients clients;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    OutputOptions output = new OutputOptions();

    AccessCommand(Session session) {
        this.terminal = session.terminal();
        this.clients = session.clients();
    }

    abstract void run(SecurityAdmin security);

    @Override
    public Integer call() {
        try (Admin admin = clients.admin(cluster.clientConfig(Map.of()))) {
            run(admin.security());
        }
        return ExitCode.OK;
    }

    void print(Object json, String text) {
        if (output.isJson()) {
            terminal.json(json);
        } else {
            terminal.line(text);
        }
    }

    void print(Object json, Table table) {
        if (output.isJson()) {
            terminal.json(json);
        } else {
            table.print(terminal);
        }
    }
}
