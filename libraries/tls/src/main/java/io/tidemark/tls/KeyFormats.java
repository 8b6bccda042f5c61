// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.bc.BcPEMDecryptorProvider;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcePKCSPBEInputDecryptorProviderBuilder;

/** Decodes private keys. Malformed input may cause any runtime exception. */
final class KeyFormats {
    private KeyFormats() {}

    static PrivateKey fromPkcs8(byte[] der) throws GeneralSecurityException {
        PKCS8EncodedKeySpec spec = new PKCS8EncodedKeySpec(der);
        InvalidKeySpecException unsupported = new InvalidKeySpecException("not an EC, RSA or EdDSA key");
        for (String algorithm : List.of("EC", "RSA", "EdDSA")) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(spec);
            } catch (InvalidKeySpecException otherAlgorithm) {
                unsupported.addSuppressed(otherAlgorithm);
            }
        }
        throw unsupported;
    }

    /** Converts the keys that the JDK cannot read. A class of its own, so that only they load Bouncy Castle, which is slow. */
    static final class OpenSsl {
        private OpenSsl() {}

        /** Takes one PEM block with an encrypted, PKCS#1 or SEC1 key. An unknown cipher causes a {@link NoSuchAlgorithmException}. */
        static byte[] toPkcs8(String pem, String password) throws IOException, GeneralSecurityException {
            try (PEMParser parser = new PEMParser(new StringReader(pem))) {
                Object key = parser.readObject();
                if (key instanceof PKCS8EncryptedPrivateKeyInfo encrypted) {
                    return encrypted
                            .decryptPrivateKeyInfo(new JcePKCSPBEInputDecryptorProviderBuilder()
                                    .setProvider(new BouncyCastleProvider())
                                    .build(password.toCharArray()))
                            .getEncoded();
                }
                if (key instanceof PEMEncryptedKeyPair encrypted) {
                    if (!encrypted.getDekAlgName().matches("(AES|DES)-.*")) {
                        throw new NoSuchAlgorithmException(encrypted.getDekAlgName());
                    }
                    // OpenSSL hashes the password's UTF-8 bytes, and this decryptor takes one byte from each character.
                    String bytes = new String(password.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
                    key = encrypted.decryptKeyPair(new BcPEMDecryptorProvider(bytes.toCharArray()));
                }
                return ((PEMKeyPair) key).getPrivateKeyInfo().getEncoded();
            } catch (PKCSException e) {
                // It cannot derive a key from an empty password either.
                throw e.getCause() instanceof OperatorCreationException && !password.isEmpty()
                        ? new NoSuchAlgorithmException(e)
                        : new GeneralSecurityException(e);
            }
        }
    }
}
