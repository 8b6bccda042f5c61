// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cert;

import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.PropertiesText;
import io.tidemark.cli.terminal.Session;
import io.tidemark.pki.CertificateDirectory;
import io.tidemark.pki.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "user",
        description =
                "Issue a user's key and certificate as user-NAME.pem, with client settings in user-NAME.properties.")
final class CertUser extends CertSubcommand {
    @Parameters(paramLabel = "NAME", description = "The common name, without 'User:'.")
    private String name = "";

    @Option(names = "--force", description = "Replace an existing file.")
    private boolean force;

    @Mixin
    private Issuer issuer = new Issuer();

    CertUser(Session session) {
        super(session);
    }

    @Override
    int run(CertificateDirectory files) throws IOException {
        Path file = files.user(name);
        requireNew(file, force);
        issuer.issue(files.clientCa(), files.clientCaKey(), terminal, (ca, validity) -> ca.issueUser(name, validity))
                .write(file);
        Path settings = file.resolveSibling("user-" + name + ".properties");
        if (!Files.exists(settings)) {
            // Relative paths stay valid when the three files are copied to the user's machine.
            PrivateFiles.write(
                    settings,
                    PropertiesText.of(Map.of(
                            "security.protocol", "SSL",
                            "ssl.ca.location", String.valueOf(files.nodeCa().getFileName()),
                            "ssl.certificate.location", String.valueOf(file.getFileName()))));
        }
        print(List.of(file));
        advise("Connect with --client-config-file " + settings + ". Grant access with 'tidemark acl'.");
        return ExitCode.OK;
    }
}
