// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import io.tidemark.cli.terminal.Clients;
import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.MirrorAdmin;
import io.tidemark.v1.MirrorDescription;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** A command on one link. */
abstract class LinkCommand implements Callable<Integer> {
    final Terminal terminal;
    private final Clients clients;

    @Parameters(paramLabel = "NAME", description = "Link name.")
    String name = "";

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    OutputOptions output = new OutputOptions();

    LinkCommand(Session session) {
        this.terminal = session.terminal();
        this.clients = session.clients();
    }

    /** Returns the exit code. */
    abstract int run(MirrorAdmin mirrors);

    @Override
    public final Integer call() {
        try (Admin admin = clients.admin(cluster.clientConfig(Map.of()))) {
            return run(admin.mirrors());
        }
    }

    /** Prints the link as JSON, or else the confirmation. */
    final int confirm(MirrorDescription mirror, String confirmation) {
        if (output.isJson()) {
            terminal.json(LinkSettings.of(mirror));
        } else {
            terminal.line(confirmation);
        }
        return ExitCode.OK;
    }
}
