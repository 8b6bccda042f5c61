// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.HexFormat;
import java.util.List;

/**
 * Decodes private keys. The JDK reads only PKCS#8, so the older formats are wrapped in its envelope; a library for that would
 * add 9 MB to every client. Malformed input may cause any runtime exception.
 */
final class KeyFormats {
    private static final int SEC1_CURVE = 0xa0;
    private static final byte[] VERSION_0 = HexFormat.of().parseHex("020100");
    private static final byte[] RSA_ALGORITHM = HexFormat.of().parseHex("300d06092a864886f70d0101010500");
    private static final byte[] EC_OID = HexFormat.of().parseHex("06072a8648ce3d0201");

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

    static PrivateKey fromPkcs1(byte[] der) throws GeneralSecurityException {
        return wrap(RSA_ALGORITHM, der);
    }

    /** RFC 5915: the curve is a field of the key, which PKCS#8 repeats in its algorithm identifier. */
    static PrivateKey fromSec1(byte[] der) throws GeneralSecurityException {
        Der curve = Der.parse(der).children().stream()
                .filter(field -> field.tag == SEC1_CURVE)
                .findFirst()
                .orElseThrow();
        return wrap(Der.encode(Der.SEQUENCE, EC_OID, curve.content), der);
    }

    private static PrivateKey wrap(byte[] algorithm, byte[] key) throws GeneralSecurityException {
        return fromPkcs8(Der.encode(Der.SEQUENCE, VERSION_0, algorithm, Der.encode(Der.OCTET_STRING, key)));
    }
}
