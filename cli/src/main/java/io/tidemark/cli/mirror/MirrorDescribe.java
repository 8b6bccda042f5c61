// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Units;
import io.tidemark.client.admin.MirrorAdmin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "describe",
        description = "Show a link with the state, lag and recovery point of each partition.",
        footer = {
            "",
            "Examples:",
            "  tidemark mirror describe dr",
            "  tidemark mirror describe dr --max-recovery-point 30s -o json"
        })
final class MirrorDescribe extends LinkCommand {
    @Option(
            names = "--max-recovery-point",
            paramLabel = "DURATION",
            converter = Units.SecondsAsMillis.class,
            description =
                    "Exit with 3 unless the link is healthy and its recovery point is at most this old. A chain of mirrors never passes.")
    private @Nullable Long limitMs;

    MirrorDescribe(Session session) {
        super(session);
    }

    @Override
    int run(MirrorAdmin mirrors) {
        LinkStatus link = LinkStatus.of(mirrors.describe(name));
        if (output.isJson()) {
            terminal.json(link);
        } else {
            MirrorText.describe(terminal, link, output.isWide());
        }
        if (limitMs != null && link.chained()) {
            terminal.warn(
                    "Cannot confirm the recovery point: the source is or was itself a mirror, and the delay of its own"
                            + " link is not counted. Check each link of the chain, or mirror from the cluster that takes the writes.");
            return ExitCode.UNHEALTHY;
        }
        Long ageMs = link.recoveryPointMs();
        return limitMs == null || (link.healthy() && ageMs != null && ageMs <= limitMs)
                ? ExitCode.OK
                : ExitCode.UNHEALTHY;
    }
}
