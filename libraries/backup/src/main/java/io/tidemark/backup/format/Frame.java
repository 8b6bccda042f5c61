// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.format;

import io.tidemark.backup.catalog.BackupException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;

/** The magic number, format version and checksum around every object except packs. */
final class Frame {
    static final int FIRST_VERSION = 1;

    /**
     * The version of a document. Tools of earlier versions refuse it, and would otherwise restore retracted records as visible. A document
     * of an earlier version only lacks fields.
     */
    static final int USUAL_VERSION = 4;

    /** That of a document with a retraction whose bitmaps a tool of version 4 would ignore, or whose topic it would stop compacting. */
    static final int LATEST_VERSION = 5;

    private static final int MAGIC = 0x544d424b; // "TMBK"
    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    private Frame() {}

    static boolean hasMagic(byte[] object) {
        return object.length >= Integer.BYTES && ByteBuffer.wrap(object).getInt() == MAGIC;
    }

    static byte[] wrap(String name, int version, byte[] payload) {
        byte[] object = new byte[HEADER_BYTES + payload.length + Sha256.BYTES];
        ByteBuffer.wrap(object).putInt(MAGIC).putInt(version).put(payload).put(checksum(name, object));
        return object;
    }

    static byte[] unwrap(String name, int newestVersion, byte[] object) throws IOException {
        int end = object.length - Sha256.BYTES;
        if (end < HEADER_BYTES || !Arrays.equals(checksum(name, object), 0, Sha256.BYTES, object, end, object.length)) {
            throw new IOException("checksum mismatch");
        }
        int version = ByteBuffer.wrap(object).getInt(Integer.BYTES);
        if (version < FIRST_VERSION || version > newestVersion) {
            throw new BackupException(
                    BackupException.Kind.NEWER_FORMAT,
                    "The repository uses format version " + version + ", but this release supports only up to version "
                            + newestVersion + ". Upgrade Tidemark.");
        }
        return Arrays.copyOfRange(object, HEADER_BYTES, end);
    }

    /** Covers the name too, which exposes an object that was copied from another key or repository. */
    private static byte[] checksum(String name, byte[] object) {
        MessageDigest digest = Sha256.digest();
        digest.update(name.getBytes(StandardCharsets.UTF_8));
        digest.update(object, 0, object.length - Sha256.BYTES);
        return digest.digest();
    }
}
