// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cert;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.pki.CertificateAuthority;
import io.tidemark.pki.CertifiedKey;
import io.tidemark.pki.Validity;
import io.tidemark.tls.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.BiFunction;
import picocli.CommandLine.Option;

/** Signs with an authority that is stored in files, for the lifetime given on the command line. */
public final class Issuer {
    @Option(names = "--days", paramLabel = "N", description = "Lifetime, at most that of the authority. Default: 365.")
    private int days = Validity.DEFAULT_DAYS;

    /** Returns the new key and certificate, and writes nothing. */
    public CertifiedKey issue(
            Path caFile,
            Path keyFile,
            Terminal terminal,
            BiFunction<CertificateAuthority, Validity, CertifiedKey> request)
            throws IOException {
        Validity validity = Validity.days(days);
        if (!Files.exists(caFile)) {
            throw CommandException.failed("there is no certificate authority " + caFile
                    + ": choose its directory with --dir, or create one with 'tidemark cert init'");
        }
        CertificateAuthority authority =
                new CertificateAuthority(new CertifiedKey(Pem.privateKey(keyFile, null), Pem.certificates(caFile)));
        Instant caExpiry = authority.certificate().getNotAfter().toInstant();
        if (caExpiry.isBefore(Instant.now())) {
            throw CommandException.failed(caFile + " expired at " + caExpiry
                    + ": create new authorities in another directory with 'tidemark cert init'");
        }
        if (caExpiry.isBefore(validity.to())) {
            terminal.warn("the certificate expires early, at " + caExpiry + ", together with " + caFile);
            validity = new Validity(validity.from(), caExpiry);
        }
        CertifiedKey issued = request.apply(authority, validity);
        if (!authority.hasIssued(issued.certificate())) {
            throw CommandException.failed(
                    keyFile + " is not the key of the first certificate in " + caFile + ": restore the matching pair");
        }
        return issued;
    }
}
