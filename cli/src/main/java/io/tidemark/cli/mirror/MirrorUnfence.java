// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.admin.MirrorAdmin;
import io.tidemark.v1.AlterMirrorRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "unfence",
        description = "On an old source, allow writable topics again under the names that another cluster's link has"
                + " taken over. Read-only topics stay read-only.")
final class MirrorUnfence extends LinkCommand {
    @Option(
            names = "--target-cluster-id",
            paramLabel = "ID",
            description = "The cluster that has the link. Required if links of several clusters have this name.")
    private String clusterId = "";

    @Mixin
    private ConsentOptions consent = new ConsentOptions();

    MirrorUnfence(Session session) {
        super(session);
    }

    record Report(String name, boolean unfenced) {}

    @Override
    int run(MirrorAdmin mirrors) {
        boolean confirmed = consent.isGiven(
                terminal,
                "free the names that mirror " + name + " reserves, so that both clusters can take writes to them");
        if (confirmed) {
            mirrors.alter(AlterMirrorRequest.newBuilder()
                    .setName(name)
                    .setLiftNameFences(true)
                    .setLiftClusterId(clusterId)
                    .build());
        }
        if (output.isJson()) {
            terminal.json(new Report(name, confirmed));
        } else if (confirmed) {
            terminal.line("Lifted the fence of mirror " + name + ". Reopen a topic with 'tidemark topic set-state'.");
        }
        return ExitCode.OK;
    }
}
