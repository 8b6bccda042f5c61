// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import io.tidemark.cli.terminal.Clients;
import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Json;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.PlanWarnings;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.MirrorAdmin;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.PlanWarning;
import java.util.List;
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
        return confirm(mirror, confirmation, List.of());
    }

    private record Change(@Json.Inline LinkSettings settings, List<PlanWarnings.Entry> findings) {}

    /** The same for a change that has warnings. */
    final int confirm(MirrorDescription mirror, String confirmation, List<PlanWarning> warnings) {
        PlanWarnings.print(terminal, warnings);
        if (output.isJson()) {
            terminal.json(new Change(LinkSettings.of(mirror), PlanWarnings.entries(warnings)));
        } else {
            terminal.line(confirmation);
        }
        return ExitCode.OK;
    }
}
