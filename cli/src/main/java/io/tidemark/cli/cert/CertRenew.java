// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cert;

import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Session;
import io.tidemark.pki.CertificateDirectory;
import io.tidemark.pki.CertifiedKey;
import io.tidemark.tls.NodeIdentity;
import io.tidemark.tls.Pem;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "renew",
        description = "Replace node or user certificates with ones that have the same names and a new key."
                + " Nodes reload theirs without a restart. The old certificates stay valid until they expire.")
final class CertRenew extends CertSubcommand {
    @Parameters(paramLabel = "FILE", arity = "1..*", description = "Files written by 'cert node' or 'cert user'.")
    private List<Path> targets = new ArrayList<>();

    @Mixin
    private Issuer issuer = new Issuer();

    CertRenew(Session session) {
        super(session);
    }

    @Override
    int run(CertificateDirectory files) throws IOException {
        // Nothing is written unless every file can be renewed.
        Map<Path, CertifiedKey> renewed = new LinkedHashMap<>();
        for (Path target : targets) {
            X509Certificate old = Pem.certificates(target).get(0);
            boolean isNode = NodeIdentity.of(old).isPresent();
            CertifiedKey key = issuer.issue(
                    isNode ? files.nodeCa() : files.clientCa(),
                    isNode ? files.nodeCaKey() : files.clientCaKey(),
                    terminal,
                    (ca, validity) -> ca.renew(old, validity));
            // Fails for a bare certificate, whose separate key file would no longer match.
            Pem.privateKey(target, null);
            renewed.put(target.toRealPath(), key);
        }
        for (Map.Entry<Path, CertifiedKey> each : renewed.entrySet()) {
            each.getValue().write(each.getKey());
        }
        print(List.copyOf(renewed.keySet()));
        return ExitCode.OK;
    }
}
