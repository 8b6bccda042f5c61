// SPDX-License-Identifier: Apache-2.0
package io.tidemark.pki;

import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;

/**
 * A private key and its certificate.
 *
 * @param privateKey the key, which {@link #toString} omits
 * @param chain the key's certificate, followed by those of any intermediate authorities
 */
public record CertifiedKey(PrivateKey privateKey, List<X509Certificate> chain) {
    private static final Base64.Encoder PEM_LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});

    /** Copies the chain, which must not be empty. */
    public CertifiedKey {
        chain = List.copyOf(chain);
        if (chain.isEmpty()) {
            throw new IllegalArgumentException("the certificate chain is empty");
        }
    }

    /** The key's own certificate. */
    public X509Certificate certificate() {
        return chain.get(0);
    }

    /** The chain in PEM format. */
    public String certificatePem() {
        StringBuilder text = new StringBuilder();
        for (X509Certificate certificate : chain) {
            try {
                text.append(pem("CERTIFICATE", certificate.getEncoded()));
            } catch (CertificateEncodingException e) {
                throw new IllegalStateException("cannot encode the certificate of " + this, e);
            }
        }
        return text.toString();
    }

    /** The key as unencrypted PKCS#8 in PEM format. */
    public String keyPem() {
        return pem("PRIVATE KEY", privateKey.getEncoded());
    }

    /** Writes the key with mode 0600 and then the chain, each atomically. */
    public void write(Path certificateFile, Path keyFile) throws IOException {
        PrivateFiles.write(keyFile, keyPem());
        PrivateFiles.writePublic(certificateFile, certificatePem());
    }

    /** Atomically writes the key and the chain to one file with mode 0600, which Kafka calls a PEM key store. */
    public void write(Path file) throws IOException {
        PrivateFiles.write(file, keyPem() + certificatePem());
    }

    private static String pem(String type, byte[] content) {
        return "-----BEGIN " + type + "-----\n" + PEM_LINES.encodeToString(content) + "\n-----END " + type + "-----\n";
    }

    @Override
    public String toString() {
        return certificate().getSubjectX500Principal().getName();
    }
}
