// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.format;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import io.tidemark.backup.catalog.BackupException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.text.Normalizer;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a repository. It is never encrypted, and changes only with the passphrase.
 *
 * @param key null if the repository is not encrypted
 */
public record RepositoryConfig(
        UUID repositoryId, String clusterId, @Nullable WrappedKey key) {
    /** PBKDF2 iterations for new repositories. */
    public static final int ITERATIONS = 600_000;

    private static final int ITERATIONS_MAX = 100 * ITERATIONS;

    /** The random data key, encrypted with a key derived from the passphrase. The strings are hexadecimal. */
    public record WrappedKey(int iterations, String salt, String ciphertext) {}

    /** A new identity, with a new data key if there is a passphrase. */
    public static RepositoryConfig create(String clusterId, @Nullable String passphrase, int iterations) {
        UUID id = UUID.randomUUID();
        if (passphrase == null) {
            return new RepositoryConfig(id, clusterId, null);
        }
        return new RepositoryConfig(id, clusterId, null).wrap(randomBytes(), passphrase, iterations);
    }

    /** The same identity and data key under another passphrase. */
    public RepositoryConfig withPassphrase(String current, String next, String location) throws IOException {
        return wrap(Objects.requireNonNull(dataKey(current, location)), next, ITERATIONS);
    }

    private RepositoryConfig wrap(byte[] dataKey, String passphrase, int iterations) {
        if (passphrase.isBlank()) {
            throw wrongKey("The passphrase is empty. Choose one, or give none for an unencrypted repository.");
        }
        byte[] salt = randomBytes();
        ByteArrayOutputStream wrapped = new ByteArrayOutputStream();
        new Encryption(repositoryId, derive(passphrase, salt, iterations))
                .encrypt("key/" + clusterId, dataKey, Encryption.KEY_BYTES, wrapped);
        return new RepositoryConfig(
                repositoryId,
                clusterId,
                new WrappedKey(
                        iterations,
                        HexFormat.of().formatHex(salt),
                        HexFormat.of().formatHex(wrapped.toByteArray())));
    }

    /** Returns nothing if the object belongs to another program, and throws if it is corrupt. */
    public static Optional<RepositoryConfig> decode(byte[] object) throws IOException {
        if (!Frame.hasMagic(object)) {
            return Optional.empty();
        }
        try {
            String json = new String(Frame.unwrap(Layout.CONFIG, Frame.FIRST_VERSION, object), StandardCharsets.UTF_8);
            return Optional.ofNullable(new Gson().fromJson(json, RepositoryConfig.class));
        } catch (JsonParseException e) {
            throw new IOException("malformed JSON", e);
        }
    }

    public byte[] encode() {
        return Frame.wrap(
                Layout.CONFIG, Frame.FIRST_VERSION, new Gson().toJson(this).getBytes(StandardCharsets.UTF_8));
    }

    /** Checks the passphrase. One that is not needed is an error too, since its owner expects encryption. */
    public Encryption unlock(@Nullable String passphrase, String location) throws IOException {
        return new Encryption(repositoryId, dataKey(passphrase, location));
    }

    private byte @Nullable [] dataKey(@Nullable String passphrase, String location) throws IOException {
        if (key == null) {
            if (passphrase != null) {
                throw wrongKey(
                        "The repository " + location
                                + " is not encrypted, but a passphrase was given. Omit it, or back up to a new location to encrypt.");
            }
            return null;
        }
        if (passphrase == null) {
            throw wrongKey("The repository " + location
                    + " is encrypted. Give its passphrase with --passphrase-file or TIDEMARK_BACKUP_PASSPHRASE.");
        }
        if (key.iterations < 1 || key.iterations > ITERATIONS_MAX) {
            throw new IOException("invalid iteration count " + key.iterations);
        }
        byte[] wrapped = HexFormat.of().parseHex(key.ciphertext);
        Encryption wrapping =
                new Encryption(repositoryId, derive(passphrase, HexFormat.of().parseHex(key.salt), key.iterations));
        try {
            return wrapping.decrypt("key/" + clusterId, wrapped, 0, wrapped.length);
        } catch (IOException e) {
            throw wrongKey("Wrong passphrase for the repository " + location + ". Use the one that was set last.");
        }
    }

    private static byte[] derive(String passphrase, byte[] salt, int iterations) {
        // Operating systems differ in how they encode accented letters.
        char[] normalized =
                Normalizer.normalize(passphrase, Normalizer.Form.NFKC).toCharArray();
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(new PBEKeySpec(normalized, salt, iterations, Encryption.KEY_BYTES * Byte.SIZE))
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("PBKDF2 is not available", e);
        }
    }

    private static byte[] randomBytes() {
        byte[] bytes = new byte[Encryption.KEY_BYTES];
        new SecureRandom().nextBytes(bytes);
        return bytes;
    }

    private static BackupException wrongKey(String message) {
        return new BackupException(BackupException.Kind.WRONG_KEY, message);
    }
}
