// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/** A certificate, followed by its intermediate CAs, and its private key. */
record KeyMaterial(List<X509Certificate> chain, PrivateKey key) {
    /** Reads PEM files or a key store. Fails unless the key belongs to the certificate and the certificate is valid now. */
    static KeyMaterial load(Path certificateFile, Path keyFile, StorePasswords passwords) throws TlsException {
        KeyMaterial material = KeyStores.isStore(certificateFile)
                ? KeyStores.identity(certificateFile, passwords)
                : new KeyMaterial(Pem.certificates(certificateFile), Pem.privateKey(keyFile, passwords.key()));
        if (!material.keyMatches()) {
            throw new TlsException(
                    "the private key in " + keyFile + " does not match the first certificate in " + certificateFile
                            + "; install both files of one pair, with intermediate CAs after the certificate");
        }
        Instant now = Instant.now();
        Instant notBefore = material.certificate().getNotBefore().toInstant();
        Instant notAfter = material.certificate().getNotAfter().toInstant();
        if (now.isAfter(notAfter)) {
            throw new TlsException(
                    "the certificate in " + certificateFile + " expired at " + notAfter + "; issue a new one");
        }
        if (now.isBefore(notBefore)) {
            throw new TlsException("the certificate in " + certificateFile + " is not valid before " + notBefore
                    + "; check this machine's clock");
        }
        return material;
    }

    X509Certificate certificate() {
        return chain.get(0);
    }

    private boolean keyMatches() {
        try {
            Signature signature =
                    Signature.getInstance(key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA");
            signature.initSign(key);
            byte[] signed = signature.sign();
            signature.initVerify(certificate().getPublicKey());
            return signature.verify(signed);
        } catch (GeneralSecurityException otherKeyType) {
            return false;
        }
    }

    /** Omits the key. */
    @Override
    public String toString() {
        return certificate().getSubjectX500Principal().getName();
    }
}
