// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.format;

import com.google.crypto.tink.StreamingAead;
import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Authenticated encryption that binds bytes to a repository and a name, or no encryption at all. Thread-safe. */
public final class Encryption {
    static final int KEY_BYTES = 32;
    // The JIT compiles AES-GCM only after many calls, so large segments stay slow for a long time.
    private static final int SEGMENT_BYTES = 4096;

    private final UUID repositoryId;
    private final @Nullable StreamingAead aead;

    Encryption(UUID repositoryId, byte @Nullable [] key) {
        this.repositoryId = repositoryId;
        try {
            this.aead = key == null ? null : new AesGcmHkdfStreaming(key, "HmacSha256", KEY_BYTES, SEGMENT_BYTES, 0);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-256-GCM is not available", e);
        }
    }

    String qualify(String name) {
        return repositoryId + "/" + name;
    }

    void encrypt(String name, byte[] plain, int length, ByteArrayOutputStream out) {
        try (OutputStream sink = aead == null ? out : aead.newEncryptingStream(out, associatedData(name))) {
            sink.write(plain, 0, length);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("failed to encrypt " + name, e);
        }
    }

    byte[] decrypt(String name, byte[] stored, int offset, int length) throws IOException {
        if (aead == null) {
            return Arrays.copyOfRange(stored, offset, offset + length);
        }
        try (InputStream in =
                aead.newDecryptingStream(new ByteArrayInputStream(stored, offset, length), associatedData(name))) {
            return in.readAllBytes();
        } catch (GeneralSecurityException | IOException e) {
            throw new IOException("authentication failed", e);
        }
    }

    private byte[] associatedData(String name) {
        return qualify(name).getBytes(StandardCharsets.UTF_8);
    }
}
