// SPDX-License-Identifier: Apache-2.0
package io.tidemark.security;

import com.google.protobuf.ByteString;
import io.tidemark.v1.ScramMechanism;
import io.tidemark.v1.ScramVerifier;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** Derives and checks SCRAM verifiers (RFC 5802). As in Kafka, a password is hashed as UTF-8 without SASLprep. */
public final class ScramVerifiers {
    /** The default and the lowest iteration count. */
    public static final int ITERATIONS_MIN = 4_096;

    /** The highest iteration count, which bounds the cost of a login. */
    public static final int ITERATIONS_MAX = 16_384;

    /** Length of a generated salt. */
    public static final int SALT_BYTES = 32;

    private static final int SALT_MAX_BYTES = 128;

    private ScramVerifiers() {}

    /** Derives a verifier with a random salt and the default iteration count. */
    public static ScramVerifier fromPassword(ScramMechanism mechanism, String password) {
        return fromPassword(mechanism, password, ITERATIONS_MIN);
    }

    /** Derives a verifier with a random salt. */
    public static ScramVerifier fromPassword(ScramMechanism mechanism, String password, int iterations) {
        byte[] salt = new byte[SALT_BYTES];
        new SecureRandom().nextBytes(salt);
        return fromPassword(mechanism, password, salt, iterations);
    }

    /** Derives a verifier. Takes milliseconds, so do not call it on a network thread. */
    public static ScramVerifier fromPassword(ScramMechanism mechanism, String password, byte[] salt, int iterations) {
        PBEKeySpec key = new PBEKeySpec(password.toCharArray(), salt, iterations, bits(mechanism));
        try {
            byte[] salted = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA" + bits(mechanism))
                    .generateSecret(key)
                    .getEncoded();
            return fromSaltedPassword(mechanism, salted, salt, iterations);
        } catch (GeneralSecurityException e) {
            throw unsupported(mechanism, e);
        } finally {
            key.clearPassword();
        }
    }

    /** Derives a verifier from the result of PBKDF2, which Kafka's admin clients send. */
    public static ScramVerifier fromSaltedPassword(
            ScramMechanism mechanism, byte[] salted, byte[] salt, int iterations) {
        byte[] clientKey = hmac(mechanism, salted, "Client Key".getBytes(StandardCharsets.UTF_8));
        byte[] serverKey = hmac(mechanism, salted, "Server Key".getBytes(StandardCharsets.UTF_8));
        return ScramVerifier.newBuilder()
                .setMechanism(mechanism)
                .setIterations(iterations)
                .setSalt(ByteString.copyFrom(salt))
                .setStoredKey(ByteString.copyFrom(hash(mechanism, clientKey)))
                .setServerKey(ByteString.copyFrom(serverKey))
                .build();
    }

    /** Whether the verifier was derived from the password. Compares in constant time. */
    public static boolean matches(ScramVerifier verifier, String password) {
        ScramVerifier derived = fromPassword(
                verifier.getMechanism(), password, verifier.getSalt().toByteArray(), verifier.getIterations());
        return MessageDigest.isEqual(
                derived.getStoredKey().toByteArray(), verifier.getStoredKey().toByteArray());
    }

    /** Why the verifier is invalid; null if it is valid. The text contains no secret. */
    public static @Nullable String problem(ScramVerifier verifier) {
        if (!isKnown(verifier.getMechanism())) {
            return "the mechanism must be SCRAM-SHA-256 or SCRAM-SHA-512";
        }
        if (verifier.getIterations() < ITERATIONS_MIN || verifier.getIterations() > ITERATIONS_MAX) {
            return "iterations must be from " + ITERATIONS_MIN + " to " + ITERATIONS_MAX;
        }
        if (verifier.getSalt().isEmpty() || verifier.getSalt().size() > SALT_MAX_BYTES) {
            return "the salt must have 1 to " + SALT_MAX_BYTES + " bytes";
        }
        int length = hashBytes(verifier.getMechanism());
        return verifier.getStoredKey().size() == length
                        && verifier.getServerKey().size() == length
                ? null
                : "the stored key and the server key must have " + length + " bytes each";
    }

    /** Whether this is SCRAM-SHA-256 or SCRAM-SHA-512. */
    public static boolean isKnown(ScramMechanism mechanism) {
        return mechanism == ScramMechanism.SCRAM_MECHANISM_SHA_256
                || mechanism == ScramMechanism.SCRAM_MECHANISM_SHA_512;
    }

    /** The SASL name, such as {@code SCRAM-SHA-256}. */
    public static String mechanismName(ScramMechanism mechanism) {
        return "SCRAM-SHA-" + bits(mechanism);
    }

    /** The length of the mechanism's hashes and keys. */
    public static int hashBytes(ScramMechanism mechanism) {
        return bits(mechanism) / Byte.SIZE;
    }

    /** The mechanism's HMAC. The key must not be empty. */
    public static byte[] hmac(ScramMechanism mechanism, byte[] key, byte[] data) {
        try {
            Mac mac = Mac.getInstance("HmacSHA" + bits(mechanism));
            mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
            return mac.doFinal(data);
        } catch (GeneralSecurityException e) {
            throw unsupported(mechanism, e);
        }
    }

    /** The mechanism's hash. */
    public static byte[] hash(ScramMechanism mechanism, byte[] data) {
        try {
            return MessageDigest.getInstance("SHA-" + bits(mechanism)).digest(data);
        } catch (GeneralSecurityException e) {
            throw unsupported(mechanism, e);
        }
    }

    private static int bits(ScramMechanism mechanism) {
        if (!isKnown(mechanism)) {
            throw new IllegalArgumentException("the mechanism must be SCRAM-SHA-256 or SCRAM-SHA-512");
        }
        return mechanism == ScramMechanism.SCRAM_MECHANISM_SHA_256 ? 256 : 512;
    }

    private static IllegalStateException unsupported(ScramMechanism mechanism, GeneralSecurityException cause) {
        return new IllegalStateException("this JVM cannot compute " + mechanismName(mechanism), cause);
    }
}
