// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.interfaces.EdECKey;
import java.time.Instant;
import java.util.List;

/** A certificate, followed by its intermediate CAs, and its private key. */
record KeyMaterial(List<X509Certificate> chain, PrivateKey key) {
    private static final int P384_BITS = 384;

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

    /** Whether BoringSSL would ask a peer for a key of this kind. It knows no Ed448, and asks for neither Ed25519 nor P-521. */
    boolean suitsBoringSsl() {
        return key instanceof ECKey ec ? ec.getParams().getOrder().bitLength() <= P384_BITS : !(key instanceof EdECKey);
    }

    private boolean keyMatches() {
        try {
            Signature signature = Signature.getInstance(
                    switch (key.getAlgorithm()) {
                        case "EC" -> "SHA256withECDSA";
                        case "RSA" -> "SHA256withRSA";
                        default -> "EdDSA";
                    });
            signature.initSign(key);
            // JDK 17 cannot verify the EdDSA signature of an empty message.
            signature.update((byte) 0);
            byte[] signed = signature.sign();
            signature.initVerify(certificate().getPublicKey());
            signature.update((byte) 0);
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
