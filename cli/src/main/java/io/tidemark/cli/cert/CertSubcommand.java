// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cert;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.pki.CertificateDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and the output that all certificate commands share. */
abstract class CertSubcommand implements Callable<Integer> {
    final Terminal terminal;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Directory of the certificate authorities. Default: ./certs.")
    private Path directory = Path.of("certs");

    @Mixin
    private OutputOptions output = new OutputOptions();

    CertSubcommand(Session session) {
        this.terminal = session.terminal();
    }

    /** Returns the exit code. Throws {@link IllegalArgumentException} for an invalid name, host or lifetime. */
    abstract int run(CertificateDirectory files) throws IOException;

    @Override
    public final Integer call() throws IOException {
        try {
            return run(new CertificateDirectory(directory));
        } catch (IllegalArgumentException e) {
            throw CommandException.usage(String.valueOf(e.getMessage()));
        }
    }

    /** Prints and returns the certificates in these files. */
    final List<CertificateSummary> print(List<Path> files) throws IOException {
        List<CertificateSummary> summaries = new ArrayList<>();
        for (Path file : files) {
            summaries.addAll(CertificateSummary.read(file));
        }
        if (output.isJson()) {
            terminal.json(new Result(summaries));
        } else {
            CertificateSummary.table(summaries, output.isWide()).print(terminal);
        }
        return summaries;
    }

    /** Prints the next step, unless the output is JSON. */
    final void advise(String text) {
        if (!output.isJson()) {
            terminal.line(text);
        }
    }

    static void requireNew(Path file, boolean force) {
        if (!force && Files.exists(file)) {
            throw CommandException.failed(
                    file + " already exists: use 'tidemark cert renew', or --force to replace it");
        }
    }

    private record Result(List<CertificateSummary> certificates) {}
}
