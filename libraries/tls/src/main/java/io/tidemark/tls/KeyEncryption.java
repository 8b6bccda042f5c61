// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Decrypts private keys as OpenSSL encrypts them. The JDK's own PBES2 lacks 3DES, the default of {@code openssl req}, and
 * AES-192. An unsupported scheme causes a {@link NoSuchAlgorithmException}; malformed input may cause any runtime exception.
 */
final class KeyEncryption {
    private static final String PBES2 = "2a864886f70d01050d";
    private static final String PBKDF2 = "2a864886f70d01050c";
    private static final Map<String, String> DIGESTS = Map.of(
            "2a864886f70d0207", "SHA1",
            "2a864886f70d0208", "SHA224",
            "2a864886f70d0209", "SHA256",
            "2a864886f70d020a", "SHA384",
            "2a864886f70d020b", "SHA512");
    private static final int OPENSSL_SALT_BYTES = 8;
    private static final int MD5_BYTES = 16;

    private enum Scheme {
        DES_EDE3_CBC("2a864886f70d0307", "DESede", 24),
        AES_128_CBC("608648016503040102", "AES", 16),
        AES_192_CBC("608648016503040116", "AES", 24),
        AES_256_CBC("60864801650304012a", "AES", 32);

        private final String oid;
        private final String algorithm;
        private final int keyBytes;

        Scheme(String oid, String algorithm, int keyBytes) {
            this.oid = oid;
            this.algorithm = algorithm;
            this.keyBytes = keyBytes;
        }

        static Scheme find(Predicate<Scheme> matches) throws NoSuchAlgorithmException {
            return Stream.of(values())
                    .filter(matches)
                    .findFirst()
                    .orElseThrow(() -> new NoSuchAlgorithmException("a cipher other than AES-CBC and 3DES"));
        }

        byte[] decrypt(byte[] key, byte[] iv, byte[] encrypted) throws GeneralSecurityException {
            Cipher cipher = Cipher.getInstance(algorithm + "/CBC/PKCS5Padding");
            cipher.init(Cipher.DECRYPT_MODE, new SecretKeySpec(key, 0, keyBytes, algorithm), new IvParameterSpec(iv));
            return cipher.doFinal(encrypted);
        }
    }

    private KeyEncryption() {}

    /** Returns the PKCS#8 key inside an {@code ENCRYPTED PRIVATE KEY} block. */
    static byte[] decryptPkcs8(byte[] der, String password) throws GeneralSecurityException, IOException {
        Der info = Der.parse(der);
        if (!info.child(0).child(0).hex().equals(PBES2)) {
            return decryptPbes1(new EncryptedPrivateKeyInfo(der), password);
        }
        Der derivation = info.child(0).child(1).child(0);
        Der encryption = info.child(0).child(1).child(1);
        Scheme scheme = Scheme.find(each -> each.oid.equals(encryption.child(0).hex()));
        return scheme.decrypt(
                deriveKey(derivation, password, scheme.keyBytes), encryption.child(1).content, info.child(1).content);
    }

    /** RFC 8018, appendix A.2: a salt, an iteration count, an optional key length and an optional digest. */
    private static byte[] deriveKey(Der derivation, String password, int keyBytes) throws GeneralSecurityException {
        if (!derivation.child(0).hex().equals(PBKDF2)) {
            throw new NoSuchAlgorithmException("a key derivation other than PBKDF2, such as scrypt");
        }
        List<Der> parameters = derivation.child(1).children();
        Der last = parameters.get(parameters.size() - 1);
        String digest =
                last.tag == Der.INTEGER ? "SHA1" : DIGESTS.get(last.child(0).hex());
        if (digest == null) {
            throw new NoSuchAlgorithmException("a digest other than SHA-1 and SHA-2");
        }
        int iterations = new BigInteger(parameters.get(1).content).intValueExact();
        return SecretKeyFactory.getInstance("PBKDF2WithHmac" + digest)
                .generateSecret(new PBEKeySpec(
                        password.toCharArray(), parameters.get(0).content, iterations, keyBytes * Byte.SIZE))
                .getEncoded();
    }

    private static byte[] decryptPbes1(EncryptedPrivateKeyInfo info, String password) throws GeneralSecurityException {
        String algorithm = info.getAlgName();
        if (!algorithm.startsWith("PBEWith")) {
            throw new NoSuchAlgorithmException("the algorithm " + algorithm);
        }
        Cipher cipher = Cipher.getInstance(algorithm);
        cipher.init(
                Cipher.DECRYPT_MODE,
                SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(password.toCharArray())),
                info.getAlgParameters());
        return info.getKeySpec(cipher).getEncoded();
    }

    /** Returns the PKCS#1 or SEC1 key of a block whose {@code DEK-Info} header gives this cipher and IV. */
    static byte[] decryptTraditional(String cipher, byte[] iv, byte[] encrypted, String password)
            throws GeneralSecurityException {
        Scheme scheme = Scheme.find(each -> each.name().equals(cipher.replace('-', '_')));
        // OpenSSL's EVP_BytesToKey with one iteration: each MD5 block also hashes the previous one.
        MessageDigest md5 = MessageDigest.getInstance("MD5");
        ByteBuffer key = ByteBuffer.allocate(2 * MD5_BYTES);
        while (key.hasRemaining()) {
            md5.update(key.array(), 0, key.position());
            md5.update(password.getBytes(StandardCharsets.UTF_8));
            key.put(md5.digest(Arrays.copyOf(iv, OPENSSL_SALT_BYTES)));
        }
        return scheme.decrypt(key.array(), iv, encrypted);
    }
}
