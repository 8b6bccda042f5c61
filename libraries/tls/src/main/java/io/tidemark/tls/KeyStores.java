// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads PKCS#12 and JKS files. The content of a file decides its format, not its name. */
final class KeyStores {
    private static final int JKS_MAGIC = 0xfeedfeed;
    private static final int PKCS12_VERSION = 0x020103;
    private static final int HEADER_BYTES = 12;

    private KeyStores() {}

    static boolean isStore(Path file) throws TlsException {
        ByteBuffer bytes = ByteBuffer.wrap(Pem.read(file));
        if (bytes.remaining() < HEADER_BYTES) {
            return false;
        }
        // PKCS#12 is a sequence with a long or indefinite length, whose first element is the integer 3.
        int lengthBytes = Byte.toUnsignedInt(bytes.get(1)) - 0x80;
        return bytes.getInt(0) == JKS_MAGIC
                || (bytes.get(0) == Pem.DER_SEQUENCE
                        && lengthBytes >= 0
                        && lengthBytes <= Integer.BYTES
                        && bytes.getInt(2 + lengthBytes) >>> Byte.SIZE == PKCS12_VERSION);
    }

    /** The only private key of a store, with its chain. */
    static KeyMaterial identity(Path file, StorePasswords passwords) throws TlsException {
        String password = passwords.key();
        if (password == null) {
            password = "";
        }
        KeyStore store = open(file, passwords.keyStore() == null ? "" : passwords.keyStore());
        try {
            List<KeyMaterial> keys = new ArrayList<>();
            for (String alias : Collections.list(store.aliases())) {
                if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                    keys.add(new KeyMaterial(
                            Stream.of(store.getCertificateChain(alias))
                                    .map(X509Certificate.class::cast)
                                    .toList(),
                            (PrivateKey) store.getKey(alias, password.toCharArray())));
                }
            }
            if (keys.size() != 1) {
                throw new TlsException(file + " contains " + keys.size()
                        + " private keys; it must contain exactly one, with its certificate");
            }
            return keys.get(0);
        } catch (GeneralSecurityException | RuntimeException e) {
            throw new TlsException("cannot decrypt the private key in " + file + "; check the key's password", e);
        }
    }

    /** The certificates that the JDK would trust in a store; at least one. */
    static List<X509Certificate> trusted(Path file, @Nullable String password) throws TlsException {
        KeyStore store = open(file, password);
        List<X509Certificate> certificates = new ArrayList<>();
        try {
            for (String alias : Collections.list(store.aliases())) {
                if (store.getCertificate(alias) instanceof X509Certificate certificate) {
                    certificates.add(certificate);
                }
            }
        } catch (GeneralSecurityException e) {
            throw new TlsException("cannot read the certificates in " + file + ": " + e.getMessage(), e);
        }
        if (certificates.isEmpty()) {
            throw new TlsException(file + " shows no trusted certificate; "
                    + (password == null ? "set the trust store's password" : "add the CA with `keytool -importcert`"));
        }
        return certificates;
    }

    private static KeyStore open(Path file, @Nullable String password) throws TlsException {
        byte[] bytes = Pem.read(file);
        try {
            KeyStore store = KeyStore.getInstance(bytes[0] == Pem.DER_SEQUENCE ? "PKCS12" : "JKS");
            store.load(new ByteArrayInputStream(bytes), password == null ? null : password.toCharArray());
            return store;
        } catch (GeneralSecurityException | IOException | RuntimeException e) {
            throw new TlsException(
                    e.getCause() instanceof UnrecoverableKeyException
                            ? "cannot open " + file + "; check the store's password"
                            : "the store " + file + " is corrupt or uses an unsupported algorithm; export it again",
                    e);
        }
    }
}
