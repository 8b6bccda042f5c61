// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cert;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Session;
import io.tidemark.pki.CertificateDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "show",
        description = "Show the names and expiry of certificates. Exits with 3 if one is expired or not yet valid.")
final class CertShow extends CertSubcommand {
    @Parameters(paramLabel = "FILE", description = "PEM files. Default: every .crt and .pem file in --dir.")
    private List<Path> targets = new ArrayList<>();

    @Option(names = "--min-days", paramLabel = "N", description = "Also exit with 3 if one expires within N days.")
    private int minDays;

    CertShow(Session session) {
        super(session);
    }

    @Override
    int run(CertificateDirectory files) throws IOException {
        if (minDays < 0) {
            throw CommandException.usage("--min-days must be 0 or more, not " + minDays);
        }
        List<Path> shown = targets.isEmpty() ? list(files.path()) : targets;
        if (shown.isEmpty()) {
            throw CommandException.failed(
                    "there are no certificates in " + files.path() + ": name a file or another --dir");
        }
        int exitCode = ExitCode.OK;
        for (CertificateSummary each : print(shown)) {
            if (!each.isValidFor(minDays)) {
                terminal.warn(each.file() + " is only valid from " + each.notBefore() + " to " + each.notAfter());
                exitCode = ExitCode.UNHEALTHY;
            }
        }
        return exitCode;
    }

    private static List<Path> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file ->
                            file.toString().endsWith(".crt") || file.toString().endsWith(".pem"))
                    .sorted()
                    .toList();
        }
    }
}
