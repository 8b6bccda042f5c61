// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.HexFormat;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Decodes private keys. The JDK reads only PKCS#8, so the older formats are wrapped in its envelope; a library for that would
 * add 9 MB to every client. Malformed input may cause any runtime exception.
 */
final class KeyFormats {
    private static final int OCTET_STRING = 0x04;
    private static final int SEQUENCE = 0x30;
    private static final int SEC1_CURVE = 0xa0;
    private static final int LONG_LENGTH = 0x80;
    private static final byte[] VERSION_0 = HexFormat.of().parseHex("020100");
    private static final byte[] RSA_ALGORITHM = HexFormat.of().parseHex("300d06092a864886f70d0101010500");
    private static final byte[] EC_OID = HexFormat.of().parseHex("06072a8648ce3d0201");

    private KeyFormats() {}

    static PrivateKey fromPkcs8(byte[] der) throws GeneralSecurityException {
        PKCS8EncodedKeySpec spec = new PKCS8EncodedKeySpec(der);
        try {
            return KeyFactory.getInstance("EC").generatePrivate(spec);
        } catch (InvalidKeySpecException notEc) {
            return KeyFactory.getInstance("RSA").generatePrivate(spec);
        }
    }

    static PrivateKey fromPkcs1(byte[] der) throws GeneralSecurityException {
        return wrap(RSA_ALGORITHM, der);
    }

    /** RFC 5915: the curve is a field of the key, which PKCS#8 repeats in its algorithm identifier. */
    static PrivateKey fromSec1(byte[] der) throws GeneralSecurityException {
        return wrap(encode(SEQUENCE, EC_OID, find(SEC1_CURVE, find(SEQUENCE, der))), der);
    }

    static PrivateKey decrypt(byte[] der, String password) throws GeneralSecurityException, IOException {
        EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(der);
        AlgorithmParameters parameters = info.getAlgParameters();
        // For PBES2, JDK 17 gives the cipher's name only as the text of its parameters.
        String algorithm = info.getAlgName().startsWith("PBEWith") ? info.getAlgName() : parameters.toString();
        Cipher cipher = Cipher.getInstance(algorithm);
        cipher.init(
                Cipher.DECRYPT_MODE,
                SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(password.toCharArray())),
                parameters);
        return fromPkcs8(info.getKeySpec(cipher).getEncoded());
    }

    private static PrivateKey wrap(byte[] algorithm, byte[] key) throws GeneralSecurityException {
        return fromPkcs8(encode(SEQUENCE, VERSION_0, algorithm, encode(OCTET_STRING, key)));
    }

    /** The content of the first DER element with this tag. */
    private static byte[] find(int tag, byte[] elements) {
        ByteBuffer in = ByteBuffer.wrap(elements);
        while (true) {
            int found = Byte.toUnsignedInt(in.get());
            int first = Byte.toUnsignedInt(in.get());
            int length =
                    switch (first) {
                        case LONG_LENGTH + 1 -> Byte.toUnsignedInt(in.get());
                        case LONG_LENGTH + 2 -> in.getChar();
                        default -> first;
                    };
            byte[] content = new byte[length];
            in.get(content);
            if (found == tag) {
                return content;
            }
        }
    }

    private static byte[] encode(int tag, byte[]... parts) {
        int length = Stream.of(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0xff) {
            out.write(LONG_LENGTH + 2);
            out.write(length >> Byte.SIZE);
        } else if (length >= LONG_LENGTH) {
            out.write(LONG_LENGTH + 1);
        }
        out.write(length);
        Stream.of(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }
}
