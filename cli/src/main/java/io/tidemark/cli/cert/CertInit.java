// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cert;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Session;
import io.tidemark.pki.CertificateDirectory;
import io.tidemark.pki.ClusterAuthorities;
import io.tidemark.pki.Validity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "init", description = "Create the node CA and the client CA of one cluster. Never replaces a CA.")
final class CertInit extends CertSubcommand {
    @Option(names = "--days", paramLabel = "N", description = "Lifetime. Default: 3650.")
    private int days = Validity.DEFAULT_CA_DAYS;

    CertInit(Session session) {
        super(session);
    }

    @Override
    int run(CertificateDirectory files) throws IOException {
        for (Path file : List.of(files.nodeCa(), files.nodeCaKey(), files.clientCa(), files.clientCaKey())) {
            if (Files.exists(file)) {
                throw CommandException.failed(file + " already exists: use another --dir for new authorities");
            }
        }
        if (Files.isRegularFile(files.path())) {
            throw CommandException.usage("--dir " + files.path() + " is a file, not a directory");
        }
        ClusterAuthorities.create(files.path(), Validity.days(days));
        print(List.of(files.nodeCa(), files.clientCa()));
        advise(
                "Keep the two .key files off the nodes. Next, run 'tidemark cert node' for each node and 'tidemark cert user admin'.");
        return ExitCode.OK;
    }
}
