// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Table;
import io.tidemark.client.admin.Admin;
import io.tidemark.diagnostics.MirrorProgress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "list", description = "List the links that copy into this cluster.")
final class MirrorList implements Callable<Integer> {
    private final Session session;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    MirrorList(Session session) {
        this.session = session;
    }

    record Report(List<LinkStatus> mirrors) {}

    @Override
    public Integer call() {
        List<LinkStatus> links;
        try (Admin admin = session.clients().admin(cluster.clientConfig(Map.of()))) {
            links = MirrorProgress.ofAll(admin.mirrors()).stream()
                    .map(progress -> LinkStatus.of(progress.mirror()))
                    .toList();
        }
        if (output.isJson()) {
            session.terminal().json(new Report(links));
        } else if (links.isEmpty()) {
            session.terminal().news("No mirrors. Create one with 'tidemark mirror create NAME --source HOST:PORT'.");
        } else {
            Table table = new Table("NAME", "SOURCE", "STATE", "HEALTHY", "TOPICS", "LAG", "RECOVERY-POINT");
            for (LinkStatus link : links) {
                LinkSettings settings = link.settings();
                table.row(
                        settings.name(),
                        settings.source(),
                        settings.state(),
                        link.healthy() ? "yes" : "no",
                        link.topics().size(),
                        MirrorText.cell(link.lagRecords()),
                        MirrorText.seconds(link.recoveryPointMs()));
            }
            table.print(session.terminal());
        }
        return ExitCode.OK;
    }
}
